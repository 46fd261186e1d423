#!/usr/bin/env python3
"""A cluster with the shards of release b736400 is upgraded node by node, under load. docs/internals/legacy-shards.md.

    rolling_upgrade.py BUILD_FOLDER "$(tools/build_release b736400)" [TEST…]

This test is in the long tier, and legacy_shards.py is its short form.
"""

import pathlib
import sys
import time

from rebalancing import ACCOUNTS, DOCUMENTS, SUMS, TABLES, WHOLE, Rebalancing
from stage import PHANTOMD, Client, crash, kill, main, psql, servers

EARLIER = pathlib.Path(sys.argv.pop(1)).resolve()
SETTLED = "select bool_and(state = 'settled') from phantom.shards"
CONVERTED = """select count(*) from phantom.shards where raft_group = 0 or state <> 'settled';
    select goal from phantom.goals where stated and not met and goal <> 'shard_size'"""
LAST_LINE = "the shards of the earlier release are converted"
OTHER_TABLES = """create table countries (code text primary key) with (place = 'everywhere'); insert into countries values ('fr');
    create table fed (id int primary key) with (keep_changes = '1 day'); insert into fed select generate_series(1, 100);
    create table numbered as select generate_series(1, 1000) n; create database other"""
OTHER_ROWS = "table countries; select count(*) from fed; select sum(n) from numbered"


class Upgrade(Rebalancing):
    options = "--set", "phantomdb.on_follower=serve", "--set", "phantomdb.election_timeout=1000"

    def found_earlier(self, count: int, copies: int, *options: str) -> servers.Phantomd:
        """Starts nodes of the earlier release, and waits until each has shards. Returns node 1, which is the leader."""
        peers = ",".join(f"{number}=127.0.0.1:{servers.free_port()}" for number in range(1, count + 1))
        shared = "--peers", peers, "--http", "", *self.options, *options
        self.nodes = {n: servers.Phantomd(EARLIER, self.folder / f"node{n}", "--node-id", str(n), *shared) for n in range(1, count + 1)}
        for node in self.nodes.values():
            node.wait_until_ready()
        node = self.lead(1)
        self.sql(node, f"{TABLES}; {OTHER_TABLES}")
        self.documents = self.sql(node, DOCUMENTS)
        self.sql(node, f"select phantom.set_goal('copies', '{copies}')")
        self.eventually(node, "select phantom.split('accounts', 1234) > 0", ["t"])
        self.sql(node, "select phantom.set_goal('shard_size', '150kB')")
        spread = "select count(distinct node), max(cardinality(nodes)) from phantom.shards, unnest(nodes) node where rows > 0"
        self.eventually(node, f"{spread}; {SETTLED}", [f"{count}|{copies}", "t"])
        return node

    def leader(self) -> servers.Phantomd:
        query = "select 1 from pg_class limit 0; select node from phantom.cluster where role = 'leader'"
        deadline = time.monotonic() + 60
        while not (number := psql(self.nodes[1], query).stdout):
            self.assertLess(time.monotonic(), deadline)
        return self.nodes[int(number)]

    def lead(self, number: int) -> servers.Phantomd:
        deadline = time.monotonic() + 60
        while self.nodes[number] is not (leader := self.leader()):
            self.assertLess(time.monotonic(), deadline)
            psql(leader, f"select phantom.transfer_leadership({number})")
            time.sleep(0.3)
        return leader

    def upgrade(self, number: int) -> None:
        node = self.nodes[number]
        node.command[0] = str(PHANTOMD)
        node.restart()
        self.eventually(node, SUMS, WHOLE)

    def check_converted(self, replicas: int) -> None:
        self.eventually(self.nodes[1], f"{CONVERTED}; select distinct cardinality(nodes) from phantom.shards", ["0", str(replicas)])
        self.assertIn(LAST_LINE, "".join(node.log() for node in self.nodes.values()))
        self.assertEqual(self.sql(self.nodes[1], "select distinct starts_at from phantom.shards where pinned"), ["public.accounts (1234)"])

    def check_all_rows(self) -> None:
        for node in self.nodes.values():
            self.check_rows(node)
            self.assertEqual(self.sql(node, OTHER_ROWS), ["fr", "100", "500500"])
        print(f"{self.ledger.commits} transfers", file=sys.stderr)

    def test_five_nodes_with_three_copies(self) -> None:
        node = self.found_earlier(5, 3)
        with self.transferring(1, 2, 3, 4, 5, may_fail=True):
            with Client(self.nodes[2]) as client:
                self.assertEqual(client("\\c other\ncreate temporary table abandoned as select generate_series(1, 100)"), [])
                crash(self.nodes[2])
            for number in (5, 4):
                self.upgrade(number)

            with self.subTest("an earlier leader orders an upgraded node to backfill"):
                self.lead(1)
                movable = "from phantom.shards where 4 <> all (nodes) and state = 'settled' and rows > 0 order by shard limit 1"
                self.sql(node, f"select phantom.move_shard(shard, nodes[1], 4) from (select * {movable}) one")
                time.sleep(2)
                self.assertEqual(self.sql(self.nodes[4], "select bool_or(4 = any (filling)) from phantom.shards"), ["t"])
                self.check_rows(self.nodes[4])
            with self.subTest("an upgraded node leads earlier ones"):
                self.lead(5)
                time.sleep(3)
                self.check_rows(self.nodes[3])
                self.assertEqual(self.sql(self.nodes[5], "select count(*) from phantom.groups"), ["1"])
            for number in (3, 2, 1):
                self.upgrade(number)
            start = time.monotonic()
            self.check_converted(3)
            print(f"converted {time.monotonic() - start:.0f} s after the last upgrade", file=sys.stderr)
        self.check_all_rows()

        with self.subTest("a Raft snapshot no longer waits for a node that is down"):
            kill(self.nodes[5])
            member = self.sql(self.nodes[1], "select address from phantom.cluster where node = 1")[0]
            joining = "--join", member, "--cluster-listen", f"127.0.0.1:{servers.free_port()}", "--http", ""
            added = servers.Phantomd(PHANTOMD, self.folder / "node6", "--node-id", "6", *joining, *self.options)
            added.wait_until_ready(60)
            self.assertEqual(self.sql(added, "table countries"), ["fr"])

    def test_no_request_fails_during_the_conversion(self) -> None:
        self.found_earlier(4, 2)
        for number in (1, 2, 3):
            self.upgrade(number)
        self.lead(1)
        self.nodes[4].stop()
        with self.transferring(1, 2, 3):
            self.upgrade(4)
            self.check_converted(3)
        self.check_all_rows()

    def test_nodes_are_killed_during_the_conversion(self) -> None:
        self.found_earlier(3, 1)
        with self.transferring(1, 2, 3, may_fail=True):
            for number in (1, 2, 3):
                self.upgrade(number)
            for _ in range(4):
                time.sleep(3)
                crash(self.leader())
            self.check_converted(1)
        self.check_all_rows()

    def test_the_only_copy_is_waited_for_within_a_limit_and_can_be_given_up(self) -> None:
        node = self.found_earlier(3, 1, "--set", "max_wal_size=2MB", "--set", "wal_keep_size=1MB")
        self.sql(node, "create table near (v text)")
        [shard] = self.sql(node, "select phantom.split('near')")
        mine = f"from phantom.shards where shard = {shard}"
        for target in (2, 1):  # Only a move pins it, and the earlier leader may move it first.
            move = f"select count(phantom.move_shard(shard, nodes[1], {target})) {mine} and state = 'settled' and nodes[1] <> {target}"
            self.eventually(node, f"{move}; select nodes {mine}; {SETTLED}", ["0", f"{{{target}}}", "t"])
        for number in (1, 2):
            self.upgrade(number)
        self.lead(1)
        [lost] = self.sql(node, """select coalesce(sum(rows), 0) from phantom.shard_spans where relation = 'accounts'::regclass and nodes = '{3}'""")
        self.assertEqual(self.sql(node, "select bool_or(nodes = '{3}') from phantom.shards"), ["t"])
        kill(self.nodes.pop(3))
        deadline = time.monotonic() + 60
        insert = "insert into near select repeat('x', 2000) from generate_series(1, 1000)"
        while "53100: the log is full" not in (failure := psql(node, insert).stderr):
            self.assertEqual(failure, "")
            self.assertLess(time.monotonic(), deadline)
        self.assertIn("has the only copy", psql(node, "select phantom.remove_node(3)").stderr)
        self.sql(node, "select phantom.remove_node(3, true)")
        self.eventually(node, "select count(*) > 0 from phantom.shards where state = 'lost'; truncate near", ["t"])
        self.sql(node, "select phantom.reset_lost_shard(shard) from phantom.shards where state = 'lost'")
        self.eventually(node, CONVERTED, ["0"])
        [count] = self.sql(self.nodes[2], "insert into near values (''); select count(*) from accounts")
        self.assertAlmostEqual(int(count), ACCOUNTS - int(lost), delta=int(lost) / 2)


if __name__ == "__main__":
    main()
