"""Sorted index builds, and CREATE INDEX CONCURRENTLY beside writers."""

import subprocess

import stage

BUILDING = "select command from pg_stat_progress_create_index where tuples_done > 0"


class IndexBuilds(stage.Stage):
    def load(self, rows):
        self.server = self.start(f"server{rows}")
        self.sql(self.server, "create table t (id int primary key, k int, tags int[])")
        self.sql(self.server, f"insert into t select g, -g, array[g % 10, g % 7] from generate_series(1, {rows}) g")

    def build_beside(self, index, changes):
        """An open writer keeps the build from ending while `changes` commit. Returns the answer of the build."""
        with stage.Client(self.server) as writer, stage.Client(self.server) as builder:
            writer("begin; update t set k = k - 1000000, tags = tags || 99 where id = 1")
            builder.send(index)
            self.eventually(self.server, BUILDING, [("REINDEX" if "reindex" in index else "CREATE INDEX") + " CONCURRENTLY"])
            self.sql(self.server, changes)
            writer("commit")
            answer = builder.receive()
        self.assertEqual(self.sql(self.server, "select * from phantomdb_check()"), [])
        return answer

    def test_writers_continue(self):
        exchange = "update t set k = -21 - k where id in (10, 11)"
        few = "delete from t where id = (select min(id) from t where id > 20); insert into t select max(id) + 1, max(k) + 1, '{42}' from t"
        staged = "set phantomdb.operator_memory = 16; update t set k = k - 5000000, tags = tags || 5 where id between 100 and 2000"
        for rows in (3000, 101_000):  # The larger index is committed ahead.
            self.load(rows)
            for index, changes in (
                ("unique index concurrently i on t (k)", f"{exchange}; {few}"),
                ("index concurrently i on t using gin (tags)", f"{few}; {staged}"),
                ("index concurrently i on t (abs(k)) include (tags) where k % 2 = 0", f"{staged}; {exchange}"),
            ):
                with self.subTest(rows=rows, index=index):
                    self.assertEqual(self.build_beside(f"create {index}", changes), [])
                    self.sql(self.server, "drop index i")

    def test_writers_continue_during_reindex(self):
        definitions = "select pg_get_indexdef(indexrelid), indisvalid, obj_description(indexrelid) from pg_index order by 1"
        for rows in (3000, 101_000):
            self.load(rows)
            self.sql(self.server, "alter table t add unique (k); create index i on t using gin (tags); comment on index i is 'kept'")
            self.sql(self.server, "create table p (k int references t (k), unique (k)) partition by list (k); create table p0 partition of p default")
            before = self.sql(self.server, definitions)
            for n, target in enumerate(("index concurrently i", "table concurrently t", "schema concurrently public"), 2):
                changes = f"update t set k = {n}, tags = '{{8}}' where id = {n}; insert into p values ({n})"
                self.assertEqual(self.build_beside(f"reindex {target}", changes), [])
            self.assertEqual(self.sql(self.server, f"reindex index concurrently p_k_key; {definitions}"), before)
            self.refused(self.server, "insert into p values (4)", "23505")
            self.refused(self.server, "insert into p values (5)", "23503")

    def test_foreign_keys_outlast_their_indexes(self):
        self.load(10)
        self.sql(self.server, "create unique index u on t (k); create table c (k int references t (k)); create index i on c (k)")
        for ddl, statement, answer in (
            ("reindex index concurrently u", "insert into c values (-1)", []),
            ("reindex index concurrently u", "insert into c values (1)", ["23503"]),
            ("reindex index concurrently i", "delete from t where id = 1", ["23503"]),
            ("drop index i", "delete from t where id = 1", ["23503"]),
        ):
            with self.subTest(ddl=ddl), stage.Client(self.server) as client:
                client("begin isolation level repeatable read; select 1")
                self.sql(self.server, ddl)
                self.assertEqual(client(f"{statement}; commit"), answer)

    def test_progress_is_shown_with_the_privilege(self):
        self.load(3000)
        self.sql(self.server, "create user guest")
        with stage.Client(self.server) as writer, stage.Client(self.server) as builder, stage.Client(self.server, "guest") as guest:
            writer("begin; delete from t where id = 1")
            builder.send("create index concurrently on t (k)")
            self.eventually(self.server, "select relid::regclass, activity, total from phantom.progress", ["t|writing the index|3000"])
            shell = [stage.PHANTOMD.with_name("phantomsql"), f"postgresql://postgres@127.0.0.1:{self.server.port}/postgres"]
            self.assertRegex(subprocess.check_output([*shell, "-c", "\\live"], text=True), r"writing the index .*\d \| create index")
            self.assertEqual(guest("table phantom.progress; select datname, tuples_total from pg_stat_progress_create_index"), ["postgres|"])

    def test_duplicates_fail_the_build(self):
        self.load(3000)
        self.assertEqual(self.build_beside("create unique index concurrently i on t (k)", "insert into t values (0, -500)"), ["23505"])
        self.assertIn("Key (k)=(-500) is duplicated.", stage.psql(self.server, "create unique index i on t (k)").stderr)

    def test_other_ddl_waits_without_blocking_writers(self):
        self.load(3000)
        with stage.Client(self.server) as writer, stage.Client(self.server) as builder, stage.Client(self.server) as other:
            writer("begin; delete from t where id = 1")
            self.assertEqual(builder("set lock_timeout = 50; create index concurrently on t (k); reset lock_timeout"), ["55P03"])
            writer("rollback")
            (pid,) = other("select pg_backend_pid()")
            for n, ddl in enumerate(("alter table t add c int", "grant select on t to public", "create view v as table t"), 1):
                writer(f"begin; delete from t where id = {n}")
                builder.send("create index concurrently on t (k)")
                self.eventually(self.server, BUILDING, ["CREATE INDEX CONCURRENTLY"])
                other.send(ddl)
                self.eventually(self.server, f"select cardinality(pg_blocking_pids({pid}))", ["1"])
                self.assertIn('index build on table "t"', "".join(self.sql(self.server, "table phantom.blocking")))
                self.sql(self.server, f"delete from t where id = {n + 10}")
                writer("commit")
                self.assertEqual(builder.receive() + other.receive(), [])


if __name__ == "__main__":
    stage.main()
