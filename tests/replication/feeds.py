"""What docs/guides/change-feeds.md promises of phantom.changes."""

import concurrent.futures
import contextlib
import itertools
import json
import random
import subprocess
import time

from ledger import Ledger
from stage import PHANTOMD, Client, Stage, crash, kill, main, psql

TABLES = """create table orders (id int primary key, item text) with (keep_changes = '1 day');
            create table lines (order_id int references orders on delete cascade, n numeric) with (keep_changes = '1 day');"""
ALL = "select relation, operation, old_row, new_row from phantom.changes('orders, lines')"


class Feeds(Stage):
    def test_it_has_what_was_committed_in_order(self):
        server = self.start("one", "--set", "max_prepared_transactions=1")
        self.sql(server, f"""{TABLES}
            begin; insert into orders values (9, 'late'); prepare transaction 'p';
            begin; insert into orders values (1, 'tea'); insert into lines values (1, 1.50);
                savepoint s; insert into orders values (2, 'undone'); rollback to s;
                insert into orders values (1, 'cake') on conflict (id) do update set item = excluded.item; commit;
            begin; delete from orders where id = 1; rollback;
            delete from orders where id = 1;
            copy orders from stdin;\n3\t\\N\n\\.
            update orders set id = 4; commit prepared 'p'; truncate lines""")
        wanted = ['orders|insert||{"id": 1, "item": "tea"}', 'lines|insert||{"n": 1.50, "order_id": 1}',
                  'orders|update|{"id": 1, "item": "tea"}|{"id": 1, "item": "cake"}',
                  'orders|delete|{"id": 1, "item": "cake"}|', 'lines|delete|{"n": 1.50, "order_id": 1}|',
                  'orders|insert||{"id": 3, "item": null}', 'orders|update|{"id": 3, "item": null}|{"id": 4, "item": null}',
                  'orders|insert||{"id": 9, "item": "late"}', "lines|truncate||"]
        self.assertEqual(self.sql(server, ALL), wanted)
        self.assertEqual(self.sql(server, "select count(*) from phantom.changes('orders, lines') group by committed_at order by committed_at"),
                         ["3", "2", "1", "1", "1", "1"])
        positions = self.sql(server, "select position from phantom.changes('orders, lines')")
        self.assertEqual(positions, sorted(set(positions)))
        self.assertEqual(self.sql(server, ALL.replace("lines'", f"lines', since => '{positions[0]}', max_rows => 2")), wanted[1:3])
        self.assertEqual(self.sql(server, f"begin; delete from orders; {ALL}"), wanted)
        self.sql(server, f"select phantomdb_backup('{self.folder}/backup')")
        crash(server)
        self.assertEqual(self.sql(server, f"{ALL}; select * from phantomdb_check()"), wanted)
        (self.folder / "copy").mkdir()
        subprocess.run([PHANTOMD, "--data", self.folder / "copy/data", "--restore", self.folder / "backup"], check=True, capture_output=True)
        self.assertEqual(self.sql(self.start("copy"), "select position from phantom.changes('orders, lines')"), positions)

    def test_definitions_and_rights(self):
        server = self.start("one")
        self.sql(server, f"{TABLES} insert into orders values (1, 'tea'); create table plain (a int); create role clerk login")
        self.refused(server, "select * from phantom.changes('plain')", "55000")
        self.refused(server, "select phantom.await_changes('plain', null, '0')", "55000")
        self.refused(server, "select * from phantom.changes('orders,')", "42602")
        self.refused(server, "select * from phantom.changes('orders', 'x')", "22023")
        self.refused(server, "create temp table t (a int) with (keep_changes = '1 h')", "0A000")
        self.refused(server, "alter table plain set (keep_changes = '-1 h')", "22023")
        self.refused(server, ALL, "42501", user="clerk")
        self.refused(server, "alter table orders reset (keep_changes)", "42501", user="clerk")
        self.assertEqual(self.sql(server, "select reloptions from pg_class where relname = 'orders'; select relation, keep_changes, changes "
                                          "from phantom.feeds order by 1"), ["{keep_changes=86400s}", "orders|1 day|1", "lines|1 day|0"])

        [before] = self.sql(server, "select phantom.change_position()")
        self.sql(server, "insert into orders values (2, 'x'); alter table orders add paid bool default false, drop item")
        self.assertEqual(self.sql(server, f"select new_row from phantom.changes('orders', '{before}')"), ['{"id": 2, "paid": false}'])
        self.refused(server, f"begin; alter table orders alter paid type text; select * from phantom.changes('orders', '{before}')", "72000")
        self.sql(server, "alter table orders alter paid type text; create database twin template postgres")
        self.refused(server, f"select * from phantom.changes('orders', '{before}')", "72000")
        self.assertEqual(self.sql(server, ALL), [])
        self.assertEqual(self.sql(server, f"delete from orders where id = 2; {ALL}", database="twin"), ['orders|delete|{"id": 2, "paid": "false"}|'])
        self.sql(server, "alter table orders reset (keep_changes)")
        self.refused(server, ALL, "55000")

    def test_old_changes_go_and_only_who_lacks_them_is_told(self):
        server = self.start("one")
        [start, seen] = self.sql(server, """create table t (a int) with (keep_changes = '1 s'); create table u (a int) with (keep_changes = '1 h');
            select phantom.change_position(); insert into t values (1), (2); select max(position) from phantom.changes('t');
            insert into u values (1); do $$ begin perform pg_sleep(1.2); end $$; insert into t values (3)""")
        self.assertEqual(self.sql(server, f"select new_row from phantom.changes('t'); select new_row from phantom.changes('t', '{seen}')"),
                         ['{"a": 3}'] * 2)
        self.refused(server, f"select * from phantom.changes('t', '{start}')", "72000")
        self.sql(server, "create table later (a int) with (keep_changes = '1 h'); insert into u values (2)")
        self.assertEqual(self.sql(server, "select new_row from phantom.changes('u, later')"), ['{"a": 2}'])

    def test_a_wait_ends_with_a_commit_a_timeout_or_a_cancel(self):
        server = self.start("one")
        [now] = self.sql(server, f"{TABLES} select phantom.change_position()")
        self.assertEqual(self.sql(server, f"insert into lines values (null, 1); select phantom.await_changes('orders', '{now}', '50 ms')"), ["f"])
        self.refused(server, f"set statement_timeout = 50; select phantom.await_changes('orders', '{now}', '1 h')", "57014")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.sql, server, f"select phantom.await_changes('orders', '{now}', '1 h')")
            self.eventually(server, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'", ["1"])
            self.sql(server, "insert into orders values (1)")
            self.assertEqual(waiting.result(), ["t"])

    def test_a_copy_that_follows_on_any_node_stays_exact_while_leaders_die(self):
        nodes = self.cluster()
        self.sql(self.leader_of(nodes), "create table t (id int primary key, v bigint) with (keep_changes = '1 h');"
                                        "insert into t select i, 100 from generate_series(1, 8) i")
        position, rows = self.sql(nodes[0], "begin isolation level repeatable read; select phantom.change_position(); "
                                            "select jsonb_object_agg(id, v) from t")
        copy, count, is_over = {int(key): v for key, v in json.loads(rows).items()}, 0, False
        ledger, amounts, credited = Ledger(), itertools.count(1), []

        def transfer():
            """Each transfer has its own amount, which identifies it in the feed."""
            while not is_over:
                with contextlib.suppress(OSError), Client(random.choice(nodes)) as client:
                    for amount in itertools.islice(amounts, 20):
                        a, b = sorted(random.sample(range(1, 9), 2))
                        if ledger.transact(client, amount, f"update t set v = v - {amount} where id = {a}; update t set v = v + {amount} where id = {b}"):
                            break

        def follow(node):
            nonlocal position, count
            text = f"select position, old_row, new_row from phantom.changes('t', '{position}', 37)"
            lines = psql(node, text).stdout.splitlines()
            for position, before, after in (line.split("|") for line in lines):  # noqa: B007, B020
                before, after = json.loads(before), json.loads(after)
                self.assertEqual(copy[before["id"]], before["v"])  # nothing is missing, nothing comes twice
                copy[after["id"]] = after["v"]
                if after["v"] > before["v"]:
                    credited.append(str(after["v"] - before["v"]))
            count += len(lines)
            return lines

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writers = [pool.submit(transfer) for _ in range(3)]
            try:
                for _ in range(2):
                    goal, deadline = count + 150, time.monotonic() + 100
                    while count < goal:
                        self.assertLess(time.monotonic(), deadline)
                        follow(random.choice(nodes))
                    leader = self.leader_of(nodes)
                    kill(leader)
                    self.leader_of([node for node in nodes if node is not leader])
                    leader.launch()
                    leader.wait_until_ready()
            finally:
                is_over = True
            for writer in writers:
                writer.result()
        last = self.leader_of(nodes)
        while follow(last):
            pass
        self.assertEqual([f"{key}|{v}" for key, v in sorted(copy.items())], self.sql(last, "select * from t order by id"))
        ledger.check(lambda: credited)


if __name__ == "__main__":
    main()
