"""Indexes that call user functions: plans, changed functions, roles, settings, copies and subscriptions."""

import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "replication"))

from stage import Client, Stage, crash, main, psql  # noqa: E402

SCHEMA = """
create function twice(a int) returns int language sql immutable as 'select a * 2';
create function simple(a int) returns int language sql immutable as 'select twice(a) + 1';
create function pair(a int) returns int[] language plpgsql immutable as 'begin return array[a, twice(a)]; end';
create function rare(a int) returns bool language plpgsql immutable as 'begin return a % 100 = 0; end';
create table t (id int primary key, a int);
create unique index by_simple on t (simple(a));
create index by_pair on t using gin (pair(a));
create index of_rare on t (a) where rare(a);
"""


class FunctionIndexes(Stage):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.start("server")
        self.sql(self.server, f"{SCHEMA} insert into t select i, i from generate_series(1, 1000) i; analyze")

    def verify(self, factor: int = 2, database: str = "postgres") -> None:
        self.sql(self.server, "update t set a = -a where id > 990", database=database)
        for index, predicate in [
            ("by_simple", f"simple(a) = {100 * factor + 1}"),
            ("by_pair", f"pair(a) = array[100, {100 * factor}]"),
            ("of_rare", "rare(a) and a = 100"),
        ]:
            query = f"select id from t where {predicate}"
            self.assertIn(index, "".join(self.sql(self.server, f"explain {query}", database=database)))
            self.assertEqual(self.sql(self.server, query, database=database), ["100"])
        check = psql(self.server, "select * from phantomdb_check()", database=database)
        self.assertEqual((check.returncode, check.stdout), (0, ""))
        self.assertNotIn(f"{database}.public.t", check.stderr)

    def test_a_changed_function_rebuilds_its_indexes(self) -> None:
        replace = "create or replace function twice(a int) returns int immutable return a * "
        self.refused(self.server, replace + "0", "23505")
        self.refused(self.server, "alter function rare volatile", "42P17")
        self.verify()
        self.sql(self.server, replace + "3")
        self.verify(3)
        self.refused(self.server, "drop function twice; delete from t", "42883")
        self.sql(self.server, replace + "4")
        crash(self.server)
        self.verify(4)

    def test_only_visible_functions_rebuild_an_index(self) -> None:
        writer, client = (self.enterContext(Client(self.server)) for _ in range(2))
        self.sql(
            self.server,
            """create schema tenant; create schema named; create schema "On Path"; create schema postgres;
            create function named.same(a int) returns int immutable return a;
            create function far(a int) returns int language sql immutable set search_path = "On Path" as 'select named.same(a)';
            create index on t (far(a))""",
        )
        # A rebuild has to wait for the writer.
        self.assertEqual(writer("begin; delete from t where id = 1") + client("set lock_timeout = '20ms'"), [])
        for name in ("tenant.twice", "pg_temp.twice"):
            self.assertEqual(client(f"create function {name}(text) returns int return 0"), [], name)
        for name in ("public.twice", "postgres.twice", "named.same", '"On Path".same'):
            self.assertEqual(client(f"create function {name}(text) returns int return 0"), ["55P03"], name)

    def test_a_replacement_waits_for_a_new_index(self) -> None:
        first, second = (self.enterContext(Client(self.server)) for _ in range(2))
        self.assertEqual(first("create table u as select 50 a; begin; create index on u (rare(a))"), [])
        second.send("create or replace function rare(a int) returns bool immutable return a % 50 = 0")
        self.eventually(self.server, "select count(*) from pg_locks where not granted", ["1"])
        self.assertEqual(first("commit") + second.receive(), [])
        self.verify()

    def test_entries_do_not_depend_on_the_session(self) -> None:
        self.sql(
            self.server,
            """create role keeper; create table u (at timestamptz); alter table u owner to keeper;
            create function day_of(at timestamptz) returns date language plpgsql immutable
                as $$begin assert current_user = 'keeper'; return at::date; end$$;
            insert into u values ('2024-01-01 23:00Z'); set timezone = 'UTC'; create index on u (day_of(at));
            create schema other; create function other.twice(int) returns int return 0; create temp table scratch ();
            set search_path = other, public; set timezone = 'Asia/Tokyo'; reindex table u; delete from u; delete from t where id < 5""",
        )
        self.verify()

    def test_functions_that_are_not_immutable(self) -> None:
        self.sql(
            self.server,
            """create table u (a int); create function writes(a int) returns int language sql as 'insert into u values (a) returning a';
            create function lies(a int) returns int language sql immutable as 'select writes(a)'; create index on u (lies(a));
            create function endless(a int) returns int language sql immutable as 'select endless(a)';
            create function rows_of_t(a int) returns int immutable return a + (select count(*) from t)""",
        )
        self.refused(self.server, "insert into u values (1)", "25006")
        self.refused(self.server, "create index on t (endless(a))", "54001")
        self.sql(self.server, "create table v as select 1 a; create index stale on v (rows_of_t(a)); delete from t where id = 1")
        self.assertIn("stale", "".join(self.sql(self.server, "select * from phantomdb_check()")))
        self.sql(self.server, "reindex index stale")
        self.verify()

    def test_dumps_and_templates(self) -> None:
        dump = subprocess.check_output(["pg_dump", f"postgresql://postgres@127.0.0.1:{self.server.port}/postgres"], text=True)
        self.sql(self.server, "create database restored")
        self.sql(self.server, dump, database="restored")
        self.verify(database="restored")
        self.sql(self.server, "create database copied template restored; drop database restored")
        self.verify(database="copied")

    def test_subscriptions(self) -> None:
        publisher, self.server = self.server, self.start("subscriber")
        self.sql(publisher, "create publication p for table t")
        self.sql(self.server, f"{SCHEMA} create subscription s connection 'host=127.0.0.1 port={publisher.port} user=postgres' publication p")
        self.eventually(self.server, "select count(*) from t", ["1000"])
        self.sql(publisher, "delete from t where id = 200")
        self.eventually(self.server, "select count(*) from t", ["999"])
        self.verify()


if __name__ == "__main__":
    main()
