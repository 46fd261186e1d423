#!/usr/bin/env python3
"""The stored cluster of release b736400 serves its shards, and converts them. docs/internals/legacy-shards.md.

The nodes know each other by fixed addresses, so the test runs in a network namespace, and ends with 77 without one.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import time

COMMAND = [sys.executable, *sys.argv]

from stage import PHANTOMD, Client, Stage, crash, main, psql, servers  # noqa: E402

ARCHIVE = pathlib.Path(__file__).resolve().parents[1] / "promises" / "b736400" / "cluster.tar.zst"
PEERS = "1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103"
ROWS = {"countries": 3, "customers": 144, "orders": 432, "readings": 200}
DIGESTS = "; ".join(f"select count(*), md5(string_agg(t::text, ';' order by t::text)) from {table} t" for table in ROWS)
CONVERTED = """select count(*) from phantom.shards where raft_group = 0 or state <> 'settled';
    select goal from phantom.goals where stated and not met"""
SPLIT_POINTS = "select starts_at from phantom.shards where pinned and starts_at like '%)' order by 1"


class StoredCluster(Stage):
    def setUp(self) -> None:
        super().setUp()
        subprocess.run(["tar", "--zstd", "-xf", ARCHIVE, "-C", self.folder], check=True)
        for number in (1, 2, 3):
            (self.folder / f"node{number}").mkdir()
            (self.folder / f"n{number}").rename(self.folder / f"node{number}" / "data")

    def launch(self, number: int) -> servers.Phantomd:
        options = "--peers", PEERS, "--http", "", "--set", "phantomdb.on_follower=serve", *servers.STEADY
        return servers.Phantomd(PHANTOMD, self.folder / f"node{number}", "--node-id", str(number), *options)

    def start_two_nodes(self) -> tuple[servers.Phantomd, servers.Phantomd, list[str]]:
        """Also returns the digests of the tables. Without the third node, the conversion cannot start."""
        first, second = self.launch(1), self.launch(2)
        first.wait_until_ready()
        second.wait_until_ready()
        digests = self.sql(first, DIGESTS)
        self.assertEqual([int(line.partition("|")[0]) for line in digests], list(ROWS.values()))
        return first, second, digests

    def test_shards_are_served_until_all_nodes_are_upgraded_and_then_convert(self) -> None:
        first, second, digests = self.start_two_nodes()
        split_points = self.sql(first, SPLIT_POINTS)
        self.assertNotEqual(split_points, [])
        self.assertEqual(self.sql(second, f"{DIGESTS}; select max(cardinality(nodes)), max(raft_group) from phantom.shards"), [*digests, "2|0"])
        self.assertIn("have not been converted", psql(first, "select phantom.split('customers', 7)").stderr)
        self.refused(first, "select phantom.move_shard(phantom.shard_of('customers', 7), 1, 3)", "55000")
        self.sql(first, "create table later (id int primary key); insert into later values (1); create index on more (note)")

        with Client(first) as reader, Client(second) as other_reader, Client(second) as owner:
            self.assertEqual(owner("create temporary table own as select generate_series(1, 10) n"), [])
            for client in reader, other_reader:
                self.assertEqual(client("begin isolation level repeatable read; select count(*) from countries"), ["3"])
            third = self.launch(3)
            deadline = time.monotonic() + 100
            while self.sql(first, CONVERTED) != ["0"]:
                self.assertEqual(self.sql(second, SPLIT_POINTS), split_points)
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.05)
            self.sql(first, "delete from readings")
            for client in reader, other_reader:
                self.assertEqual(client(f"{DIGESTS}; commit"), digests)
            self.assertEqual(owner("select sum(n) from own"), ["55"])
        digests[-1] = "0|"
        self.assertEqual(self.sql(third, f"{DIGESTS}; table later; select * from phantomdb_check()"), [*digests, "1"])
        self.assertEqual(self.sql(third, SPLIT_POINTS), split_points)

        with self.subTest("the root group stores tables again, on every node"):
            self.sql(first, "select phantom.set_goal('groups', '1')")
            self.eventually(first, "select count(*) from phantom.groups", ["1"])
            crash(third)
            for node in first, second, third:
                self.eventually(node, DIGESTS, digests)

    def test_a_node_that_lost_its_directory_does_not_hold_up_the_conversion(self) -> None:
        data = self.folder / "node3" / "data"
        backup = subprocess.run([PHANTOMD, "--data", data, "--backup", self.folder / "backup"], capture_output=True, text=True, check=False)
        self.assertIn("some rows of this database are on other nodes", backup.stderr)
        self.assertFalse((self.folder / "backup").exists())
        checked = subprocess.run([PHANTOMD, "--check", data], capture_output=True, text=True, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)

        shutil.rmtree(data)
        first, _, digests = self.start_two_nodes()
        third = self.launch(3)
        self.eventually(first, CONVERTED, ["0"])
        self.eventually(third, DIGESTS, digests)


if __name__ == "__main__":
    if "PHANTOMDB_OWN_NETWORK" not in os.environ:
        if subprocess.run(["unshare", "-n", "true"], capture_output=True, check=False).returncode != 0:
            print("skipped: a network namespace cannot be created")
            sys.exit(77)
        os.execvpe("unshare", ["unshare", "-n", *COMMAND], os.environ | {"PHANTOMDB_OWN_NETWORK": "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    main()
