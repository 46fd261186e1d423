#!/usr/bin/env python3
"""Transactions, snapshots and DDL over several Raft groups, on real servers."""

import contextlib
import itertools
import random
import signal
import subprocess
import threading
import time

import stage
from ledger import Ledger
from stage import Client, psql, servers

ACCOUNTS = 60
TRANSFER = """update accounts set balance = balance - {amount} where id = {low};
    update accounts set balance = balance + {amount} where id = {high};
    insert into done values ({receipt})"""


class Groups(stage.Stage):
    def start_groups(self, *options):
        self.nodes = servers.cluster(stage.PHANTOMD, self.folder, *(options or servers.STEADY))
        self.sql(self.leader_of(self.nodes), "select phantom.set_goal('groups', '3')")
        self.await_groups()
        self.sql(
            self.nodes[0],
            f"""create table accounts (id int primary key, balance int not null, owner text unique);
                insert into accounts select i, 100, 'o' || i from generate_series(1, {ACCOUNTS}) i;
                create table done (receipt int)""",
        )

    def await_groups(self):
        self.eventually(self.nodes[0], "select count(*) from phantom.groups where raft_group > 0 and state = 'ready'", ["3"])

    def keys_of_groups(self):
        """Returns one account of each group."""
        query = "select min(id) from accounts join phantom.shards on shard = phantom.shard_of('accounts', id) group by raft_group order by 1"
        keys = self.sql(self.nodes[0], query)
        self.assertEqual(len(keys), 3)
        return keys

    def pgbench(self, node, script, *options):
        address = f"postgresql://postgres@127.0.0.1:{node.port}/postgres"
        return subprocess.run(["pgbench", "-n", *options, "-f", "-", address], input=script, capture_output=True, text=True, check=False)

    def test_locks_snapshots_and_ddl_span_groups(self):
        self.start_groups()
        a, b, c = self.keys_of_groups()
        with Client(self.nodes[0]) as first, Client(self.nodes[1]) as second, Client(self.nodes[2]) as third:
            with self.subTest("ordered scans merge the groups"):
                self.assertEqual(second("select id from accounts order by id desc limit 3 offset 1"), ["59", "58", "57"])
                self.assertEqual(second("select string_agg(id::text, ',') from accounts where id between 8 and 12"), ["8,9,10,11,12"])

            with self.subTest("a snapshot keeps its time in a group that it reads later"):
                self.assertEqual(first(f"begin isolation level repeatable read; select balance from accounts where id = {a}"), ["100"])
                self.assertEqual(second(f"update accounts set balance = balance + 1 where id in ({a}, {b}, {c})"), [])
                time.sleep(3)  # By now, replicas keep only the states that were reported to them.
                self.assertEqual(first("select sum(balance) from accounts"), [str(100 * ACCOUNTS)])
                self.assertEqual(first(f"update accounts set balance = 0 where id = {c}"), ["40001"])
                first("rollback")

            with self.subTest("write skew between groups is refused"):
                for client in (first, second):
                    client(f"begin isolation level serializable; select sum(balance) from accounts where id in ({a}, {b})")
                self.assertEqual(first(f"update accounts set balance = 100 where id = {a}"), [])
                self.assertEqual(second(f"update accounts set balance = 100 where id = {b}"), [])
                self.assertEqual(first("commit") + second("commit"), ["40001"])

            with self.subTest("a deadlock through three groups has one victim"):
                clients = (first, second, third)
                for client, key in zip(clients, (a, b, c), strict=True):
                    client(f"begin; select from accounts where id = {key} for update")
                for client, key in zip(clients, (b, c, a), strict=True):
                    client.send(f"update accounts set balance = balance where id = {key}; rollback")
                self.assertEqual([line for client in clients for line in client.receive()], ["40P01"])

            with self.subTest("every node sees DDL at once"):
                for number in range(20):
                    read = f"select * from accounts where id = {a}"
                    columns = second(read)[0].count("|")
                    self.assertEqual(first(f"alter table accounts add column c{number} int"), [])
                    self.assertEqual(second(read)[0].count("|"), columns + 1)

            with self.subTest("DDL and its rows roll back in all groups"):
                self.assertEqual(first("begin; truncate accounts; create table t as select generate_series(1, 50) i; rollback"), [])
                self.assertEqual(third("select count(*), to_regclass('t') from accounts"), [f"{ACCOUNTS}|"])

            with self.subTest("a statement sees what the holder of a table lock has written"):
                first("begin; lock table accounts in exclusive mode; insert into accounts values (1000, 0)")
                second.send("update accounts set balance = 7 where id = 1000 returning balance")
                time.sleep(0.3)
                first("commit")
                self.assertEqual(second.receive(), ["7"])

    def test_transfers_stay_whole_while_nodes_are_killed(self):
        self.start_groups("--set", "phantomdb.election_timeout=700")
        sums, ledger, receipts, stop = set(), Ledger(), itertools.count(), threading.Event()

        def transfer(node):
            while not stop.wait(0.05):
                with contextlib.suppress(OSError), Client(node) as client:
                    while not stop.is_set():
                        low, high = sorted(random.choices(range(1, ACCOUNTS + 1), k=2))
                        receipt = next(receipts)
                        ledger.transact(client, receipt, TRANSFER.format(amount=random.choice((-1, 1)), low=low, high=high, receipt=receipt))

        def add_up():
            while not stop.is_set():
                for node in self.nodes:
                    sums.update(psql(node, "select sum(balance) from accounts").stdout.split())

        threads = [threading.Thread(target=transfer, args=(node,)) for node in self.nodes * 2] + [threading.Thread(target=add_up)]
        for thread in threads:
            thread.start()
        try:
            for node in self.nodes:
                time.sleep(1)
                stage.crash(node)
                self.await_groups()
        finally:
            stop.set()
            for thread in threads:
                thread.join()
        self.assertEqual(sums, {str(100 * ACCOUNTS)})
        self.assertGreater(ledger.commits, 20)
        # Nothing stays locked or undecided.
        self.eventually(self.nodes[1], "with t as (update accounts set balance = balance returning *) select sum(balance) from t", sorted(sums))
        ledger.check(lambda: self.sql(self.nodes[2], "table done"))

    def test_writes_by_key_lose_nothing_and_stay_out_of_the_root(self):
        self.start_groups()
        script = "\\set id random(1, 4)\nupdate accounts set balance = balance + 1 where id = :id;\n"
        position = "select position from phantom.cluster where self"
        before = int(self.sql(self.nodes[0], position)[0])
        runs = []
        threads = [
            threading.Thread(target=lambda node=node, mode=mode: runs.append(self.pgbench(node, script, "-M", mode, "-c", "2", "-t", "200")))
            for node, mode in zip(self.nodes, ("simple", "extended", "prepared"), strict=True)
        ]
        start = time.monotonic()
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        seconds = time.monotonic() - start
        self.assertEqual([run.returncode for run in runs], [0, 0, 0], runs)
        # The oracle moves its bound about once a second, and records of earlier commits are deleted.
        self.assertLess(int(self.sql(self.nodes[0], position)[0]) - before, 10 + 2 * seconds)
        self.assertEqual(self.sql(self.nodes[1], "select sum(balance) from accounts"), [str(100 * ACCOUNTS + 1200)])

    def test_a_write_by_unique_key_sees_the_last_write_of_another_node(self):
        self.start_groups()
        self.sql(self.nodes[0], "create table users (id int primary key, email int unique, visits int)")
        with Client(self.nodes[0]) as first, Client(self.nodes[1]) as second, Client(self.nodes[2]) as third:
            for email, (writer, other) in enumerate(list(itertools.permutations((first, second, third), 2)) * 25):
                self.assertEqual(writer(f"insert into users values ({1000 + email}, {email}, 0)"), [])
                self.assertEqual(other(f"update users set visits = visits + 1 where email = {email} returning visits"), ["1"])
                self.assertEqual(writer(f"delete from users where id = {1000 + email} returning visits"), ["1"])
                self.assertEqual(other(f"delete from users where email = {email} returning id"), [])

    def test_simple_statements_do_not_need_the_root(self):
        self.start_groups("--set", "phantomdb.election_timeout=4000", "--set", "phantomdb.cluster_timeout=60000")
        self.sql(
            self.nodes[0],
            """create table items (id int primary key, price int) with (place = 'everywhere'); insert into items values (1, 0);
               create table orders (account int references accounts, n int, primary key (account, n));
               insert into orders select id, 0 from accounts""",
        )
        with Client(self.nodes[0]) as first, Client(self.nodes[1]) as second, Client(self.nodes[2]) as third:
            clients = first, second, third

            def metric(name, label=""):
                return int(first(f"select value from phantom.metrics where name = 'phantomdb_cluster_{name}' and labels::text ~ '{label}'")[0])

            with self.subTest("concurrent snapshots share requests to the oracle"):
                before = metric("oracle_requests_total")
                done = self.pgbench(self.nodes[0], "begin isolation level repeatable read;\nselect 1;\ncommit;", "-c", "24", "-t", "25")
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertLess(metric("oracle_requests_total") - before, 24 * 25)

            with self.subTest("a join by keys, a checked insert and a read of one's own row ask no oracle"):
                before = metric("oracle_requests_total")
                for key in range(1, ACCOUNTS + 1):
                    join = f"select balance, n from accounts, orders where id = {key} and account = id and n = 0"
                    own_row = f"select n from orders where account = {key} and n = 1"
                    self.assertEqual(first(f"{join}; begin; insert into orders values ({key}, 1); {own_row}; commit"), ["100|0", "1"])
                self.assertLess(metric("oracle_requests_total") - before, ACCOUNTS // 2)
                self.assertEqual(first("begin; insert into orders values (0, 1); rollback"), ["23503"])

            with self.subTest("a write by key gets its row with its lock"):
                scrape = -metric("group_calls_total") + metric("group_calls_total")
                before = metric("group_calls_total")
                for key in range(1, ACCOUNTS + 1):
                    change = f"update accounts set balance = balance where id = {key}"
                    self.assertEqual(first(f"begin; {change}; delete from orders where account = {key} and n = 0; commit"), [])
                # Two of three groups are led by other nodes, and there a transaction makes three calls.
                self.assertLess(metric("group_calls_total") - before - scrape, 2.7 * ACCOUNTS)

            with self.subTest("a write that finds no row keeps no lock"):
                for key in range(1001, 1007):
                    first(f"begin; update accounts set balance = 1 where id = {key}; update accounts set balance = 1 where id = 1 and balance < 0")
                    others = f"set lock_timeout = '5s'; insert into accounts values ({key}, 100); update accounts set balance = 100 where id = 1"
                    self.assertEqual(second(others), [])
                    self.assertEqual(first(f"update accounts set balance = 0 where id = {key} returning balance; rollback"), ["0"])

            with self.subTest("an update of a unique key waits without a weaker lock"):
                second("begin; insert into orders values (2, 7)")
                first.send("update accounts set owner = 'new' where id = 2 returning owner")
                time.sleep(0.3)
                self.assertEqual(second("update accounts set balance = 100 where id = 2; commit"), [])
                self.assertEqual(first.receive(), ["new"])

            with self.subTest("a foreign key sees a parent that another node has just added to the root group"):
                first("create table kinds (id int primary key) with (place = 'everywhere'); create table events (kind int references kinds)")
                for kind in range(30):
                    self.assertEqual(clients[kind % 3](f"insert into kinds values ({kind})"), [])
                    self.assertEqual(clients[(kind + 1) % 3](f"begin; insert into events values ({kind}); commit"), [])

            with self.subTest("a join by keys in different groups"):
                for key in range(1, ACCOUNTS):
                    self.assertEqual(second(f"select b.id from accounts a, accounts b where a.id = {key} and b.id = a.id + 1"), [str(key + 1)])

            with self.subTest("every node sees a write to a table that is everywhere at once"):
                writes = "update items set price = {} where id = 1", "begin; update items set price = {}; commit"
                for price in range(1, 61):
                    self.assertEqual(clients[price % 3](writes[price % 2].format(price)), [])
                    for client in clients:
                        client.send("select price from items where id = 1")
                    self.assertEqual([client.receive() for client in clients], [[str(price)]] * 3)

            with self.subTest("such a write reaches every group, also if it is large"):
                for write in (writes[0].format(61), "insert into items select generate_series(2, 300000), 0"):
                    before = metric("commits_total", "two_phase")
                    self.assertEqual(first(write), [])
                    self.assertGreater(metric("commits_total", "two_phase"), before)

            with self.subTest("a node reads it while the root group has no leader"):
                leader = self.leader_of(self.nodes)
                reader = next(client for client, node in zip(clients, self.nodes, strict=True) if node is not leader)
                self.assertEqual(reader("set statement_timeout = '2s'; select count(*) from items"), ["300000"])
                self.eventually(leader, "select count(distinct leader) from phantom.groups where raft_group > 0", ["3"])
                leader.pause()
                try:
                    self.assertEqual(reader("select price from items where id = 1"), ["61"])
                finally:
                    leader.process.send_signal(signal.SIGCONT)

    def test_a_follower_of_one_group_checks_its_unlocked_reads(self):
        nodes = servers.cluster(stage.PHANTOMD, self.folder, *servers.STEADY, "--set", "phantomdb.on_follower=serve")
        leader = self.nodes_by_role(nodes)[0]
        follower = self.nodes_by_role(nodes)[1]
        self.sql(leader, "create table t (id int primary key, n int check (n < 1000)); insert into t values (1, 0)")
        with Client(leader) as ahead, Client(follower) as behind:
            # The follower hears of each commit a moment after the client does, so its first run reads the row before.
            for number in range(1, 100):
                ahead("update t set n = n + 1 where id = 1")
                self.assertEqual(behind("update t set n = n + 1 where id = 1 returning n"), [str(2 * number)])
                ahead(f"insert into t values ({-number}, 0)")
                self.assertEqual(behind(f"insert into t values ({-number}, 0)"), ["23505"])
                ahead(f"delete from t where id = {-number}")
                self.assertEqual(behind(f"insert into t values ({-number}, 1)"), [])

    def nodes_by_role(self, nodes):
        """Returns the leader first."""
        self.eventually(nodes[0], "select count(*) from phantom.cluster where role = 'leader'", ["1"])
        leader = nodes[int(self.sql(nodes[0], "select node from phantom.cluster where role = 'leader'")[0]) - 1]
        return sorted(nodes, key=lambda node: node is not leader)


if __name__ == "__main__":
    stage.main()
