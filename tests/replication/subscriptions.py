"""What docs/operations/replication.md promises."""

import concurrent.futures
import random
import subprocess

from stage import Stage, crash, kill, main, psql

TABLE = "create table t (id int primary key, v text);"
ROWS = "select * from t order by id"
STATE = "select state from phantom.subscriptions"


def connection(*publishers, user="postgres", database="postgres"):
    return f"postgresql://{user}@{','.join(f'127.0.0.1:{one.port}' for one in publishers)}/{database}"


class Subscriptions(Stage):
    def subscribe(self, subscriber, *publishers, name="s", options=""):
        self.sql(subscriber, f"create subscription {name} connection '{connection(*publishers)}' publication p {options}")

    def settle(self, *pairs):
        """Each subscriber has all that its publisher has written so far."""
        for publisher, subscriber in pairs:
            mark = random.getrandbits(60)
            self.sql(publisher, f"insert into marks values ({mark})")
            self.eventually(subscriber, f"select count(*) from marks where id = {mark}", ["1"])

    def publishers(self, count, tables=TABLE):
        all_of_them = [self.start(f"server{number}") for number in range(count)]
        for server in all_of_them:
            self.sql(server, f"{tables} create table marks (id int8 primary key); create publication p for all tables")
        return all_of_them

    def apart(self, a, b):
        for server in a, b:
            self.sql(server, "alter subscription s disable")

    def together(self, a, b):
        for server in a, b:
            self.sql(server, "alter subscription s enable")
        self.settle((a, b), (b, a), (a, b))

    def test_one_way_copies_and_follows_all_kinds_of_values_and_tables(self):
        a, b = self.start("a"), self.start("b")
        tables = """create type mood as enum ('calm', 'it''s'); create table marks (id int8 primary key);
            create table parent (id int generated always as identity primary key, m mood, at timestamptz, f float8, n numeric, bytes bytea,
                                 doc jsonb, list text[], twice int generated always as (id * 2) stored);
            create table child (name text collate "en-x-icu" primary key, parent int references parent on delete cascade, u int unique);"""
        self.sql(a, f"""{tables} alter database postgres set datestyle = 'sql, dmy'; alter database postgres set extra_float_digits = -3;
            insert into parent (m, at, f, n, bytes, doc, list) select 'it''s', '2026-03-04 05:06:07.891+02', 1 / 3::float8, 1e40 + i,
                '\\x00ff', '{{"a": [1, null]}}', array[repeat('é', 200), null] from generate_series(1, 1500) i;
            insert into child values ('Ä', 1, 1), ('b', 2, 2); create publication p for table marks, parent, child""")
        self.sql(b, f"""{tables} alter table child add note text not null default 'mine';
            create function refuse() returns trigger language plpgsql as $$ begin raise 'fired'; end $$;
            create trigger never before insert on parent for each row execute function refuse()""")
        self.subscribe(b, a)
        self.eventually(b, "select state from phantom.subscriptions", ["streaming"])  # The marks may be copied before the other tables.
        self.sql(b, "update child set note = 'kept' where name = 'b'")
        self.sql(a, "delete from parent where id = 1; update child set name = 'c', u = 1; insert into parent default values;"
                    "insert into child values ('d')")
        self.settle((a, b))
        digest = "set datestyle = iso; set extra_float_digits = 1; select count(*), md5(string_agg(parent::text, '' order by id)) from parent"
        self.assertEqual(self.sql(b, digest), self.sql(a, digest))
        self.assertEqual(self.sql(b, "select * from child order by 1"), ["c|2|1|kept", "d|||mine"])
        self.sql(a, "truncate child; insert into child values ('e')")
        self.eventually(b, "select name from child", ["e"])
        self.assertEqual(self.sql(b, "select state, tables, rejected from phantom.subscriptions; select * from phantomdb_check()"), ["streaming|3|0"])

    def test_a_large_transaction_arrives_whole(self):
        a, b = self.publishers(2)
        self.subscribe(b, a)
        self.settle((a, b))
        self.sql(a, "insert into t select i, repeat('x', 100000) from generate_series(1, 150) i")
        while (count := self.sql(b, "select count(*) from t")) != ["150"]:
            self.assertEqual(count, ["0"])

    def test_problems_are_shown_and_it_goes_on_once_they_are_mended(self):
        a, b = self.start("a"), self.start("b")
        self.sql(a, f"{TABLE} insert into t values (1, 'one'); create role reader login")
        self.sql(b, f"create subscription s connection '{connection(a, user='reader')}' publication p")
        for words, server, mend in [('publication "p" does not exist', a, "create publication p for table t"),
                                    ("permission denied for table t", a, "grant select on t to reader"),
                                    ('"public.t" does not exist', b, "create table t (id int)"),
                                    ("no primary key", b, "alter table t add primary key (id)"),
                                    ('lacks the replicated column "v"', b, "alter table t add v varchar(5) unique")]:
            self.eventually(b, f"select state from phantom.subscriptions where strpos(problem, '{words}') > 0", ["failing"])
            self.sql(server, f"{mend}")
            self.sql(b, "alter subscription s rename to other; alter subscription other connection "
                        f"'{connection(a, user='reader')}?application_name={random.getrandbits(30)}'; alter subscription other rename to s")
        self.eventually(b, f"{STATE}; {ROWS}", ["streaming", "1|one"])

        self.sql(a, "insert into t values (2, 'one'), (3, 'too long'), (4, 'four')")
        self.eventually(b, ROWS, ["1|one", "4|four"])
        crash(b)
        self.assertEqual(self.sql(b, "select subscription, tablename, operation, new_row, sqlstate from phantom.rejected_changes"),
                         ['s|t|insert|{"v": "one", "id": "2"}|23505', 's|t|insert|{"v": "too long", "id": "3"}|22001'])
        self.assertEqual(self.sql(b, "select phantom.forget_rejected_changes('s'); table phantom.rejected_changes"), ["2"])

        # The feed is cut by a rewrite: what was missed, erased rows too, comes by a new copy.
        self.sql(b, "alter subscription s disable")
        self.sql(a, "delete from t where id < 4; update t set v = 'new'; alter table t alter v type varchar(4)")
        self.sql(b, "alter subscription s enable")
        self.eventually(b, ROWS, ["4|new"])
        self.sql(a, "drop publication p; update t set v = 'gap'; create publication p for table t")
        self.eventually(b, ROWS, ["4|gap"])

    def test_erased_keys_outlive_the_types_of_other_columns(self):
        a, b = self.publishers(2, "create table t (v int, id int primary key); insert into t values (7, 1), (8, 2);")
        self.sql(a, "delete from t where id = 1; alter table t alter v type numeric")
        self.subscribe(b, a)
        self.eventually(b, ROWS, ["8|2"])

    def test_without_a_copy_it_begins_now_and_a_later_table_with_its_first_row(self):
        a, b = self.publishers(2)
        self.sql(a, "insert into t values (1, 'early')")
        self.subscribe(b, a, options="with (copy_data = false)")
        self.eventually(b, STATE, ["streaming"])
        self.sql(b, "create table later (id int primary key)")
        self.sql(a, "begin; create table later (id int primary key); insert into later values (5); insert into t values (2, 'in time'); commit")
        self.eventually(b, f"{ROWS}; table later", ["2|in time", "5"])

    def test_statements_and_rights(self):
        [a] = self.publishers(1)
        self.sql(a, "create role clerk login; create database other; grant create on database postgres to clerk; create table bare (a int)")
        self.assertEqual(self.sql(a, "select tablename from pg_publication_tables order by 1"), ["bare", "marks", "t"])
        self.refused(a, "create publication q for table bare", "22023")
        self.refused(a, "create publication q for table t where (id > 0)", "0A000")
        self.refused(a, "alter table t reset (keep_changes)", "55000")
        self.refused(a, "select phantom.send_changes('junk')", "22023")
        self.refused(a, "create subscription s connection '' publication p with (conflict = 'nothing')", "22023")
        for statement in ("create publication q for table t", "create publication q for all tables", "drop publication p",
                          "create subscription s connection '' publication p"):
            self.refused(a, statement, "42501", user="clerk")
        self.sql(a, f"create subscription s connection '{connection(a, user='postgres:secret')}' publication p")
        self.eventually(a, "select problem ~ 'the same database' from phantom.subscriptions", ["t"])
        self.assertEqual(self.sql(a, "select subconninfo from pg_subscription; select problem from phantom.subscriptions", user="clerk"), ["", ""])
        self.assertEqual(self.sql(a, "select count(*) from pg_stat_statements where query ~ 'secre[t]'"), ["0"])

        self.sql(a, "drop subscription s; create publication q for table t with (publish = 'insert'); insert into t values (1, 'a')")
        self.sql(a, f"""{TABLE} alter table t owner to clerk; alter table t add who text default current_user;
                        create subscription s connection '{connection(a)}' publication q""", database="other")
        self.eventually(a, ROWS, ["1|a|clerk"], database="other")
        self.sql(a, "delete from t; insert into t values (2, 'b')")
        self.eventually(a, ROWS, ["1|a|clerk", "2|b|clerk"], database="other")
        self.refused(a, "drop database other", "55006")

        dump = subprocess.run(["pg_dump", connection(a)], capture_output=True, text=True, check=True).stdout
        listed = "select pubname, puballtables, pubdelete from pg_publication order by 1; select relation, keep_changes from phantom.feeds order by relation::text"
        self.sql(a, "create database restored")
        self.sql(a, dump, database="restored")
        self.assertEqual(self.sql(a, listed, database="restored"), self.sql(a, listed))

    def test_an_owner_leaves_nothing_behind_for_the_next_one(self):
        a, b = self.publishers(2)
        self.sql(b, """create role clerk; grant create on schema public to clerk; alter table t owner to clerk;
            alter table marks add path text default current_setting('search_path'); set role clerk; create table side (who text);
            create function sign() returns trigger language plpgsql as $$ begin
                perform set_config('search_path', 'public, pg_catalog', false); update public.side set who = current_user; return null; end $$;
            create constraint trigger late after insert on side initially deferred for each row execute function sign();
            alter table side enable always trigger late;
            create function note() returns int language sql as $$ insert into public.side values (null) returning 1 $$;
            alter table t add noted int; alter table t alter noted set default public.note(); alter table t add check (v <> 'bad')""")
        self.subscribe(b, a)
        self.settle((a, b))
        self.sql(a, "insert into t values (1, 'good'), (2, 'bad')")
        self.settle((a, b), (a, b))
        self.assertEqual(self.sql(b, "table side; select distinct path from marks"), ["clerk", "pg_catalog"])

    def test_both_ways_the_newest_wins_and_nothing_comes_back(self):
        a, b = self.publishers(2)
        self.sql(a, "insert into t select i, 'first' from generate_series(1, 5) i")
        self.subscribe(a, b)
        self.subscribe(b, a)
        self.together(a, b)
        self.apart(a, b)
        for server, statement in [(a, "update t set v = 'a' where id in (1, 2, 3)"), (a, "delete from t where id = 4"), (a, "insert into t values (6, 'a')"),
                                  (b, "update t set v = 'b' where id in (1, 2, 4)"), (b, "delete from t where id = 3"), (b, "insert into t values (6, 'b')"),
                                  (a, "update t set v = 'a again' where id = 2")]:
            self.sql(server, statement)
        self.together(a, b)
        wanted = ["1|b", "2|a again", "4|b", "5|first", "6|b"]
        self.assertEqual((self.sql(a, ROWS), self.sql(b, ROWS)), (wanted, wanted))
        self.assertEqual(self.sql(a, "select count(*) from phantom.changes('t') where new_row ->> 'v' in ('first', 'a again')"), ["6"])

        self.apart(a, b)
        self.sql(b, "insert into t values (7, 'before')")
        self.sql(a, "truncate t")
        self.sql(b, "insert into t values (8, 'after')")
        self.together(a, b)
        self.assertEqual((self.sql(a, ROWS), self.sql(b, ROWS)), (["8|after"], ["8|after"]))

    def test_a_merge_function_settles_conflicts_alone(self):
        a, b = self.publishers(2, """create table t (id int primary key, v text[]);
            create function unite(mine t, theirs t) returns t language sql
                as $$ select mine.id, array(select distinct unnest(mine.v || theirs.v) order by 1) $$;""")
        self.subscribe(a, b, options="with (conflict = 'unite')")
        self.subscribe(b, a, options="with (conflict = 'unite')")
        self.together(a, b)
        self.sql(a, "insert into t values (1, '{x}'), (2, '{x}')")
        self.settle((a, b))
        self.apart(a, b)
        self.sql(a, "update t set v = '{a}' where id = 1; insert into t values (3, '{a}')")
        self.sql(b, "update t set v = '{b}'; insert into t values (3, '{it''s}')")
        self.together(a, b)
        wanted = ["1|{a,b}", "2|{b}", "3|{a,it's}"]
        self.assertEqual((self.sql(a, ROWS), self.sql(b, ROWS)), (wanted, wanted))

        self.apart(a, b)
        for server, value in (a, "{older}"), (b, "{newer}"):
            self.sql(server, f"alter table t add check (cardinality(v) < 2 or id <> 2); update t set v = '{value}' where id = 2")
        self.together(a, b)
        for server in a, b:
            self.assertEqual(self.sql(server, "select v from t where id = 2; select sqlstate from phantom.rejected_changes"), ["{newer}", "23514"])

    def test_a_delete_that_finds_no_row_is_passed_on(self):
        a, b, c = self.publishers(3)
        self.subscribe(b, a)
        self.subscribe(c, b)
        self.sql(a, "insert into t values (1, 'a')")
        self.settle((a, c))
        self.sql(b, "delete from t")
        self.settle((b, c))
        self.sql(c, "insert into t values (1, 'c'), (2, 'c')")
        self.sql(a, "delete from t")
        self.eventually(c, ROWS, ["2|c"])
        self.sql(a, "truncate t")
        self.eventually(c, "select count(*) from t", ["0"])
        self.assertEqual(self.sql(b, "select operation from phantom.changes('t')"), ["insert", "delete"])

    def test_three_that_write_the_same_rows_and_are_killed_end_alike(self):
        """Each follows both others, so every change comes by two ways. The function is no help: it depends on who calls it."""
        ring = self.publishers(3, f"""{TABLE} create table u (id int primary key, v text);
            create function odd(mine u, theirs u) returns u language sql as $$ select mine.id, md5(mine.v || theirs.v) $$;""")
        for number, server in enumerate(ring):
            for step in 1, 2:
                self.subscribe(server, ring[(number + step) % 3], name=f"s{step}", options="with (conflict = 'odd')")

        def write(server, seed):
            chance = random.Random(seed)
            for _ in range(4):
                kinds = ["insert into {0} values ({1}, '{2}') on conflict (id) do update set v = excluded.v;"] * 3
                kinds += ["delete from {0} where id = {1};", "update t set id = {1} where id = {1} + 1 and not exists (select from t where id = {1});"]
                psql(server, "\\set ON_ERROR_STOP 0\n" + "\n".join(
                    chance.choice(kinds).format(chance.choice("tu"), chance.randrange(8), chance.random()) for _ in range(40)))
                if server is not ring[0]:
                    crash_later(server)

        with concurrent.futures.ThreadPoolExecutor() as pool, concurrent.futures.ThreadPoolExecutor(1) as parent:
            def crash_later(server):  # a server ends with the thread that has started it
                parent.submit(crash, server).result()

            list(pool.map(write, ring, range(3)))
            pairs = [(one, other) for one in ring for other in ring if one is not other]
            positions = None
            while positions != (positions := [self.sql(one, "select max(position) from phantom.changes('t, u')") for one in ring]):
                for one in ring:
                    self.eventually(one, STATE, ["streaming"] * 2)
                self.settle(*pairs)
            rows = self.sql(ring[0], f"{ROWS}; select * from u order by id")
            self.assertNotEqual(rows, [])
            for server in ring[1:]:
                self.eventually(server, f"{ROWS}; select * from u order by id", rows)

    def test_clusters_go_on_with_another_leader(self):
        nodes, single = self.cluster(), self.publishers(1)[0]
        leader = self.leader_of(nodes)
        self.sql(leader, f"{TABLE} create table marks (id int8 primary key); create publication p for all tables; insert into t values (1, 'old leader')")
        self.subscribe(leader, single)
        self.subscribe(single, leader, *nodes)
        self.settle((leader, single), (single, leader))
        kill(leader)
        self.sql(single, "insert into t values (2, 'meanwhile')")
        leader = self.leader_of([node for node in nodes if node is not leader])
        self.sql(leader, "insert into t values (3, 'new leader')")
        for server in leader, single:
            self.eventually(server, ROWS, ["1|old leader", "2|meanwhile", "3|new leader"])


if __name__ == "__main__":
    main()
