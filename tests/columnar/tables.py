"""A columnar table has the same rows as a B-tree table through transactions, DDL, crashes, backups and replication.

A checkpoint writes the newest rows as column groups, so the tests run one wherever they need groups.
"""

import shutil
import subprocess

import stage

TABLES = ("by_column", "by_row")
CREATE = "create table {table} (id int primary key, k int, price numeric, word text, body text) using {method}"
FILL = """insert into {{table}} select g, g % 100, round(g / 7.0, 2), 'word ' || g % 20, md5(g::text)
    from generate_series({}, {}) g"""
DIGEST = "select count(*), sum(price), md5(string_agg(t::text, '' order by id)) from {table} t"
METHOD = "select amname from pg_class c join pg_am a on a.oid = relam where relname = 'by_column'"


def for_both(text):
    return "".join(text.format(table=table) + ";\n" for table in TABLES)


class Tables(stage.Stage):
    def load(self, server, rows=6000):
        for table, method in zip(TABLES, ("columnar", "btree"), strict=True):
            self.sql(server, CREATE.format(table=table, method=method))
        self.sql(server, for_both(FILL.format(1, rows)) + "checkpoint")
        return server

    def same(self, server, query=DIGEST):
        columns, rows = (self.sql(server, query.format(table=table)) for table in TABLES)
        self.assertEqual(columns, rows)
        return rows

    def change(self, server, statement):
        """Compares the tables before and after the change has reached the column groups."""
        with self.subTest(statement):
            self.same(server, statement)
            digest = self.same(server)
            self.sql(server, "checkpoint")
            self.assertEqual(self.same(server), digest)

    def test_writes_and_indexes(self):
        server = self.load(self.start("server"))
        self.assertEqual(self.sql(server, METHOD), ["columnar"])
        for statement in (
            "update {table} set price = price * 2 where k = 7",
            "delete from {table} where id between 2000 and 2600 or k = 9",
            "update {table} set id = -id where k = 11",
            "create index on {table} (word, k); select id from {table} where word = 'word 3' and k = 23 order by id",
            "insert into {table} values (5, 0, 1), (9, 0, 2) on conflict (id) do update set price = excluded.price returning *",
            "update {table} set body = repeat(body, 300 * k), price = 10::numeric ^ 60 where id % 997 = 0",
            "update {table} set body = repeat(body, 70000) where id = 30",
            "merge into {table} t using generate_series(5990, 6010) g on id = g when matched then delete "
            "when not matched then insert values (g)",
            "select * from {table} where id in (1, 256, 257, 2048, 5000) order by id desc for update",
            "select id, k from {table} where id < 4100 order by id desc limit 3",
            "copy (select id, price from {table} where k = 1 order by id) to stdout",
            "truncate {table}; " + FILL.format(50, 3000),
        ):
            self.change(server, statement)
        self.refused(server, "insert into by_column values (60)", "23505")
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])

    def test_changes_of_the_definition(self):
        server = self.load(self.start("server"), 3000)
        for statement in (
            "alter table {table} add added int default 7; select sum(added) from {table} where added = 7",
            "update {table} set added = null where k < 5; select count(added) from {table}",
            "alter table {table} drop word",
            "alter table {table} alter k type text; select max(k) from {table}",
            "begin; alter table {table} add lost text; update {table} set lost = 'x'; checkpoint; rollback",
            "alter table {table} add kept float8; update {table} set kept = id where id % 2 = 0",
        ):
            self.change(server, statement)
        for method in ("heap", "columnar", "lsm", "columnar"):
            self.sql(server, f"alter table by_column set access method {method}; checkpoint")
            self.assertEqual(self.sql(server, METHOD), [method])
            self.same(server)
        self.assertIn("USING lsm (id)", self.sql(server, "select pg_get_indexdef('by_column_pkey'::regclass)")[0])
        self.assertEqual(self.sql(server, "drop table by_column; checkpoint; select * from phantomdb_check()"), [])

    def test_snapshots_and_own_writes(self):
        server = self.load(self.start("server"))
        before = self.same(server)
        with stage.Client(server) as reader, stage.Client(server) as writer:
            self.assertEqual(reader("begin isolation level repeatable read;" + for_both(DIGEST)), before * 2)
            reader("declare c cursor for select id from by_column order by id; move 3000 c")
            writer("begin;" + for_both("delete from {table} where k > 50; update {table} set price = 0 where k = 1"))
            after = writer(for_both(DIGEST))
            self.assertEqual(after[0], after[1])
            self.assertEqual(self.same(server), before)
            writer("commit; checkpoint")
            self.assertEqual(reader(for_both(DIGEST)), before * 2)
            self.assertEqual(reader("move 59 c; fetch c"), ["3060"])
            self.assertEqual(self.same(server), after[:1])

    def test_serializable_scans_conflict(self):
        server = self.load(self.start("server"))
        with stage.Client(server) as first, stage.Client(server) as second:
            for client in (first, second):
                self.assertEqual(client("begin isolation level serializable; select count(*) from by_column where k = 500"), ["0"])
            answers = first("insert into by_column values (7001, 500)") + second("insert into by_column values (7002, 500)")
            self.assertEqual(answers + first("commit") + second("commit"), ["40001"])

    def test_crash_and_restore(self):
        server = self.load(self.start("server"))
        self.sql(server, for_both("delete from {table} where k = 3") + f"select phantomdb_backup('{self.folder}/backup')")
        backed_up = self.same(server)
        self.sql(server, for_both(FILL.format(6001, 9000)))
        digest = self.same(server)
        stage.crash(server)
        self.assertEqual(self.same(server), digest)
        self.change(server, "update {table} set k = 0 where k = 4")

        stage.kill(server)
        shutil.rmtree(server.folder / "data")
        restore = [stage.PHANTOMD, "--data", server.folder / "data", "--restore", self.folder / "backup"]
        subprocess.run(restore, capture_output=True, check=True)
        server.launch()
        server.wait_until_ready()
        self.assertEqual(self.same(server), backed_up)
        self.assertEqual(self.sql(server, METHOD + "; select * from phantomdb_check()"), ["columnar"])

    def test_groups_are_smaller_than_rows_after_a_restart_too(self):
        server = self.start("server")
        self.sql(server, "create table t (id int primary key, a bigint, b numeric(9, 2), c text) using lsm")
        self.sql(server, "begin; alter table t set access method heap; rollback; alter table t set access method columnar")
        stage.crash(server)
        fill = "insert into t select g, g * 7 % 251, g * 13 % 241, md5((g * 11 % 200)::text) from generate_series(1, 40000) g"
        self.sql(server, fill + "; checkpoint")
        self.assertIn(sum(file.stat().st_size for file in server.folder.rglob("run-*")) // 40000, range(1, 8))

    def test_replicas_and_shards(self):
        nodes = self.cluster()
        leader = self.load(self.leader_of(nodes))
        self.sql(leader, for_both("update {table} set price = 1 where k = 2"))
        digest = self.same(leader)
        for node in nodes:
            self.eventually(node, "checkpoint;" + for_both(DIGEST), digest * 2)
        self.sql(leader, "select phantom.set_goal('copies', '3')")
        self.eventually(leader, "select phantom.split('by_column', 3000) is not null", ["t"])
        self.change(leader, "delete from {table} where k = 5")
        digest = self.same(leader)
        stage.kill(leader)
        self.eventually(self.leader_of([node for node in nodes if node is not leader]), for_both(DIGEST), digest * 2)


if __name__ == "__main__":
    stage.main()
