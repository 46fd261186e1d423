"""Queries return the same rows in the same order whether or not they spill, and the process keeps its memory limit."""

import json
import pathlib
import re
import resource

import stage

TABLES = """
create table a (id int primary key, k int, t text, n numeric, f float8, i interval);
insert into a select g, nullif(g * 7919 % 9001, 5), nullif(md5((g % 7000)::text), md5('3')),
    case when g % 500 = 0 then 10::numeric ^ 50 else round(g % 5000, g % 3) end, 1.0 / g, g % 90 * interval '1 day'
    from generate_series(1, 12000) g;
create table b (id int primary key, k bigint, t text, n numeric);
insert into b select g, case when g % 3 = 0 then 77 else nullif(g * 31 % 12007, 9) end, md5((g * 2)::text), g
    from generate_series(1, 11000) g;
analyze
"""
QUERIES = [
    "select * from a order by t desc, n",
    "select * from a order by k nulls first limit 5000 offset 10",
    *(
        f"select a.id, a.t, b.id, b.t from a {kind} join b on {condition}"
        for kind in ("inner", "left", "right", "full")
        for condition in ("a.k = b.k", "a.t = b.t and a.id % 3 <> b.id % 2", "a.n = b.n and a.k % 2 = b.k % 2")
    ),
    *(
        f"select * from {outer} o where {test} (select from {inner} i where i.k = o.k and i.t > o.t)"
        for test in ("exists", "not exists")
        for outer, inner in ("ab", "ba")
    ),
    "select count(*), sum(a.n + b.id) from a join b using (k)",
    "select min(a.n) filter (where a.n >= 100), max(a.n) filter (where a.n < 4000) from a join b using (k)",
    "select a.id % 7, count(*), count(c.t) from a join b using (k) left join b c on c.t = a.t group by 1 order by 1",
    "select a.id, b.t from a left join b on b.k > a.k + 5000 where a.id < 9",
    "select id, t not in (select t from b), k in (select k from b) from a",
    "select id, (select max(t) from b where b.k = a.k) from a",
    "select k, count(*), sum(f), avg(n), min(t), string_agg(t, ',' order by id desc), array_agg(i) from a group by k",
    "select n, count(distinct t), sum(f) filter (where id % 2 = 0) from a group by n",
    "select id % 2, count(distinct t), sum(distinct f), md5(string_agg(distinct t, '' order by t)) from a group by 1",
    "select k, t, count(*) from a group by rollup (k, t)",
    "select distinct t, i from a",
    "select distinct t, f from a limit 11500",
    "select distinct on (t) * from a order by t, f",
    *(f"select t from a {operation} select t from b" for operation in ("union", "intersect", "intersect all", "except", "except all")),
    "with c as materialized (select * from a) select * from c union all select * from c",
    "with recursive r (n) as (select id from a union select (n * 3 + 1) % 20000 from r) select * from r",
    "with recursive r (n) as (select 1 union all select n + 1 from r) select distinct n / 2 from r limit 30000",
    "select id, rank() over w, lag(t, 3000) over w, ntile(7) over w, first_value(t) over w, sum(f) over w from a window w as (order by k)",
    "select id, max(t) over (partition by id % 2 order by k range between 900 preceding and 5 following) from a",
    "select id, sum(n) filter (where f < 0.1) over (order by i groups between 2 preceding and 1 preceding) from a",
    "declare c scroll cursor with hold for select * from a; move 9000 c; fetch backward 5000 c; fetch all c; close c",
    "begin; update a set t = b.t from b where a.k = b.k returning a.*; select * from a order by id desc; rollback",
]
FILES = "select temp_files from pg_stat_database where datname = 'postgres'"


class Operators(stage.Stage):
    def loaded(self):
        server = self.start("server")
        self.sql(server, TABLES)
        return server

    def test_results_do_not_depend_on_memory(self):
        server = self.loaded()
        for query in QUERIES:
            with self.subTest(query):
                expected = self.sql(server, query)
                for kilobytes in (1, 200):
                    before, *rows, after = self.sql(server, f"set phantomdb.operator_memory = {kilobytes}; {FILES}; {query}; {FILES}")
                    self.assertTrue(rows == expected, f"the rows differ with {kilobytes} kB")
                    self.assertGreater(int(after), int(before))
        self.assertEqual(list(self.folder.glob("server/data/temp/*")), [])

    def test_temp_file_limit_fails_one_statement(self):
        server = self.loaded()
        with stage.Client(server) as client:
            client("set phantomdb.operator_memory = 64; set temp_file_limit = 200; begin; delete from b where id = 1")
            for statement in ("select * from a order by t", "update a set k = 0", "create index on a (t)"):
                self.assertEqual(client(f"savepoint s; {statement}; rollback to s"), ["53400"])
                self.assertEqual(list(self.folder.glob("server/data/temp/*")), [])
            self.assertEqual(client("commit; select count(*) from b; select count(*) from a where k = 0"), ["10999", "1"])

    def test_ntile_refuses_an_argument_that_starts_as_null(self):
        self.refused(self.start("server"), "select ntile(nullif(x, 1)) over (order by x) from generate_series(1, 2) x", "0A000")

    def test_the_limit_of_a_function_ends_with_its_call(self):
        server = self.loaded()
        body = "returns int language plpgsql set temp_file_limit = {} as 'begin return (select count(*) from b); end'"
        self.sql(server, f"create function unlimited() {body.format(-1)}; create function limited() {body.format(0)}")
        query = "set phantomdb.operator_memory = 16; set temp_file_limit = {}; select count(distinct t) from a where (select {}()) > 0"
        self.refused(server, query.format(0, "unlimited"), "53400")
        self.assertEqual(self.sql(server, query.format(-1, "limited")), ["6999"])

    def test_temporary_files_leave_descriptors_for_the_wal(self):
        server = self.loaded()
        resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (200, 200))
        with stage.Client(server) as client:
            client("set phantomdb.operator_memory = 1")
            cursors = "; ".join(f"declare c{i} cursor with hold for select generate_series(1, 100)" for i in range(200))
            self.assertEqual(client(cursors), ["53400"] * 100)
            self.sql(server, "checkpoint; delete from b where id = 1; checkpoint")
            self.assertEqual(client("close all; select count(distinct t) from b"), ["10999"])

    def test_spills_are_reported(self):
        server = self.loaded()
        explain = "set phantomdb.operator_memory = 64; set log_temp_files = 0; explain (analyze, buffers, format {}) table a order by t"
        self.assertRegex("".join(self.sql(server, explain.format("text"))), r"Buffers: .*temp read=\d+ written=\d+")
        self.assertGreater(json.loads("".join(self.sql(server, explain.format("json"))))[0]["Plan"]["Temp Written Blocks"], 100)
        self.assertIn("temporary file", server.log())

    def test_a_table_larger_than_the_limit(self):
        server = self.start("server", "--set", "phantomdb.query_memory=128")
        process = pathlib.Path(f"/proc/{server.process.pid}")
        if re.search("lib[at]san", (process / "maps").read_text()):
            self.skipTest("a sanitizer multiplies the resident size")
        rows = 200_000
        self.sql(server, "create table big (id int primary key, k int, t text)")
        self.sql(server, f"insert into big select g, g % 1000, repeat(md5(g::text), 25) from generate_series(1, {rows}) g")
        for query in (
            "select count(t) from (select t from big order by t offset 0) s",
            "select count(*) from big a join big b using (t)",
            "select count(distinct t) from big",
            "select 10 * count(m) from (select max(repeat(t, 8)) m from big where id % 10 = 0 group by id + 0) s",
            "select max(n) from (select row_number() over (order by t) n from big) s",
            "with c as materialized (table big) select count(t) from c",
            "alter table big alter k type text; update big set k = 'new'; select count(*) from big where k = 'new'",
        ):
            self.assertEqual(self.sql(server, query), [str(rows)])
        peak_kb = int(re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())[1])
        self.assertLess(peak_kb, 1.25 * 128 * 1024)
        self.assertIn("The limit is 128 MB", stage.psql(server, "select length(string_agg(t, '')) from big").stderr)


if __name__ == "__main__":
    stage.main()
