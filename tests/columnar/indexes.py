"""A query that reads a columnar index has the result that it has on the table, through writes, DDL, crashes and replication."""

import stage

FILL = "insert into t select g, g % 100, round(g / 7.0, 2), nullif('word ' || g % 20, 'word 3'), md5(g::text) from generate_series({}, {}) g"
TABLE = "create table t (id int primary key, k int, price numeric, word text, body text);" + FILL.format(1, 6000) + ";"
INDEX = "create index copy on t using columnar (word, k, price); checkpoint"
# The second form also reads `body`, which the index lacks.
REPORT = "select count(*), sum(price), md5(string_agg(concat(k, price, word), ',' order by price, k, word)) from t where k::int <> 50{}"
BY_INDEX, BY_TABLE = REPORT.format(""), REPORT.format(" and (body is null or body is not null or word = body)")
CHECK = "select * from phantomdb_check()"


class Indexes(stage.Stage):
    def load(self, server):
        self.sql(server, TABLE + INDEX)
        return server

    def uses_index(self, server, query):
        return any("Columnar Index Scan" in line for line in self.sql(server, "explain " + query))

    def same(self, server):
        self.assertTrue(self.uses_index(server, BY_INDEX))
        self.assertFalse(self.uses_index(server, BY_TABLE))
        by_index, by_table = self.sql(server, BY_INDEX + ";" + BY_TABLE)
        self.assertEqual(by_index, by_table)
        return by_table

    def test_writes_and_ddl(self):
        server = self.load(self.start("server"))
        for statement in (
            "update t set price = price * 2 where k = 7",
            "update t set body = 'only the table changes' where k = 8",
            "delete from t where id between 2000 and 2600 or k = 9",
            "update t set id = -id where k = 11",
            "insert into t values (5, 0, 1), (9, 0, 2) on conflict (id) do update set price = excluded.price",
            "update t set word = repeat(body, 70000), price = 10::numeric ^ 60 where id = 30",
            "update t set k = 1 where id = 30",
            "begin; delete from t where k < 30; checkpoint; rollback",
            "alter table t alter k type bigint",
            "alter table t alter body type varchar(40); alter table t add more int default 4; alter table t drop more",
            "reindex index copy",
            "reindex index concurrently copy",
            "alter table t drop constraint t_pkey",
            "truncate t; " + FILL.format(50, 3000),
        ):
            with self.subTest(statement):
                self.sql(server, statement)
                digest = self.same(server)
                self.assertEqual(self.sql(server, "checkpoint;" + CHECK), [])
                self.assertEqual(self.same(server), digest)
        self.assertEqual(self.sql(server, "alter table t drop price; checkpoint; select * from pg_indexes where tablename = 't';" + CHECK), [])

    def test_the_planner_chooses_by_cost(self):
        server = self.load(self.start("server"))
        self.sql(server, "create index on t (price)")
        self.assertTrue(self.uses_index(server, "select count(*) from t"))
        self.assertTrue(self.uses_index(server, "select sum(k) from t where price > 10"))
        self.assertFalse(self.uses_index(server, "select sum(k) from t where price = 10"))
        self.assertFalse(self.uses_index(server, "select k from t where k = 1 for update"))
        self.assertFalse(self.uses_index(server, "delete from t where k = 1"))
        definition = "CREATE INDEX copy ON public.t USING columnar (word, k, price)"
        self.assertEqual(self.sql(server, "select pg_get_indexdef('copy'::regclass)"), [definition])

    def test_unsupported_forms(self):
        server = self.load(self.start("server"))
        self.sql(server, "create table parts (a int) partition by range (a); create index plain on t (k)")
        for statement in (
            "create unique index on t using columnar (k)",
            "create index on t using columnar (k desc)",
            "create index on t using columnar ((k + 1))",
            "create index on t using columnar (k) where k > 0",
            "create index on t using columnar (k) include (price)",
            "create index on t using columnar (word text_pattern_ops)",
            "create index on parts using columnar (a)",
            "alter table t add exclude using columnar (k with =)",
            "alter index copy set access method btree",
            "alter index plain set access method columnar",
        ):
            with self.subTest(statement):
                self.refused(server, statement, "0A000")

    def test_transactions(self):
        server = self.load(self.start("server"))
        before = self.same(server)
        with stage.Client(server) as first, stage.Client(server) as second:
            self.assertEqual(first("begin isolation level repeatable read;" + BY_INDEX), [before])
            own = second(f"begin; delete from t where k > 60; update t set price = 0 where k = 1; {BY_INDEX}; {BY_TABLE}")
            self.assertEqual(own[0], own[1])
            second("commit; checkpoint")
            self.assertEqual(first(BY_INDEX + "; commit"), [before])
            self.assertEqual(self.same(server), own[0])
            for client in (first, second):
                self.assertEqual(client("begin isolation level serializable; select count(*) from t where k = 500"), ["0"])
            answers = first("insert into t values (7001, 500)") + second("insert into t values (7002, 500)")
            self.assertEqual(answers + first("commit") + second("commit"), ["40001"])

    def test_crashes_and_copied_databases(self):
        server = self.load(self.start("server"))
        self.sql(server, "update t set price = 1 where k = 2;" + FILL.format(6001, 9000))
        digest = self.same(server)
        stage.crash(server)
        self.assertEqual(self.same(server), digest)
        self.sql(server, "create database other template postgres", database="template1")
        self.assertEqual(self.sql(server, f"checkpoint; {BY_INDEX}; {CHECK}", database="other"), [digest])

    def test_a_large_build_writes_columns_and_is_what_the_advisor_proposes(self):
        server = self.start("server")
        self.sql(server, "create table wide as select g as id, g % 7 as a, g % 11 as b from generate_series(1, 520000) g; checkpoint")
        report = "select a, sum(b) from wide group by a order by a"
        expected = self.sql(server, report)
        advice = self.sql(server, "select ddl from phantom.index_advice")
        self.assertEqual(advice, ["CREATE INDEX ON public.wide USING columnar (a, b)"])
        self.sql(server, advice[0] + "; checkpoint")
        self.assertTrue(self.uses_index(server, report))
        self.assertEqual(self.sql(server, report), expected)
        self.assertIn(sum(file.stat().st_size for file in server.folder.rglob("run-*")) // 520000, range(1, 8))

    def test_replicas(self):
        nodes = self.cluster()
        leader = self.load(self.leader_of(nodes))
        self.sql(leader, "update t set price = 1 where k = 2")
        digest = self.same(leader)
        for node in nodes:
            self.eventually(node, "checkpoint;" + BY_INDEX, [digest])
        self.sql(leader, "select phantom.set_goal('copies', '3')")
        self.eventually(leader, "select phantom.split('t', 3000) is not null", ["t"])
        by_index, by_table = self.sql(leader, f"delete from t where k = 5; {BY_INDEX}; {BY_TABLE}; {CHECK}")
        self.assertEqual(by_index, by_table)


if __name__ == "__main__":
    stage.main()
