"""A partitioned table gives the answers of a plain table with the same rows, and reads only the partitions that it needs.

PHANTOMDB_PARTITION_QUERIES sets the number of random statements for each layout.
"""

import os
import random
import subprocess

from stage import PHANTOMD, Client, Stage, crash, kill, main

QUERIES = int(os.environ.get("PHANTOMDB_PARTITION_QUERIES", "80"))
LAYOUTS = {
    "range (a)": ["from (minvalue) to (2)", "from (2) to (5)", "from (7) to (9)", None],
    "range (a, b)": ["from (0, minvalue) to (3, 4)", "from (3, 4) to (3, 7)", "from (5, 5) to (8, maxvalue)", None],
    "range ((a + b))": ["from (0) to (6)", "from (9) to (maxvalue)", None],
    "list (a)": ["in (1, 5, 9)", "in (2, null)", "in (7)", None],
    "hash (a, b)": ["with (modulus 2, remainder 0)", "with (modulus 4, remainder 1)", "with (modulus 4, remainder 3)"],
}
ROWS = "select i, nullif(i % 11, 10), nullif(i / 11, 10) from generate_series(0, 120) i"
SHAPES = [
    "select count(*), sum(id), min(b), max(b) from T where {}",
    "select id from T where {} order by b desc, id limit 4",
    "select b from T where {} order by b limit 4",
    "select id from T where {} order by id limit 2 for update",
    "select count(*), sum(id) from generate_series(2, 4) g left join T on b = g and {}",
    "select (select sum(id) from T where a = g and {}) from generate_series(0, 9) g",
    "with u as (update T set a = b, b = (a + 1) % 10 where {} returning id) select sum(id) from u",
    "with d as (delete from T where {} returning *) insert into T select id, b, a from d",
]


def definition(key):
    """The partitions have their columns at other ordinals than the parent, and one of them is partitioned again."""
    statements = [f"create table t (id int, a int, b int) partition by {key}", "create index on t (b)"]
    for number, bound in enumerate(LAYOUTS[key]):
        statements.append(f"create table t{number} (b int, id int, a int) {'partition by list (b)' if number == 1 else ''}")
        statements.append(f"alter table t attach partition t{number} {'for values ' + bound if bound else 'default'}")
    statements += ["create table five partition of t1 for values in (5)", "create table rest partition of t1 default"]
    return ";".join([*statements, f"insert into t {ROWS}", f"create table plain (id, a, b) as {ROWS}"])


def predicate(rng, depth=2):
    if depth and rng.random() < 0.6:
        return f"({predicate(rng, depth - 1)} {rng.choice(['and', 'and', 'or', 'and not'])} {predicate(rng, depth - 1)})"
    key = rng.choice(["a", "a", "b", "a + b"])
    x, y = (rng.choice(["#", "#", "#", "#::int8", "#.5", "(select #)", "null::int"]).replace("#", str(rng.randrange(11))) for _ in "xy")
    operator = rng.choice(["=", "=", "<", "<=", ">", ">=", "<>"])
    tests = [f"{operator} {x}", f"in ({x}, {y})", f"between {x} and {y}", f"{operator} any (array[{x}, {y}])", "is null", "is not null"]
    return f"{x} {operator} {key}" if rng.random() < 0.3 else f"{key} {rng.choice(tests)}"


class LikeOneTable(Stage):
    def assert_same_rows(self, server):
        self.assertEqual(self.sql(server, "table t order by id"), self.sql(server, "table plain order by id"))
        self.assertEqual(self.sql(server, "select * from phantomdb_check()"), [])

    def test_random_statements(self):
        server = self.start("data", "--set", "synchronous_commit=off")
        for key in LAYOUTS:
            self.sql(server, "drop table if exists t, plain;" + definition(key))
            rng = random.Random(key)
            with Client(server) as client:
                for _ in range(QUERIES):
                    statement = rng.choice(SHAPES).format(predicate(rng)) + ";select :'SQLSTATE'"
                    expected = client(statement.replace(" T ", " plain "))
                    self.assertEqual(expected[-1], "00000", statement)
                    self.assertEqual(client(statement.replace(" T ", " t ")), expected, f"{key}: {statement}")
            self.assert_same_rows(server)

    def test_plans_name_the_remaining_partitions(self):
        server = self.start("data")
        self.sql(server, definition("range (a)"))
        self.sql(server, "create function is_low(int) returns bool language sql immutable as 'select $1 < 2'")
        for condition, names in ("a = 8", "t2"), ("a = 3 and b = 5", "five"), ("a is null", "t3"), ("is_low(a)", "t0"):
            self.assertIn(f"Partitions: 1 of 5 ({names})", "".join(self.sql(server, f"explain select * from t where {condition}")))

    def test_copied_rows_survive_a_crash(self):
        server = self.start("data")
        self.sql(server, definition("list (a)"))
        rows = "\n".join(self.sql(server, "copy plain to stdout"))
        self.sql(server, f"truncate t; copy t from stdin;\n{rows}\n\\.\n")
        crash(server)
        self.assert_same_rows(server)
        self.assertEqual(self.sql(server, "select distinct a from t2"), ["7"])
        self.refused(server, "copy t2 from stdin;\n1\t1\t1\n\\.\n", "23514")

    def test_composite_keys_are_refused(self):
        self.refused(self.start("data"), "create type pair as (a int, b int); create table t (k pair) partition by list (k)", "0A000")

    def test_a_new_leader_routes_rows(self):
        nodes = self.cluster()
        leader = self.leader_of(nodes)
        self.sql(leader, definition("hash (a, b)"))
        kill(leader)
        leader = self.leader_of([node for node in nodes if node is not leader])
        self.sql(leader, "update t set a = a + 1; update plain set a = a + 1")
        self.assert_same_rows(leader)

    def test_only_partitions_keep_changes(self):
        server = self.start("data")
        self.sql(server, "create table t (a int) partition by list (a); create table d partition of t default")
        self.refused(server, "create publication p for table t", "22023")
        self.sql(server, "alter table d add primary key (a); create publication p for table t")
        self.assertEqual(self.sql(server, "select tablename from pg_publication_tables"), ["d"])
        self.refused(server, "alter table d reset (keep_changes)", "55000")
        self.sql(server, "alter table t detach partition d; alter table d reset (keep_changes)")
        self.refused(server, "alter table t set (keep_changes = '1 day')", "22023")

    def test_dumps_keep_keys_and_partitions(self):
        server = self.start("data")
        self.sql(server, definition("range (a)") + "; alter table t add unique (a, b)")
        self.sql(server, "create table child (a int, b int, foreign key (a, b) references t (a, b)) partition by hash (b)")
        self.sql(server, "create table whole partition of child for values with (modulus 1, remainder 0)")
        address = f"postgresql://postgres@127.0.0.1:{server.port}/postgres"
        rows = "select tableoid::regclass, * from t order by id"
        for name, command in ("theirs", ["pg_dump", address]), ("ours", [PHANTOMD.with_name("phantomsql"), address, "--dump"]):
            self.sql(server, f"create database {name}")
            self.sql(server, subprocess.check_output(command, text=True), database=name)
            self.assertEqual(self.sql(server, rows, database=name), self.sql(server, rows))
            self.refused(server, "insert into t values (0, 3, 5)", "23505", database=name)
            self.refused(server, "insert into child values (3, 50)", "23503", database=name)


if __name__ == "__main__":
    main()
