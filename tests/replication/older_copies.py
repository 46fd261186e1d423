"""A node starts from an older copy of its data directory, which docs/operations/clusters.md forbids."""

import shutil
import signal

from stage import Stage, kill, main, scaled


class OlderCopies(Stage):
    def setUp(self):
        super().setUp()
        nodes = self.cluster()
        self.leader = self.leader_of(nodes)
        self.copied, self.other = (node for node in nodes if node is not self.leader)
        self.data = self.folder / f"node{nodes.index(self.copied) + 1}/data"
        self.sql(self.leader, "create table t (id int primary key)")
        self.copied.stop()
        shutil.copytree(self.data, self.folder / "copy")
        self.copied.launch()
        self.copied.wait_until_ready()
        self.eventually(self.copied, "select count(*) from t", ["0"])

    def start_from_the_copy(self):
        kill(self.copied)
        shutil.rmtree(self.data)
        (self.folder / "copy").rename(self.data)
        self.copied.launch()

    def assert_stops(self, node, reason):
        self.assertEqual(node.process.wait(scaled(60)), 1, node.log()[-1500:])
        self.assertIn(reason, node.log())

    def test_the_node_stops_and_joins_again_once_it_is_empty(self):
        self.other.pause()  # The commit then needs the acknowledgment of the copied node.
        self.sql(self.leader, "insert into t values (1)")
        self.other.process.send_signal(signal.SIGCONT)
        self.start_from_the_copy()
        self.assert_stops(self.copied, "lacks log entries that it has acknowledged")
        shutil.rmtree(self.data)
        self.copied.launch()
        self.copied.wait_until_ready()
        self.eventually(self.copied, "select id from t", ["1"])

    def test_a_node_with_the_only_copy_of_a_commit_stops_and_keeps_it(self):
        kill(self.other)
        self.sql(self.leader, "insert into t values (1)")
        self.sql(self.leader, "insert into t values (2)")  # This entry stores that the first one is committed.
        kill(self.leader)
        self.start_from_the_copy()
        self.other.launch()
        self.other.wait_until_ready()
        self.eventually(self.other, "select count(*) from t", ["0"])
        self.leader.launch()
        self.assert_stops(self.leader, "has commits that the leader lacks")
        kill(self.copied)
        kill(self.other)
        self.leader.launch()
        self.leader.wait_until_ready()
        self.eventually(self.leader, "set phantomdb.read_consistency = salvage; select min(id) from t", ["1"])


if __name__ == "__main__":
    main()
