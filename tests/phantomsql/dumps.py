"""A dump restores what the database has, or names it on the standard error."""

from __future__ import annotations

import unittest

from programs import ShellTest


class Dumps(ShellTest):
    def run_sql(self, where: str, script: str) -> str:
        return self.shell(where, "-qAt", "--stop-on-error", given=script).stdout

    def restored(self, script: str, question: str, *options: str, roles: str = "") -> str:
        """Returns the answer of the restored database, which must be that of the original."""
        self.run_sql("from", roles + script)
        self.run_sql("to", roles + self.shell("from", "--dump", *options).stdout)
        answer = self.run_sql("to", question)
        self.assertEqual(answer, self.run_sql("from", question))
        return answer

    def test_aggregates_over_built_in_functions(self) -> None:
        self.assertEqual(self.restored("""
            create aggregate mysum(int) (sfunc = int4pl, stype = int, parallel = safe);
            create aggregate negated(numeric) (sfunc = numeric_sub, stype = numeric, initcond = '0', finalfunc = abs);
            create aggregate inexact(int) (sfunc = int4pl, stype = int, finalfunc = float8);""", """
            select mysum(i), negated(i), inexact(i) / 4 from generate_series(1, 4) i;
            select aggtransfn, proparallel from pg_aggregate join pg_proc p on p.oid = aggfnoid where proname = 'mysum'"""),
            "10|10|2.5\nint4pl|s\n")

    def test_storage_options(self) -> None:
        self.assertEqual(self.restored("""
            create table a (region text, "Id" int, primary key (region, "Id")) using lsm
                with (keep_changes = '1 hour', shard_by = 'region, "Id"', place = 'by region');
            insert into a values ('eu', 1);
            create table b (id int primary key, v int) with (place = 'everywhere');
            create unique index c on b using lsm (v);
            alter table b add constraint c unique using index c;
            create materialized view d using lsm with (shard_by = 'id') as select id from b;
            create view e with (security_barrier) as table b;""", """
            select relname, amname, reloptions from pg_class left join pg_am m on m.oid = relam where length(relname) = 1 order by 1;
            select contype from pg_constraint where conname = 'c'""").splitlines(), [
                'a|lsm|{"shard_by=region, \\"Id\\"","place=by region",keep_changes=3600s}', "b|heap|{place=everywhere}", "c|lsm|",
                "d|lsm|{shard_by=id}", "e||{security_barrier=true}", "u"])
        self.assertEqual(self.run_sql("to", "select changes from phantom.feeds"), "0\n")

    def test_disabled_foreign_keys_are_named(self) -> None:
        self.run_sql("from", """
            create table parent (id int primary key); create table child (id int references parent);
            create table other (id int references parent);
            alter table child disable trigger all; alter table parent disable trigger all;""")
        self.assertIn("foreign keys are disabled on tables (the keys load as enforced) (2): public.child, public.parent\n",
                      self.shell("from", "--dump").stderr)
        self.run_sql("from", "alter table child enable trigger all; alter table parent enable trigger all")
        self.assertEqual(self.shell("from", "--dump").stderr, "")

    def test_insertion_order(self) -> None:
        self.assertEqual(self.restored("""
            set phantomdb.row_order = insertion; create table a (id int primary key);
            reset phantomdb.row_order; create table b (id int primary key);
            insert into a values (2), (1); insert into b values (2), (1);""", "table a; table b"), "2\n1\n1\n2\n")

    def test_restarted_sequences_and_rows_without_columns(self) -> None:
        self.assertEqual(self.restored("""
            create sequence s; select setval('s', 50, false);
            create table i (id int generated always as identity); alter table i alter id restart with 70;
            create table z (); insert into z default values; insert into z default values;
            create table g (a int generated always as (1) stored); insert into g default values;""",
            "select nextval('s'); insert into i default values returning id; select count(*) from z; table g"), "50\n70\n2\n1\n")

    def test_comments(self) -> None:
        self.assertEqual(self.restored("""
            create table t (a int); create extension citext;
            create function f() returns trigger language plpgsql as 'begin return new; end';
            create trigger r before insert on t for each row execute function f();
            create aggregate total(int) (sfunc = int4pl, stype = int);
            comment on function f is '1'; comment on trigger r on t is '2'; comment on schema public is '3';
            comment on extension citext is '4'; comment on aggregate total(int) is '5';""",
            "select string_agg(description, '' order by description) from pg_description where length(description) = 1"), "12345\n")

    def test_privileges_of_materialized_views_and_aggregates(self) -> None:
        self.assertEqual(self.restored("""
            create materialized view m as select 1 as a; grant select on m to ada;
            create aggregate total(int) (sfunc = int4pl, stype = int); alter aggregate total(int) owner to ada;""",
            "select has_table_privilege('ada', 'm', 'select'), proowner::regrole from pg_proc where proname = 'total'",
            "--privileges", roles="create role ada;"), "t|ada\n")

    def test_operators_in_other_schemas(self) -> None:
        self.assertEqual(self.restored("""
            create schema x; create extension citext schema x; set search_path = public, x;
            create table t (c citext); insert into t values ('a');
            create view v as select c in ('A', 'B') as a, c between 'A' and 'B' as b from t;
            create function f(c citext) returns boolean return c = 'A';""", "select *, f('a') from v"), "t|t|t\n")

    def test_standard_bodies_that_use_later_objects(self) -> None:
        self.assertEqual(self.restored("""
            create table t (a int); insert into t values (4), (5); create view v as table t;
            create domain positive as int check (value > 0); create aggregate total(int) (sfunc = int4pl, stype = int);
            create function counted() returns bigint return (select count(*) from v);
            create function summed() returns int return (select total(i) from generate_series(1, 3) i);
            create function doubled(i int) returns int immutable return i::positive * 2;
            create function outermost() returns bigint return counted() + 1;
            create procedure add(i int) begin atomic insert into t values (i); end;
            create view w as select counted(), summed(), outermost();
            create table d (a int check (doubled(a) < 9), b bigint default counted(), c int generated always as (doubled(a)) stored);
            insert into d (a) values (1); create materialized view m as table w;""",
            "call add(6); insert into d (a) values (2); table d; table w; table m"), "1|2|2\n2|3|4\n3|6|4\n2|6|3\n")

    def test_standard_bodies_keep_the_schemas_of_their_names(self) -> None:
        self.assertEqual(self.restored("""
            create schema s; create table s.t as select 1 as a; create table public.t as select 2 as a;
            create function public.g() returns int return 2; create function s.g() returns int return 1;
            set search_path = s;
            create function public.reads() returns int return (select a from t);
            create function public.calls() returns int return g();""", "select reads(), calls()"), "1|1\n")

    def test_backslashes_whatever_the_target_is_set_to(self) -> None:
        self.run_sql("to", "alter database postgres set standard_conforming_strings = off")
        self.assertEqual(self.restored("create view v as select 'a\\tb' as t", "table v"), "a\\tb\n")

    def test_each_kind_that_is_left_out_is_named(self) -> None:
        self.run_sql("from", "create table t (id int primary key)")
        self.assertEqual(self.shell("from", "--dump").stderr, "")
        self.run_sql("from", """
            create role ada; create database other; alter role ada set work_mem = '8MB'; grant select on t to ada;
            grant create on database postgres to ada; alter default privileges grant select on tables to ada;
            comment on database postgres is 'mine'; create publication news for table t; insert into t values (1);
            create table parent (a int); create table child () inherits (parent);""")
        told = self.shell("from", "--dump").stderr.replace("phantomsql: not in the dump: ", "").splitlines()
        self.assertEqual(told, [
            "past changes in the feeds of tables (1): public.t",
            "roles (1): ada",
            "other databases (1): other",
            "settings of roles and of the database (1): work_mem",
            "privileges on the database (1): postgres",
            "default privileges of roles (1): postgres",
            "comment on the database (1): postgres",
            "publications (1): news",
            "which columns and checks are only inherited (they load as the table's own too) (1): public.child",
            "owners and privileges, which --privileges adds (3): public.child, public.parent, public.t"])
        self.assertNotIn("--privileges", self.shell("from", "--dump", "--privileges").stderr)


if __name__ == "__main__":
    unittest.main()
