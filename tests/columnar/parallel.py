"""With workers, a statement returns the rows, the order and the first error that it has on one thread."""

import io
import os
import random
import time

import queries
import stage

SERIAL = "set max_parallel_workers_per_gather = 0; set max_parallel_maintenance_workers = 0;"
FORCED = "set force_parallel_mode = on; set max_parallel_workers_per_gather = 3;"
TABLES = """
create table big (id int, line int, k int, x float8, word text, primary key (id, line));
insert into big select g / 3, g % 3, g * 7919 % 1000, 1.0 / g + g % 5 * 1e9, md5(g::text) from generate_series(1, 40000) g;
create table small (k int primary key, name text);
insert into small select g, 'name ' || g from generate_series(500, 1500) g;
analyze; checkpoint
"""
# Each of these has a pipeline, and a result that depends on the order of its rows.
ORDERED = [
    "select id, word from big where k < 300",
    "select sum(x), string_agg(word, '') from big where k <> 3",
    "select k % 7, count(*), avg(id), min(word) from big group by 1",
    "select id, sum(k), count(*) from big group by id having sum(k) > 2000",
    "select id, line from big order by k limit 70",
    "select id, line from big where k > 10 order by k",
    "select id, name from big join small using (k)",
    "select id, name from big full join small using (k) where line is distinct from 1",
    "select name from small where not exists (select from big where big.k = small.k and line = 1)",
    "select a.id, b.word from big a join big b on b.id = a.k and b.line = 2 where a.id < 9000 and a.word < '01'",
    "select id, 1 / (id - 9000) from big where k > 1 limit 20000",
    "select count(*), sum(a.line) from (select * from big where k > 0) a join big b on a.k = b.k where b.id < 600",
]


class Parallel(stage.Stage):
    def clients(self, server):
        pair = [self.enterContext(stage.Client(server)) for _ in range(2)]
        for client, settings in zip(pair, (SERIAL, FORCED), strict=True):
            client.process.stdout = io.BufferedReader(client.process.stdout)
            self.assertEqual(client(settings), [])
        return pair

    def has_workers(self, client, query):
        return any("Workers: " in line for line in client("explain analyze " + query))

    def test_rows_and_their_order(self):
        serial, forced = self.clients(self.start("server"))
        for method in ("btree", "columnar"):
            self.assertEqual(serial(f"drop table if exists big, small; set default_table_access_method = {method}; {TABLES}")[2:], [])
            for query in ORDERED:
                with self.subTest(query, method=method):
                    expected = serial(query)
                    self.assertTrue(expected and expected != ["22012"])
                    self.assertTrue(forced(query) == expected)
                    self.assertTrue(self.has_workers(forced, query))
                    self.assertFalse(self.has_workers(serial, query))

    def test_generated_queries(self):
        serial, forced = self.clients(self.start("server"))
        chance = random.Random(int(os.environ.get("PHANTOMDB_SEED", "2")))
        serial(queries.TABLE.format(name="a", rows=5200) + queries.TABLE.format(name="b", rows=1300))
        for step in ("create index on b using columnar (id, code, tiny, mode, price)", "alter table a set access method columnar"):
            self.assertEqual(serial(step + "; checkpoint; delete from a where id % 29 = 0"), [])
            for _ in range(int(os.environ.get("PHANTOMDB_VECTOR_QUERIES", "100"))):
                template = chance.choice(queries.ONE_TABLE + queries.JOINS)
                query = queries.expand(template, "ab" if template in queries.JOINS else "a", chance)
                expected, seen = serial(query), forced(query)
                # A scan below a grouping may return the rows that are not in vectors later, at the end of its morsel.
                if "access method" in step and "group by" in query:
                    expected, seen = sorted(expected), sorted(seen)
                # Within one chunk the expressions take turns, and the chunks end elsewhere.
                if expected not in queries.ARITHMETIC_ERRORS or seen not in queries.ARITHMETIC_ERRORS:
                    self.assertTrue(seen == expected, query)

    def test_what_stays_on_one_thread(self):
        serial, forced = self.clients(self.start("server"))
        serial(TABLES + "; create sequence s")
        count = "select count(*) from big where k = 5"
        self.assertFalse(self.has_workers(forced, "select count(*) from big where k < random()"))
        self.assertFalse(self.has_workers(forced, "select nextval('s') from big where k = 5"))
        self.assertFalse(self.has_workers(forced, "select id from big where k = 5 for update"))
        forced("begin isolation level serializable")
        self.assertFalse(self.has_workers(forced, count))
        forced("commit; begin; insert into small values (1)")
        self.assertTrue(self.has_workers(forced, count))
        forced("insert into big values (-1, 0, 5)")
        self.assertFalse(self.has_workers(forced, count))
        self.assertEqual(forced(count + "; rollback; set max_parallel_workers = 0"), ["41"])
        self.assertFalse(self.has_workers(forced, count))

    def test_errors_cancellation_and_spilling(self):
        serial, forced = self.clients(self.start("server"))
        serial(TABLES)
        for _ in range(20):
            # Later morsels fail at once, and the first error is in the last rows of an early one.
            self.assertEqual(forced("select count(*) from big where case when id > 700 then word::int else 1 / (id - 700) end > 0"), ["22012"])
        start = time.monotonic()
        endless = "select count(*) from big a join big b using (line) where a.word || b.word = ''"
        self.assertEqual(forced(f"set statement_timeout = 300; {endless}; reset statement_timeout"), ["57014"])
        self.assertLess(time.monotonic() - start, 30)
        expected = [sorted(serial(query)) for query in ORDERED[2:9]]
        forced("set phantomdb.operator_memory = 64")
        self.assertTrue([sorted(forced(query)) for query in ORDERED[2:9]] == expected)

    def test_counts_of_explain_and_statistics(self):
        serial, forced = self.clients(self.start("server"))
        serial(TABLES)
        explain = "explain (analyze, costs off, timing off, summary off) select name, count(*) from big join small using (k) where line > 0 group by 1"
        self.assertEqual([line for line in forced(explain) if "Workers: " not in line], serial(explain))
        read = "select seq_scan, seq_tup_read from pg_stat_user_tables where relname = 'big'"
        scans, rows = map(int, forced(read)[0].split("|"))
        forced("select count(*) from big")
        self.assertEqual(forced(read), [f"{scans + 1}|{rows + 40000}"])

    def test_index_builds(self):
        serial, forced = self.clients(self.start("server"))
        serial(TABLES)
        self.assertEqual(forced("create unique index on big (word); create index on big (k desc); select * from phantomdb_check()"), [])
        self.assertEqual(forced("create unique index on big (k, line)"), ["23505"])

    def test_copy(self):
        server = self.start("server")
        self.sql(server, "create table t (note text, id int primary key, day date, price numeric(6, 2), doc jsonb)")
        lines = [f'{"" if n % 50 == 0 else f"plain {n}"},{n},2026-01-{1 + n % 28},{n % 999}.125,"{{""n"":\n{n}}}"' for n in range(30000)]

        def outcome(settings, changes):
            data = "".join(changes.get(n, line) + "\n" for n, line in enumerate(lines))
            digest = "select count(*), md5(string_agg(t::text, '' order by id)) from t"
            done = stage.psql(server, f"{settings} truncate t; copy t from stdin (format csv);\n{data}\\.\n{digest}")
            return done.stdout, done.stderr

        for changes, sign in (
            ({}, "30000|"),
            ({21000: "a,21000,2026-02-30,1,1"}, "line 42001, column day"),
            ({21000: "a,5,2026-02-03,1,1", 21001: "a,x,,,"}, "23505"),
            ({29990: "a,29990", 29995: "a,29995,,,\rb"}, "missing data"),
            ({29995: "a,29995,,,\rb"}, "carriage return"),
            ({3: "a,3,,,,"}, "extra data"),
        ):
            with self.subTest(changes):
                expected = outcome(SERIAL, changes)
                self.assertIn(sign, "".join(expected))
                self.assertEqual(outcome(FORCED, changes), expected)


if __name__ == "__main__":
    stage.main()
