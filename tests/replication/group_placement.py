#!/usr/bin/env python3
"""Which Raft groups exist, where their replicas are, and where new tables go, on real servers."""

import shutil
import subprocess

from stage import PHANTOMD, Client, Stage, kill, main, psql, servers

GROUPS = "from phantom.groups where raft_group > 0"
UNMET = "select goal from phantom.goals where stated and not met"
OPTIONS = "select relname, reloptions from pg_class where reloptions is not null order by 1"
FAMILIES = "select relation, beside, count(distinct raft_group) from phantom.shard_spans group by 1, 2 order by relation::text"
TABLES = """create table warehouses (id int primary key, name text) with (shard_by = 'hash(id)');
    create table stock (warehouse int, item int, amount int, primary key (warehouse, item)) with (beside = 'warehouses');
    create table orders (warehouse int references warehouses, n int, item int, primary key (warehouse, n));
    create index orders_by_item on orders (warehouse, item);
    create index stock_by_item on stock (item);
    insert into warehouses select i, 'w' || i from generate_series(1, 60) i;
    insert into stock select id, item, 1 from warehouses, generate_series(1, 5) item;
    insert into orders select id, 1, 2 from warehouses"""
TOTAL = "select sum(amount) from stock"


class Placement(Stage):
    def launch(self, number: int, place: str = "") -> servers.Phantomd:
        way_in = ["--peers", self.peers] if number <= 3 else ["--join", self.addresses[1], "--cluster-listen", self.addresses[number]]
        options = ["--node-id", str(number), *way_in, "--http", "", "--set", "phantomdb.on_follower=serve",
                   "--set", "phantomdb.election_timeout=1000", "--set", "phantomdb.cluster_timeout=60000"]
        self.nodes[number] = servers.Phantomd(PHANTOMD, self.folder / f"node{number}", *options, *(["--place", place] if place else []))
        return self.nodes[number]

    def found(self, goals: dict[str, str], *places: str) -> servers.Phantomd:
        """Starts nodes 1 to 3, and returns node 1, which is the leader."""
        self.addresses = {number: f"127.0.0.1:{servers.free_port()}" for number in range(1, 5)}
        self.peers = ",".join(f"{number}={self.addresses[number]}" for number in (1, 2, 3))
        self.nodes: dict[int, servers.Phantomd] = {}
        for node in [self.launch(number, place) for number, place in enumerate(places or ("", "", ""), 1)]:
            node.wait_until_ready()
        psql(self.leader(), "select phantom.transfer_leadership(1)")
        self.sql(self.nodes[1], "select " + ", ".join(f"phantom.set_goal('{name}', '{value}')" for name, value in goals.items()))
        return self.nodes[1]

    def leader(self) -> servers.Phantomd:
        [number] = self.sql(self.nodes[1], "select 1 from pg_class limit 0; select node from phantom.cluster where role = 'leader'")
        return self.nodes[int(number)]

    def await_groups(self, replicas: dict[int, int]) -> None:
        """Waits until all groups are ready, and each node has so many replicas."""
        query = f"""select bool_and(state = 'ready' and leader = preferred_leader) {GROUPS};
            select node, count(*) from phantom.groups, unnest(nodes) node where raft_group > 0 group by 1 order by 1"""
        self.eventually(self.nodes[1], query, ["t", *(f"{node}|{count}" for node, count in replicas.items())])

    def test_tables_are_hashed_in_families(self) -> None:
        node = self.found({"groups": "auto"})
        self.sql(node, "create table small (id int primary key)")
        self.assertEqual(self.sql(node, f"select count(*) {GROUPS}"), ["0"])
        self.sql(self.nodes[2], TABLES)
        self.assertEqual(self.sql(node, FAMILIES),
                         ["orders|warehouses|3", "orders_by_item|warehouses|3", "stock|warehouses|3", "stock_by_item||3", "warehouses||3"])
        self.assertEqual(self.sql(node, """select count(distinct phantom.shard_of('warehouses', id)),
            bool_and(phantom.shard_of('warehouses', id) = phantom.shard_of('stock', id, 4)),
            bool_and(phantom.shard_of('warehouses', id) = phantom.shard_of('orders_by_item', id, 2)) from warehouses"""), ["3|t|t"])
        self.eventually(node, f"select count(distinct leader) {GROUPS}; select sum(rows), bool_and(bytes >= 8 * rows) from phantom.shards", ["3", "780|t"])

        with self.subTest("a split commits with its transaction, and cuts every hash range"):
            self.assertEqual(self.sql(node, "begin; select from phantom.split('stock', 7); rollback; select count(*) from phantom.shards")[-1], "6")
            [shard] = self.sql(self.nodes[3], "select phantom.split('stock', 7)")
            self.assertEqual(self.sql(node, f"""select starts_at, pinned from phantom.shards where shard = {shard};
                select phantom.shard_of('warehouses', 7) = {shard}, count(*) from phantom.shards; {TOTAL}"""),
                ["public.warehouses (7)|t", "t|9", "300"])
            self.refused(node, "select phantom.split('stock', 9, 2)", "22023")
            self.refused(node, "select phantom.reset_lost_shard(min(shard)) from phantom.shards", "55000")

        self.sql(node, "select phantom.set_goal('groups', '3')")
        with self.subTest("concurrent DDL gets different shards"), Client(node) as first, Client(self.nodes[2]) as second:
            self.assertEqual(first("begin; create table a (k int); insert into a select generate_series(1, 50)"), [])
            self.assertEqual(second("create table b (k text primary key); create temporary table t (k int)"), [])
            self.assertEqual(first("commit; select count(distinct shard) from phantom.shard_spans where relation in ('a', 'b')"), ["6"])

        with self.subTest("a rewritten table is hashed by its new key"):
            spread = "select count(distinct phantom.shard_of('a', k)), sum(k) from a; select k from a where k = 17"
            self.assertEqual(self.sql(node, f"alter table a add primary key (k); {spread}"), ["3|1275", "17"])
            self.assertEqual(self.sql(node, f"alter table a alter k type bigint; {spread}"), ["3|1275", "17"])
            self.assertEqual(self.sql(node, "select * from phantomdb_check()"), [])

        self.sql(node, "drop table a, b, orders, stock, warehouses, small; select phantom.set_goal('groups', '2')")
        self.eventually(node, f"select count(*) from phantom.shards; select raft_group {GROUPS}; {UNMET}", ["0", "1", "2"])

    def test_leaders_are_evened_out_after_a_long_transaction(self) -> None:
        node = self.found({"groups": "3"})
        self.await_groups({1: 3, 2: 3, 3: 3})
        self.sql(node, TABLES)
        self.nodes[3].stop()
        with Client(node) as client:
            self.eventually(node, f"select bool_and(leader in (1, 2)), count(leader) {GROUPS}", ["t|3"])
            self.assertEqual(client("begin; update stock set amount = 2"), [])
            self.nodes[3].launch()
            self.nodes[3].wait_until_ready()
            self.eventually(node, f"select count(distinct preferred_leader) {GROUPS}", ["3"])
            self.assertEqual(client(f"select pg_sleep(4); commit; {TOTAL}"), ["", "600"])
        self.await_groups({1: 3, 2: 3, 3: 3})

    def test_replicas_follow_the_nodes(self) -> None:
        node = self.found({"groups": "4"})
        self.sql(node, TABLES)
        self.launch(4).wait_until_ready()
        self.await_groups({1: 3, 2: 3, 3: 3, 4: 3})
        self.assertEqual(self.sql(node, f"select count(distinct leader) {GROUPS}"), ["4"])

        with self.subTest("a shard is moved by hand"):
            [shard] = self.sql(node, "select min(shard) from phantom.shards where nodes = '{1,2,3}'")
            self.refused(node, f"select phantom.move_shard({shard}, 4, 1)", "55000")
            self.sql(node, f"select phantom.move_shard({shard}, 2, 4)")
            self.eventually(node, f"select nodes, pinned, state from phantom.shards where shard = {shard}", ["{1,3,4}|t|settled"])
            self.sql(node, f"select phantom.unpin_shard({shard})")

        with self.subTest("a node that lost the files of its groups gets new replicas"):
            self.await_groups({1: 3, 2: 3, 3: 3, 4: 3})
            kill(self.nodes[3])
            self.eventually(node, UNMET, ["groups"])
            shutil.rmtree(self.folder / "node3" / "data" / "groups")
            self.nodes[3].launch()
            self.await_groups({1: 3, 2: 3, 3: 3, 4: 3})

        with self.subTest("a node that drains gives up its replicas"):
            self.sql(node, "select phantom.drain_node(3)")
            self.await_groups({1: 4, 2: 4, 4: 4})
            self.sql(node, "select phantom.undrain_node(3)")
            self.await_groups({1: 3, 2: 3, 3: 3, 4: 3})

        with self.subTest("a running node is emptied before it is removed"):
            self.sql(self.leader(), "select phantom.remove_node(4)")
            self.assertEqual(self.sql(node, f"select distinct nodes {GROUPS}; {TOTAL}"), ["{1,2,3}", "300"])

    def test_regions_have_groups_and_a_lost_group_is_reset(self) -> None:
        node = self.found({"groups": "2", "copies": "1", "home_region": "eu"}, "eu/a", "eu/b", "us/a")
        self.sql(node, """create table users (region text, id int, primary key (region, id)) with (shard_by = 'region, id', place = 'by region');
            insert into users values ('eu', 1), ('us', 2), ('mars', 3)""")
        self.eventually(node, "select region, starts_at, 3 = any (nodes), rows from phantom.shards where region is not null and raft_group > 0",
                        ["eu|public.users ('eu')|f|1", "us|public.users ('us')|t|1"])
        self.eventually(node, f"select region {GROUPS} and 3 = any (nodes); {UNMET}", ["us"])
        self.refused(node, "select phantom.move_shard(phantom.shard_of('users', 'us', 2), 3, 1)", "55000")
        european = "from phantom.shards where region = 'eu' and raft_group > 0"
        [target] = self.sql(node, f"select 3 - nodes[1] {european}")
        self.assertIn("all shards of Raft group", psql(node, f"select phantom.move_shard(shard, nodes[1], {target}) {european}").stderr)
        self.eventually(node, f"select nodes, state {european}", [f"{{{target}}}|settled"])

        self.sql(self.leader(), "alter table users set (keep_changes = '1h'); select pg_create_logical_replication_slot('slot', 'pgoutput')")
        [position] = self.sql(node, "select phantom.change_position(); update users set id = 2 where region = 'us'")
        kill(self.nodes[3])
        self.eventually(node, f"select state {GROUPS} and region = 'us'", ["unreachable"])
        self.refused(self.leader(), "select phantom.remove_node(3)", "55000")
        self.sql(self.leader(), "select phantom.remove_node(3, true)")
        self.eventually(node, f"select state {GROUPS} and region = 'us'", ["lost"])
        self.sql(node, "select phantom.reset_lost_shard(shard) from phantom.shards where state = 'lost'")
        self.assertEqual(self.sql(self.nodes[2], "alter table users add n int; insert into users values ('us', 4); select id from users order by 1"),
                         ["1", "3", "4"])
        self.refused(node, f"select * from phantom.changes('users', '{position}')", "72000")
        self.assertEqual(self.sql(node, "select new_row -> 'id' from phantom.changes('users'); select wal_status from pg_replication_slots"), ["4", "lost"])

    def test_a_single_server_checks_and_dumps_the_options(self) -> None:
        server = self.start("single")
        self.sql(server, f'{TABLES}; alter table warehouses rename to "Ware houses"; create database again; create table z (k int primary key)')
        self.sql(server, "alter table orders set (beside = z, shard_by = ' HASH (warehouse)')")
        server.restart()
        wanted = ["Ware houses|{shard_by=hash(id)}", "orders|{shard_by=hash(warehouse),beside=public.z}", r'stock|{"beside=public.\"Ware houses\""}']
        self.assertEqual(self.sql(server, OPTIONS), wanted)
        dump = subprocess.run(["pg_dump", f"postgresql://postgres@127.0.0.1:{server.port}/postgres"], check=True, capture_output=True, text=True)
        self.sql(server, dump.stdout, database="again")
        self.assertEqual(self.sql(server, OPTIONS, database="again"), wanted)
        for text, state in {
            "create table t (a text primary key) with (beside = 'z')": "42P16",
            "create table t (a int primary key) with (beside = 'nothing')": "42P01",
            "create table t (a int primary key) with (beside = 'z', place = 'everywhere')": "42P16",
            "create table t (a int primary key) with (shard_by = 'hash()')": "22023",
            "alter table z set (beside = 'orders')": "42P16",
        }.items():
            self.refused(server, text, state)
        self.assertEqual(self.sql(server, f"drop table z; alter table orders reset (shard_by); alter table stock reset (beside); {OPTIONS}"), wanted[:1])


if __name__ == "__main__":
    main()
