"""Statistics of statements, plans of slow ones, advice on indexes, and who may see them."""

import json
from typing import Any

from served import TRACED, Served


def scan_of(plan: Any) -> Any:
    node = plan[0]["Plan"]
    while "Plans" in node:
        node = node["Plans"][0]
    return node


class Statements(Served):
    def make_plays(self) -> None:
        self.root.execute('create table plays (id int primary key, "Day" int, track int, length int);'
                          "insert into plays select i, i % 500, i % 2000, i from generate_series(1, 12000) i")

    def test_statements_that_differ_in_constants_are_one(self) -> None:
        self.root.execute("create extension pg_stat_statements")
        with self.connect() as other:
            other.execute("select id from t where id <= 1")
            other.execute("SELECT id /* why */ FROM t\nWHERE id<=2.5e+0;")
            other.execute("select id from t where id <= %s" + TRACED, [2])
            other.execute("select 'x'; select id from t where id <= 0")
            self.fails("select id from t where id <= 'x'", "22P02", other)
        mine = "where query = 'select id from t where id <= $1'"
        self.expect(f"select calls, rows, wal_bytes, jit_emission_time from pg_stat_statements {mine}", (4, 5, 0, 0))
        self.expect(f"select kind, errors, p50_ms between min_ms and p99_ms from phantom.statements {mine}", ("select", 1, True))
        self.root.execute(f"select pg_stat_statements_reset(0, 0, queryid) from pg_stat_statements {mine}")
        self.expect(f"select calls from pg_stat_statements {mine}")
        self.expect("select calls from pg_stat_statements where query = 'select $1'", 1)
        self.root.execute("set phantomdb.track_statements = off; select pg_stat_statements_reset(); select 1")
        self.expect("select query from pg_stat_statements")

    def test_the_number_of_statements_is_bounded(self) -> None:
        self.root.execute(";".join(f"unlisten c{i}" for i in range(5100)))
        self.expect("select dealloc, (select count(*) <= 5000 from pg_stat_statements) from pg_stat_statements_info", (1, True))

    def test_comments_at_the_end_do_not_defeat_the_cache(self) -> None:
        for i in range(5):
            self.expect(f"select {i} /* {i} */; -- {i}", i)
        self.expect("select hits from phantomdb_stat_statement_cache where pid = pg_backend_pid()", 4)
        self.expect("select 1 -- \r+ 1", 2)
        self.fails("select 1 /* /* */", "42601")
        for i in range(2):
            own = self.root.execute(f"select query from pg_stat_activity where pid = %s /* {i} */", [self.root.info.backend_pid])
            self.assertRegex(own.fetchall()[0][0], rf"/\* {i} \*/$")

    def test_slow_runs_bring_their_plans(self) -> None:
        self.make_plays()
        self.root.execute("set phantomdb.slow_plan = 0")
        for bound in (1, 2):
            self.root.execute(f"select * from plays p where track < {bound}")
        self.fails("select 1 / (id - 9000) from plays", "22012")
        scan = scan_of(*self.rows("select plan from phantom.slow_statements where query like '%track < 2'"))
        self.assertEqual([scan[key] for key in ("Relation Name", "Actual Rows", "Rows Removed by Filter")], ["plays", 12, 11988])
        self.assertGreater(scan["Actual Total Time"], 0)
        failed = scan_of(*self.rows("select plan from phantom.slow_statements where sqlstate = '22012'"))
        self.assertGreaterEqual(failed["Actual Rows"], 9000)

    def test_a_slow_lookup_has_its_rows(self) -> None:
        self.make_plays()
        self.root.execute("set phantomdb.slow_plan = 50")
        self.root.execute("select pg_sleep(0.06) from plays where id = 7")
        scan = scan_of(*self.rows("select plan from phantom.slow_statements where query like '%plays where id = 7'"))
        self.assertEqual([scan[key] for key in ("Relation Name", "Actual Rows", "Actual Loops")], ["plays", 1, 1])

    def test_advised_indexes_are_used(self) -> None:
        self.make_plays()
        queries = ['select * from plays where "Day" = 7', 'select count(*) from plays where "Day" in (1, 2)',
                   "select * from t join plays on track = t.id where t.id < 3", "select * from plays order by length desc limit 3"]
        for query in [*queries, "select sum(length) from plays where track > 1"]:
            self.root.execute(query)
        self.expect("select columns, statements, cost_after < cost_before from phantom.index_advice order by 1",
                    (["Day"], 2, True), (["length"], 1, True), (["track"], 1, True))
        self.expect("select ddl from phantom.index_advice", client=self.connect("clerk"))
        self.root.execute(";".join(self.rows("select ddl from phantom.index_advice")))
        for query in queries:
            self.assertIn("_idx", str(self.rows("explain " + query)))
        self.root.execute("create index on plays (track, length)")
        self.expect("select ddl from phantom.index_advice", "DROP INDEX public.plays_track_idx")
        for change in ("alter table plays drop track", "drop table plays"):
            self.root.execute(change)
            self.expect("select ddl from phantom.index_advice")

    def test_advice_keeps_a_covering_index(self) -> None:
        self.root.execute("create table u (a int, b int, c int); create index plain on u (a); create index covering on u (a) include (b)")
        self.expect("select ddl from phantom.index_advice", "DROP INDEX public.plain")
        self.root.execute("drop index plain; create index on u (a, c)")
        self.expect("select ddl from phantom.index_advice")
        self.root.execute("create index on u (a, b)")
        self.expect("select ddl from phantom.index_advice", "DROP INDEX public.covering")

    def test_advice_runs_no_routine(self) -> None:
        self.make_plays()
        self.root.execute("create function loud(int) returns int immutable language plpgsql as 'begin raise notice ''ran''; return 1; end'")
        self.root.execute("select * from plays where track = %s and loud(id) = 1", [5])
        self.root.execute("create domain checked as int check (loud(value) = 1); create type pair as (a checked)")
        self.root.execute("select * from plays where track = 5::checked")
        self.root.execute("select * from plays where track = cardinality(concat('{(5)}')::pair[])")
        notices: list[Any] = []
        self.root.add_notice_handler(notices.append)
        self.expect("select columns from phantom.index_advice", ["track"])
        self.assertEqual(notices, [])

    def test_texts_of_others_are_hidden(self) -> None:
        self.root.execute("set phantomdb.slow_plan = 0; select id from t as private_matter")
        clerk = self.connect("clerk")
        views = ["pg_stat_activity", "pg_stat_statements", "phantom.statements", "phantom.slow_statements"]
        for view in views:
            self.assertNotIn("private_matter", str(self.rows(f"table {view}", clerk)))
        for refused in ("table phantom.log", "table phantom.audit_log", "select pg_stat_statements_reset()",
                        "set phantomdb.track_statements = off"):
            self.fails(refused, "42501", clerk)
        self.connect().execute("grant pg_monitor to clerk")
        for view in views:
            self.assertIn("private_matter", str(self.rows(f"table {view}", clerk)))
        self.restart()
        self.assertTrue(self.rows("table phantom.log", self.connect("clerk")))
        self.expect("select * from phantomdb_check()")

    def test_passwords_appear_nowhere(self) -> None:
        other = self.connect()
        other.execute("set phantomdb.slow_plan = 0; set log_statement = 'all'; set log_min_duration_statement = 0;"
                      "set auto_explain.log_min_duration = 0")
        seen = []
        for statement in ("alter role clerk PASSWORD 'sesame'", "alter user clerk password $x$sesame$x$ -- sesame",
                          r"alter role clerk password E'\'sesame'", "alter role clerk password 'a'\n'sesame'",
                          "do $$ begin execute 'alter role clerk password ''sesame'''; end $$",
                          "select /**/ from t where crypt('sesame', note) = note",
                          "prepare login as select from t where crypt('sesame', note) = note", "execute login"):
            other.execute(statement)
            seen += self.rows("table pg_stat_activity")
        for rest in ("open-sesame", '"sesame"', "'sesame", "= sesame"):
            self.fails("alter role clerk password " + rest, "42601", other)
            seen += self.rows("table pg_stat_activity")
        self.fails("alter role nobody password 'sesame'", "42704", other)
        for view in ("statements", "slow_statements", "samples", "log", "audit_log"):
            seen += self.rows(f"table phantom.{view}")
        seen += map(json.loads, self.server.log().split("\n")[:-1])
        self.assertEqual([row for row in seen if "sesame" in str(row)], [])
