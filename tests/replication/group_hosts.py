#!/usr/bin/env python3
"""The nodes of a cluster with three Raft groups stop or lose files, and no row goes missing."""

from __future__ import annotations

import shutil
import subprocess

import stage
from stage import PHANTOMD, servers

SERVE = "set phantomdb.on_follower = serve;"
TOTAL = "select count(*), sum(id) from t"


class GroupHosts(stage.Stage):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.cluster()
        servers.use_groups(self.nodes[0], 3)
        self.sql(self.nodes[0], f"{SERVE} create table t (id int primary key); insert into t select generate_series(1, 1000)")

    def test_a_stopping_node_hands_over_and_its_directory_needs_a_server(self) -> None:
        self.eventually(self.nodes[0], "select count(distinct leader) from phantom.groups where raft_group > 0", ["3"])
        node = self.nodes[2]
        before = len(node.log())
        node.stop()
        self.assertRegex(node.log()[before:], r'event="raft group" group=\d what="hands over"')
        self.assertNotIn("leadership not handed over", node.log())
        self.assertEqual(self.sql(self.nodes[0], f"{SERVE} insert into t select generate_series(1001, 1100); {TOTAL}"), ["1100|605550"])

        data = node.folder / "data"
        for directory in data, next((data / "groups" / "1").iterdir()):
            command = [str(PHANTOMD.parent / "phantomsql"), str(directory), "-c", TOTAL]
            refused = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertNotEqual(refused.returncode, 0)
            self.assertIn("of a cluster", refused.stderr)

    def test_a_node_without_its_groups_files_serves_all_rows(self) -> None:
        node = self.nodes[2]
        node.wait(lambda: (node.folder / "data" / "phantomdb.node").read_text().count("\nreplica ") == 3, 60)
        node.kill()
        shutil.rmtree(node.folder / "data" / "groups")
        node.launch()
        node.wait_until_ready()
        node.wait(lambda: node.log().count("the replica is lost") == 3, 60)
        self.assertEqual(self.sql(node, TOTAL), ["1000|500500"])

        self.assertEqual(self.sql(node, f"{SERVE} delete from t where id > 10; {TOTAL}"), ["10|55"])


if __name__ == "__main__":
    stage.main()
