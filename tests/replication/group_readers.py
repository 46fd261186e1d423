#!/usr/bin/env python3
"""Reads of Raft groups that their leaders cannot serve: old snapshots after a drain, and local reads without a majority."""

from __future__ import annotations

import stage
from stage import PHANTOMD, Client, servers

LOCAL = "set phantomdb.read_consistency = local"
SETTLED = "select bool_and(state = 'settled') from phantom.shards"
TOTAL = "select count(*), sum(n) from t"


class GroupReaders(stage.Stage):
    def found(self, goals: str, *options: str) -> None:
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--http", "", *servers.STEADY, *options)
        self.leader = self.leader_of(self.nodes)
        self.follower, self.other = (node for node in self.nodes if node is not self.leader)
        self.eventually(self.leader, f"select from {goals}; select 1", ["1"])
        self.sql(self.leader, "create table t (id int primary key, n int); insert into t select i, 1 from generate_series(1, 300) i")

    def test_a_drained_node_serves_the_snapshots_from_before_the_drain(self) -> None:
        self.found("phantom.set_goal('copies', '1') a, phantom.set_goal('groups', '3') b")
        number = self.nodes.index(self.other) + 1
        has_rows = f"select bool_or({number} = any (nodes)) from phantom.shards where shard > 0"
        self.eventually(self.leader, f"{SETTLED}; {has_rows}", ["t", "t"])
        with Client(self.follower) as bound, Client(self.leader) as unbound:
            self.assertEqual(bound(f"begin isolation level repeatable read; {TOTAL}"), ["300|300"])
            self.assertEqual(unbound("begin isolation level repeatable read; select 1"), ["1"])
            self.sql(self.leader, f"update t set n = 2; select phantom.drain_node({number})")
            self.eventually(self.leader, f"{SETTLED}; {has_rows}", ["t", "f"])
            self.sql(self.leader, "update t set n = 3")
            self.refused(self.leader, f"set phantomdb.cluster_timeout = 3000; select phantom.remove_node({number})", "55006")
            for reader in bound, unbound:
                self.assertEqual(reader(f"{TOTAL}; select sum(n) from t where id in (1, 2, 3, 4, 5, 6); commit"), ["300|300", "6"])
        self.sql(self.leader, f"select phantom.remove_node({number})")
        self.assertEqual(self.sql(self.follower, TOTAL), ["300|900"])

    def test_local_reads_of_one_group_see_own_commits_and_need_no_leader(self) -> None:
        self.found("phantom.set_goal('copies', '3')")
        self.sql(self.leader, """create table u (id int primary key, t int); create index on u (t); insert into u values (1, 7), (2, 7);
            create table names (id int primary key, name text) with (place = 'everywhere'); insert into names values (7, 'seven')""")
        self.eventually(self.leader, SETTLED, ["t"])
        for node in self.nodes:
            turns = ";".join(f"update t set n = {n} where id = 7; select n from t where id = 7" for n in range(20))
            self.assertEqual(self.sql(node, f"{LOCAL}; {turns}"), [str(n) for n in range(20)])
        join = "select name, sum(n) from t join u on u.t = t.id join names on names.id = t.id group by 1"
        self.eventually(self.follower, f"set phantomdb.read_consistency = salvage; {join}", ["seven|38"])
        stage.kill(self.leader)
        stage.kill(self.other)
        self.assertEqual(self.sql(self.follower, f"{LOCAL}; {join}; {TOTAL}; copy ({TOTAL}) to stdout"), ["seven|38", "300|318", "300\t318"])


if __name__ == "__main__":
    stage.main()
