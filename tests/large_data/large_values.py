"""Large values are compressed, logged once, and removed with their rows. tests/sql/large_values.sql checks results."""

import stage

NOISE = "(select string_agg(md5((g * 1000 + h)::text), '') from generate_series(1, 600) h)"
TABLE = f"""
create table page (id int primary key, state int not null, body text, doc jsonb);
insert into page select g, 0, {NOISE}, to_jsonb(repeat('z', 50000)) from generate_series(1, 100) g
"""
INTACT = f"select count(*) from (select id % 1000 g, * from page) p where body = {NOISE}"
CHECK = "select * from phantomdb_check()"


class LargeValues(stage.Stage):
    def loaded(self):
        server = self.start("server", "--set", "max_prepared_transactions=1")
        self.sql(server, TABLE)
        return server

    def test_values_are_compressed_and_logged_once(self):
        server = self.loaded()
        self.assertAlmostEqual(int(self.sql(server, "select pg_table_size('page')")[0]), 2_000_000, delta=100_000)
        self.sql(server, "update page set state = 1; update page set state = length(body), body = body || ''")
        (sample,) = self.sql(server, "select substr(body, 100, 32) from page where id = 7")
        stage.kill(server)
        log = b"".join(file.read_bytes() for file in self.folder.glob("server/data/log/*"))
        self.assertEqual(log.count(sample.encode()), 1)
        stage.crash(server)
        self.assertEqual(self.sql(server, f"{INTACT} and state = 19200"), ["100"])

    def test_no_change_leaves_chunks_behind(self):
        server = self.loaded()
        for change, intact in (
            ("update page set body = left(body, 3000) where id = 1", 99),
            ("update page set body = null where id = 2; delete from page where id = 3", 97),
            ("update page set id = id + 1000 where id < 10", 97),
            ("begin; delete from page where id = 10; prepare transaction 'p'; commit prepared 'p'", 96),
            ("alter table page set access method lsm; alter table page alter state type int8", 96),
            ("begin isolation level serializable; alter table page set access method btree; commit", 96),
            ("alter table page drop doc; delete from page where id = 1002", 96),
            ("set phantomdb.operator_memory = 16; update page set id = id + 2000", 96),
            ("alter table page alter state set (reservable = on); update page set state = state + 1 where id < 2050", 96),
            ("truncate page", 0),
        ):
            with self.subTest(change=change):
                self.assertEqual(self.sql(server, f"{change}; {CHECK}; {INTACT}"), [str(intact)])
        self.assertEqual(self.sql(server, f"drop table page; {TABLE}; drop table page; {CHECK}"), [])

    def test_a_template_is_copied_whole(self):
        server = self.loaded()
        self.sql(server, "create database twin template postgres; drop table page")
        self.assertEqual(self.sql(server, f"{INTACT}; {CHECK}", database="twin"), ["100"])
        self.assertEqual(self.sql(server, f"drop database twin with (force); {CHECK}"), [])

    def test_messages_show_values_that_the_statement_does_not_read(self):
        server = self.loaded()
        self.sql(server, "alter table page add check (state < 9)")
        for state in "null", "9":
            failure = stage.psql(server, f"update page set state = {state} where id = 1").stderr
            self.assertRegex(failure, r'Failing row contains \(1, \w+, [0-9a-f]{64}\.\.\., "z{63}\.\.\.\)')
        debug = "select phantom.debug('update page set state = 1'); select phantom.debug_next()"
        self.assertEqual(self.sql(server, f"{debug}; select bool_and(cells::text like '%zzz%') from phantom.debug_rows")[-1], "t")

    def test_scans_hold_few_values_at_once(self):
        server = self.start("server", "--set", "phantomdb.query_memory=128")
        self.sql(server, "create table t (id int primary key, k int, v text); create index on t (k)")
        self.sql(server, "".join(f"insert into t values ({n}, 1, repeat('x', 2000000));" for n in range(250)))
        for rows in "t", "(select v from t order by k limit 250) s":
            self.assertEqual(self.sql(server, f"select sum(octet_length(v)) from {rows}"), ["500000000"])
        upsert = "insert into t (id, v) select g, 'new' || g from generate_series(0, 249) g on conflict (id) do update set k = length(excluded.v)"
        self.assertEqual(self.sql(server, f"{upsert} returning k, octet_length(v)"), [f"{len(f'new{n}')}|2000000" for n in range(250)])


if __name__ == "__main__":
    stage.main()
