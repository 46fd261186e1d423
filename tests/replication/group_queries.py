"""Queries over tables that are hashed over Raft groups answer as a single server does, and the groups are monitored."""

import io
import re
import signal
import socket
from functools import partial

import pipelines
import spread
from spread import AGAIN, GROUPS, JOINED, ROWS_THERE
from stage import PHANTOMD, Client, Stage, kill, main, servers

CALLS = "select value from phantom.metrics where name = 'phantomdb_cluster_group_calls_total'"
GROUPED = "select area, sum(total) from orders group by 1"
EQUALS = """
create table equals (id int primary key, loose numeric, fixed numeric(9, 2), zero float8, body text);
insert into equals select i, round(1, i % 11), i % 13, case when i % 17 < 9 then '0' else '-0' end::float8,
    case when i % 20 = 0 then (select string_agg(md5(i || '.' || n), '') from generate_series(1, 900) n) end
    from generate_series(1, 200) i;
"""
# Which of several equal values `min` and `max` return depends on the order of the rows, so these are not split.
UNSPLIT = ("max(total)", "max(tags)")
INTERLEAVED = [
    ("select min(loose), max(loose), min(zero), max(zero) from equals", [ROWS_THERE]),
    ("select min(fixed), max(fixed), min(md5(body)) from equals", [GROUPS]),
    ("select loose, zero, count(*) from equals where id > 20 group by 1, 2", [GROUPS]),
    ("select distinct loose, zero from equals where id > 30", [AGAIN]),
    ("select id, length(body), md5(body) from equals where id % 10 = 0", [ROWS_THERE]),
    ("select buyer, count(*), min(note), max(placed), min(mood), avg(total) from orders group by 1", [GROUPS]),
    ("select area from (select * from orders order by id desc) o group by 1", None),
    ("select distinct on (area) area, id from orders", None),
    ("select id from orders where id = 2 or id % 2999 = 0 limit 1", [ROWS_THERE]),
    ("select number, amount from lines where order_id = 2000", [ROWS_THERE]),
    ("select sum(amount) from lines where order_id = 2003", [GROUPS]),
    (f"set enable_hashjoin = off; select o.id, l.number, o.note from {JOINED} where o.note < '1'; reset all", None),
]
# Each group has rows that fail, and the message names the first of all.
FAILING = [
    "select note::int from orders where id > 2100",
    "select sum(note::int) from orders where id > 7",
    "select note::int from orders where id < 2900 order by id desc",
    "select repeat(note, 90), case when id > 2800 then note::int end from orders",
]


class GroupQueries(Stage):
    def start_groups(self, copies):
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", *servers.STEADY)
        self.sql(self.leader_of(self.nodes), f"select phantom.set_goal('groups', '3'), phantom.set_goal('copies', '{copies}')")
        ready = f"state = 'ready' and cardinality(nodes) = {copies} and leader = preferred_leader"
        for node in self.nodes:
            self.eventually(node, f"select count(distinct leader) from phantom.groups where {ready}", ["3"])
        self.sql(self.nodes[0], spread.TABLES + spread.CONTENTS + EQUALS)
        self.clients = [self.client(node) for node in self.nodes]

    def client(self, node):
        client = self.enterContext(Client(node))
        client.process.stdout = io.BufferedReader(client.process.stdout)  # Some answers have megabytes.
        return client

    def shards_line(self, client, query):
        """Returns the pieces here and there, the answers and their rows, for the first fragment."""
        [line, *_] = (line for line in client(f"explain analyze {query}") if "Shards:" in line)
        return [int(number) for number in re.findall(r"\d+", line)]

    def count_calls(self, run, wanted):
        """Returns the calls of the first node, without those that reading the metrics makes to measure the tables."""
        [first], [before] = self.clients[0](CALLS), self.clients[0](CALLS)
        self.assertEqual(run(), wanted)
        return int(self.clients[0](CALLS)[0]) - int(before) - (int(before) - int(first))

    def test_groups_with_one_replica(self):
        self.start_groups(1)
        self.single = self.client(self.start("single"))
        self.single(spread.TABLES + spread.CONTENTS + EQUALS)
        self.check_results()
        self.check_what_travels()
        self.check_lookups()
        self.check_pipelines()
        self.check_a_large_update_that_has_waited()
        self.check_a_move()
        self.check_a_key_that_is_reused_in_another_group()
        self.check_a_silent_group()

    def check_results(self):
        for query, forms in spread.QUERIES + INTERLEAVED:
            with self.subTest(query):
                wanted = self.single(query)
                self.assertNotRegex("".join(wanted[:1]), "^(42|0A)...$")
                for client in self.clients:
                    self.assertEqual(client(query), wanted)
                self.assertEqual(self.clients[0](f"set phantomdb.spread_queries = off; {query}; reset all"), wanted)
                if forms is not None:
                    plan = "\n".join(self.clients[0](f"explain {query}"))
                    is_unsplit = any(call in query for call in UNSPLIT)
                    self.assertEqual(re.findall("At Holders: (.*)", plan), [ROWS_THERE] if is_unsplit else forms, plan)
        for script in spread.SCRIPTS:
            with self.subTest(script):
                self.assertEqual(self.clients[1](f"{script}; discard all"), self.single(f"{script}; discard all"))
        for query in FAILING:
            with self.subTest(query):
                script = f"{query};\n\\echo :LAST_ERROR_MESSAGE\nselect"
                wanted = self.single(script)
                self.assertEqual(wanted[0], "22P02")
                self.assertEqual(self.clients[2](script), wanted)

    def check_what_travels(self):
        for client in self.clients:
            self.assertEqual(self.shards_line(client, GROUPED), [1, 2, 2, 14])
            self.assertEqual(self.shards_line(client, f"select count(*) from {JOINED}"), [1, 2, 2, 2])
            self.assertGreater(self.shards_line(client, "select repeat(note, 90) from orders")[2], 2)
            self.assertLess(self.shards_line(client, "select id from orders limit 3")[3], 400)
            self.assertEqual(sum(self.shards_line(client, "select count(*) from lines where order_id = 2003")[:2]), 1)
        client = self.clients[0]
        wanted = client(GROUPED)
        self.assertEqual(self.count_calls(partial(client, GROUPED), wanted), 2)
        client("begin; update orders set area = 0 where id = 1")
        self.assertEqual(self.shards_line(client, GROUPED), [1, 0, 0, 0])
        client("rollback")

        # The replicas have applied more than the snapshot, in their own groups and in the root.
        joined = "select a.name, sum(total) from orders join areas a on a.id = area group by 1 order by 1"
        before = client(f"begin isolation level repeatable read; {joined}")
        changes = "update orders set total = total + 1 where id % 5 = 0; update areas set name = name || '!'"
        self.assertEqual(self.clients[1](changes) + self.single(changes), [])
        self.assertEqual(client(joined), before)
        self.assertEqual(self.shards_line(client, joined)[:3], [1, 2, 2])
        self.assertEqual(client(f"commit; {joined}"), self.single(joined))

    def check_lookups(self):
        for client in self.single, self.clients[0]:
            self.assertEqual(client("create unique index on orders (token); create index on orders using hash (note)"), [])
        listed = f"select id, note from orders where id in {tuple(range(1, 3000, 7))} order by 1"
        for query in *spread.LOOKUPS, f"begin; update orders set area = 0 where id = 1; {listed}; rollback":
            with self.subTest(query):
                wanted = self.single(query)
                self.assertGreater(len(wanted), 150, wanted)
                self.assertNotIn("Seq Scan", "".join(self.clients[0](f"explain {query if query in spread.LOOKUPS else listed}")))
                self.assertIn(self.count_calls(partial(self.clients[0], query), wanted), range(1, 60))
        validation = "begin; alter table lines add foreign key (order_id) references orders; rollback"
        self.assertIn(self.count_calls(partial(self.clients[0], validation), []), range(1, 200))
        everything = "; ".join(spread.LOOKUPS)
        changes = "delete from lines where order_id % 18 = 0; update orders set buyer = buyer + 1, note = '' where id % 9 = 0"
        script = f"begin; {changes}; {everything}; rollback"
        self.assertEqual(self.clients[1](script), self.single(script))

    def check_pipelines(self):
        self.sql(self.nodes[0], pipelines.TABLE)
        batch = pipelines.Pipeline(self.enterContext(socket.create_connection(("127.0.0.1", self.nodes[0].port), timeout=100)))
        self.enterContext(batch.replies)
        batch.exchange(pipelines.message(b"Q", b"begin isolation level repeatable read\0"))
        self.assertEqual(batch(("find", "name 1")), [1])
        lookups = partial(batch, *(("find", f"name {i}") for i in range(100, 300)))
        self.assertLess(self.count_calls(lookups, list(range(100, 300))), 20)
        batch.exchange(pipelines.message(b"Q", b"commit\0"))

    def check_a_large_update_that_has_waited(self):
        """It follows the changed rows in batches, and still tells updates, deletes, new keys and new rows apart."""
        waiter, other, _ = self.clients
        other("create table waited (id int primary key, n int); insert into waited select generate_series(1, 3000), 0")
        self.eventually(self.nodes[0], "select count(distinct phantom.shard_of('waited', id)) from waited", ["3"])
        other("begin; update waited set n = 10; update waited set id = -id, n = 20 where id % 300 = 1")
        other("delete from waited where id % 3 = 0; insert into waited select generate_series(6, 3000, 6), 30")

        def update():
            waiter.send("update waited set n = n + 1")
            self.eventually(self.nodes[0], "select count(*) from pg_locks where not granted", ["1"])
            other("commit")
            return waiter.receive()

        self.assertLess(self.count_calls(update, []), 200)
        self.assertEqual(other("select n, count(*) from waited group by 1 order by 1"), ["11|1990", "21|10", "30|500"])

    def check_a_move(self):
        queries = f"{GROUPED}; select id from orders where id % 9 = 0 order by id desc; select count(*), sum(amount) from {JOINED}"
        wanted = self.single(queries)
        writer, reader, _ = self.clients
        self.assertEqual(reader(f"select from phantom.split('orders', 1501); {queries}")[-len(wanted) :], wanted)
        self.assertEqual(self.shards_line(reader, GROUPED)[:2], [2, 4])
        [row] = reader("select shard, nodes[1] from phantom.shards where shard = phantom.shard_of('orders', 2000)")
        shard, source = map(int, row.split("|"))
        target = source % 3 + 1
        commits = f"select commits from phantom.groups where raft_group > 0 and leader = {target}"
        [before] = reader(commits)

        # The lock holds up the hand-over, so the target keeps rows that it does not own. Its first commit claims it.
        writer("begin; select from orders where id = 2000 for update")
        self.sql(self.nodes[2], f"select phantom.move_shard({shard}, {source}, {target})")
        self.eventually(self.nodes[1], f"select ({commits}) > {before} + 2", ["t"])
        self.assertEqual(reader(f"begin isolation level repeatable read; {queries}"), wanted)
        writer("rollback")
        self.eventually(self.nodes[2], f"select nodes[1], state from phantom.shards where shard = {shard}", [f"{target}|settled"])
        self.assertEqual(reader(f"{queries}; commit; {queries}"), wanted * 2)

    def check_a_key_that_is_reused_in_another_group(self):
        """The shard leaves and returns, so the history of its group lacks the commits in between."""
        waiter, other, holder = self.clients
        other("create table reused (id int primary key, name text); insert into reused values (1, 'old')")
        its_shard = "from phantom.shards where shard = phantom.shard_of('reused', 1)"
        home = int(other(f"select nodes[1] {its_shard}")[0])

        def move_to(node):
            other(f"select phantom.move_shard(shard, nodes[1], {node}) {its_shard}")
            self.eventually(self.nodes[1], f"select nodes[1], state {its_shard}", [f"{node}|settled"])

        self.assertEqual(holder("begin; declare c cursor for select name from reused; fetch c"), ["old"])
        other("select pg_advisory_lock(1)")
        waiter.send("select id from reused where (select true from pg_advisory_xact_lock_shared(1)) and name = 'old' for update")
        self.eventually(self.leader_of(self.nodes), "select count(*) from pg_locks where not granted", ["1"])
        move_to(home % 3 + 1)
        self.assertEqual(other("update reused set id = 2; insert into reused values (1, 'new')"), [])
        move_to(home)
        other("select pg_advisory_unlock(1)")
        self.assertEqual([waiter.receive(), holder("delete from reused where current of c; rollback")], [["2"], ["40001"]])

    def check_a_silent_group(self):
        asker = self.leader_of(self.nodes)
        client = self.clients[self.nodes.index(asker)]
        silent = next(node for node in self.nodes if node is not asker)
        self.assertEqual(client("select name from phantom.alerts"), [])
        own = "select count(*), sum(value) from phantom.metrics where name = 'phantomdb_group_leader'"
        self.assertEqual(client(own), ["1|1"])
        self.assertEqual(client("select value > 0 from phantom.metrics where name ~ 'group_(applied|log_bytes|commits)'"), ["t"] * 3)
        self.assertEqual(client("begin; update equals set fixed = 0"), [])
        silent.pause()
        client.send("commit")
        alerts = "select name from phantom.alerts where name ~ 'Group|Commit'"
        self.eventually(asker, alerts, ["PhantomDBGroupWithoutLeader", "PhantomDBCommitUndecided"])
        self.assertEqual(self.sql(asker, "select value from phantom.metrics where name ~ 'undecided_commits|without_leader'"), ["1", "1"])
        silent.process.send_signal(signal.SIGCONT)
        self.eventually(asker, alerts, [])

    def test_a_query_outlives_a_replica(self):
        self.start_groups(3)
        asker = self.leader_of(self.nodes)
        client = self.clients[self.nodes.index(asker)]
        victim = next(node for node in self.nodes if node is not asker)
        wanted = client(f"set phantomdb.spread_queries = off; {GROUPED}; reset all")
        self.assertEqual(self.shards_line(client, GROUPED)[:2], [1, 2])
        victim.pause()
        client.send(GROUPED)
        kill(victim)
        self.assertEqual(client.receive(), wanted)
        self.assertEqual(sum(self.shards_line(client, GROUPED)[:2]), 3)
        self.eventually(asker, "select summary from phantom.alerts where name ~ 'Group'", ["Raft group 1 and 2 more lack replicas."])


if __name__ == "__main__":
    main()
