#!/usr/bin/env python3
"""The check before a node stops, and the rebuilding of Raft groups that have lost their majority."""

from __future__ import annotations

import re
import shutil
import subprocess
import time

import stage
from faulty_cluster import KEYS, TABLE, FaultyCluster
from stage import PHANTOMD, Client, psql, scaled

STOPPABLE = "select node from phantom.stop_checks where can_stop"
TOTAL = "select count(*), sum(n) from t"


class GroupRebuilds(FaultyCluster):
    def can_stop(self, number: int) -> subprocess.CompletedProcess[str]:
        return subprocess.run([PHANTOMD, "--can-stop", f"127.0.0.1:{self.http_ports[number]}"], capture_output=True, text=True, check=False)

    def await_health(self) -> None:
        self.eventually(self.nodes[min(self.nodes)], STOPPABLE, [str(number) for number in sorted(self.nodes)])

    def nodes_of_group_1(self) -> list[int]:
        return [int(number) for number in self.retry(1, "select unnest(nodes) from phantom.groups where raft_group = 1")]

    def rebuild(self, *lost: int) -> str:
        """A busy machine can cause an election, after which the next call continues the rebuild."""
        deadline = time.monotonic() + scaled(150)
        call = f"select phantom.rebuild_groups({', '.join(map(str, lost))})"
        while (result := psql(self.nodes[self.root_leader()], call)).returncode != 0:
            self.assertLess(time.monotonic(), deadline, result.stderr)
            time.sleep(0.2)
        return result.stdout

    def test_disks_are_replaced_as_soon_as_the_check_allows(self) -> None:
        self.found(3)
        self.await_health()
        self.nodes[3].kill()
        self.eventually(self.nodes[1], STOPPABLE, ["3"])
        answer = self.can_stop(2)
        self.assertEqual(answer.returncode, 1)
        self.assertRegex(answer.stdout, "on node 3 is down|leader")
        for number in (3, 2, 1):
            node = self.nodes[number]
            if number != 3:
                node.wait(lambda asked=number: self.can_stop(asked).returncode == 0, scaled(100))
                node.kill()
            shutil.rmtree(self.folder / f"node{number}/data")
            node.launch()
        self.await_health()
        self.assertEqual(self.retry(1, TOTAL), ["400|0"])

    def test_a_majority_that_is_only_cut_off_is_fenced(self) -> None:
        self.found(5)
        self.await_health()
        [row] = self.retry(1, f"select min(id), min(leader) {KEYS} where raft_group = 1")
        key, leader = map(int, row.split("|"))
        survivor, second = (number for number in self.nodes_of_group_1() if number != leader)
        self.assertEqual(self.retry(1, "update t set n = 1; select phantom.rebuild_plan()"), ["No Raft group needs a rebuild."])
        self.eventually(self.nodes[survivor], f"set phantomdb.read_consistency = salvage; select n from t where id = {key}", ["1"])
        # Without this option, the node would close the session if it had led the root group before it was cut off.
        stranded = self.enterContext(Client(self.nodes[leader], options="-c phantomdb.on_follower=serve"))
        stranded(f"update t set n = 1 where id = {key}")
        self.await_health()
        stored = {number: self.retry(1, f"select id {KEYS} where {number} = any(g.nodes) order by id") for number in (leader, second)}
        partial = min(stored, key=lambda number: len(stored[number]))
        self.assertIn(len(stored[partial]), range(1, 400))
        cut_off = {number: self.nodes.pop(number) for number in sorted((leader, second))}
        self.cut(list(cut_off), list(self.nodes))

        call = f"phantom.rebuild_groups({min(cut_off)}, {max(cut_off)})"
        plan = f"%Raft group 1 can be rebuilt from node {survivor}.%{call}%"
        self.eventually(self.nodes[survivor], f"select phantom.rebuild_plan() like '{plan}'", ["t"])
        for wrong in ("", leader, f"{leader}, {second}, {survivor}"):
            self.refused(self.nodes[self.root_leader()], f"select phantom.rebuild_groups({wrong})", "55000")
        self.assertIn(f"Raft group 1 was rebuilt from node {survivor}", self.rebuild(*cut_off))
        self.assertEqual(self.retry(survivor, f"{TOTAL}; select * from phantomdb_check()"), ["400|400"])

        self.assertIn(stranded(f"update t set n = 1000 where id = {key}"), (["57P03"], ["08007"], ["40001"]))
        self.assertEqual(stranded(f"select n from t where id = {key}"), ["57P03"])
        salvage = "set phantomdb.read_consistency = salvage_partial"
        export = psql(cut_off[partial], f"{salvage}; copy t (id) to stdout")
        self.assertEqual(export.stdout.splitlines(), stored[partial])
        self.assertRegex(export.stderr, "lacks the rows of these Raft groups: [2-9]")
        self.refused(self.nodes[survivor], f"begin isolation level repeatable read; {salvage}; select 1; delete from t", "0A000")
        self.cut()
        self.await_health()
        self.nodes.pop(survivor).kill()
        self.assertEqual(self.retry(min(self.nodes), f"create table if not exists later (); {TOTAL}"), ["400|400"])

    def test_the_commits_that_a_lagging_survivor_lacks_are_listed(self) -> None:
        self.found(5, "--set", "max_prepared_transactions=5")
        *lost, survivor = self.nodes_of_group_1()
        here, held = self.retry(1, f"select id {KEYS} where raft_group = 1 limit 2")
        # The other row's group keeps a majority, so it loses nothing.
        [there] = self.retry(1, f"select min(id) {KEYS} where not g.nodes @> array{lost}::int8[]")
        self.retry(1, f"begin; update t set n = 9 where id = {held}; prepare transaction 'open'")
        for table in ("widened", "emptied", "earlier"):
            self.retry(1, TABLE.replace(" t ", f" {table} ").replace("400), 0", "400), 7"))
        self.retry(1, "alter table earlier alter n type real")
        aborted = "begin; select phantom.transaction_id(); rollback"
        [earlier_id] = self.retry(1, aborted)
        self.await_health()
        time.sleep(1)  # The survivor receives the outcome of the PREPARE.
        self.nodes[survivor].stop()
        self.retry(lost[0], "rollback prepared 'open'")
        self.retry(lost[0], f"update t set n = 5 where id in ({here}, {there})")
        self.retry(lost[0], "create table if not exists later (id int primary key)")
        self.retry(lost[0], "alter table widened alter n type real; truncate emptied")
        for number in lost:
            self.nodes.pop(number).kill()
        self.nodes[survivor].launch()

        for number in lost:
            self.nodes[survivor].wait(lambda gone=number: "42704" in psql(
                self.nodes[self.root_leader()], f"select phantom.remove_node({gone}, true)").stderr, scaled(100))
        reset = "select phantom.reset_lost_shard(shard) from phantom.shards where raft_group = 1"
        self.nodes[survivor].wait(lambda: "would delete the replica" in psql(self.nodes[survivor], reset).stderr, scaled(100))

        plan = "select phantom.rebuild_plan()"
        self.assertIn("public.widened was truncated or rewritten", "".join(self.retry(survivor, plan)))
        reader = self.enterContext(Client(self.nodes[survivor], options="-c phantomdb.on_follower=serve"))
        self.nodes[survivor].wait(lambda: reader(
            f"rollback; begin isolation level repeatable read; select n from t where id = {there}")[-1] == "5", scaled(100))
        report = self.rebuild()
        self.assertEqual(reader("select distinct n from widened; rollback"), ["40001"])
        self.assertIn("was rebuilt after", reader("\\echo :LAST_ERROR_MESSAGE")[0])
        self.assertIn("missed a truncation or rewrite of public.widened", report)
        self.assertIn(report.strip(), "\n".join(self.retry(survivor, plan)))
        self.assertTrue(list(self.folder.glob("node*/data/fenced-1-rows-*")))
        rewritten = "select distinct n from widened; select count(*) from emptied; select sum(n) from earlier"
        self.assertEqual(self.retry(survivor, rewritten), ["7", "0", "2800"])
        self.assertIn(f"lacks its part in group 1. Elsewhere it wrote public.t ({there}).", report)
        self.assertEqual(self.retry(survivor, "select id from t where n <> 0"), [there], report)
        writes = "set lock_timeout = 5000; update t set n = 2; insert into later select id from t on conflict do nothing"
        self.assertEqual(self.retry(survivor, f"{writes}; {TOTAL} join later using (id); select * from phantomdb_check()"), ["400|800"])
        # The survivor may lack the record of an earlier transaction, whatever the time in its ID.
        [later_id] = self.retry(survivor, aborted)
        statuses = [f"select coalesce(phantom.transaction_status('7{name[1:]}'), 'unknown')" for name in (earlier_id, later_id)]
        self.eventually(self.nodes[survivor], "; ".join(statuses), ["unknown", "aborted"])
        self.await_health()

    def test_the_rows_of_a_move_that_both_survivors_have_missed_are_saved(self) -> None:
        self.found(3)
        self.await_health()
        self.eventually(self.nodes[3], f"set phantomdb.read_consistency = salvage; {TOTAL}", ["400|0"])
        self.nodes[3].stop()
        self.retry(1, TOTAL)
        # An open snapshot keeps the surplus group from being removed.
        reader = self.enterContext(Client(self.nodes[1]))
        self.assertEqual(reader(f"begin isolation level repeatable read; {TOTAL}"), ["400|0"])
        self.retry(1, "select phantom.set_goal('groups', '2')")
        self.eventually(self.nodes[1], "select count(distinct raft_group) from phantom.shards", ["2"])
        for number in (1, 2):
            self.nodes[number].kill()
            shutil.rmtree(self.folder / f"node{number}/data/groups")
        for node in self.nodes.values():
            node.launch()
        self.assertIn("predates these shards", self.rebuild())
        self.eventually(self.nodes[1], "select state from phantom.groups", ["root", "ready", "ready"])
        self.assertEqual(self.retry(1, f"{TOTAL}; select * from phantomdb_check()"), ["400|0"])

    def test_a_rebuild_survives_the_loss_of_its_survivor_and_a_crash_of_all_nodes(self) -> None:
        self.found(5)
        self.retry(1, "select phantom.set_goal('copies', '5')")
        self.eventually(self.nodes[1], "select bool_and(cardinality(voters) = 5) from phantom.groups", ["t"])
        self.await_health()

        def lose_replicas(*numbers: int) -> None:
            """Crashes all nodes, and deletes the replicas of group 1 on some."""
            for node in self.nodes.values():
                node.kill()
            for number in numbers:
                shutil.rmtree(self.folder / f"node{number}/data/groups/1")
            for node in self.nodes.values():
                node.launch()

        lose_replicas(1, 2, 3)
        self.eventually(self.nodes[1], "select phantom.rebuild_plan() ~ 'from node [45].*groups[(][)]'", ["t"])
        state = "select state from phantom.groups where raft_group = 1"
        while self.retry(1, state) != ["rebuilding"]:
            self.assertNotEqual(psql(self.nodes[self.root_leader()], "set statement_timeout = 4000; select phantom.rebuild_groups()").returncode, 0)
        [first] = map(int, re.findall(r"from node (\d)", self.retry(1, "select phantom.rebuild_plan()")[0]))
        lose_replicas(first)
        self.assertIn(f"Raft group 1 was rebuilt from node {9 - first}", self.rebuild())
        self.assertEqual(self.retry(1, f"update t set n = 1; {TOTAL}"), ["400|400"])
        self.eventually(self.nodes[1], state, ["ready"])


if __name__ == "__main__":
    stage.main()
