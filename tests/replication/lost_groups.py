#!/usr/bin/env python3
"""Raft groups with one replica lose their node or their files, and lock waits are visible from every node."""

from __future__ import annotations

import pathlib
import shutil

import stage
from stage import PHANTOMD, Client, psql, servers

GROUPS = "from phantom.groups where raft_group > 0"
LAYOUT = f"select raft_group, nodes {GROUPS} order by 1"
TABLE = "create table t (id int primary key, n int); insert into t select generate_series(1, 300), 0"
TOTAL = "select count(*), sum(id) from t"
RESET = "select phantom.reset_lost_shard(shard) from phantom.shards where state = 'lost'"
PROBE = "set statement_timeout = 2000; select pg_advisory_xact_lock(1)"
SETTINGS = ("phantomdb.election_timeout=1000", "phantomdb.cluster_timeout=60000", "max_prepared_transactions=5")


class LostGroups(stage.Stage):
    def found(self, groups: int) -> servers.Phantomd:
        """Starts three nodes whose groups have one replica each, and returns node 1, which leads the root group."""
        options = ["--peers", servers.peers(), "--http", "", *(word for setting in SETTINGS for word in ("--set", setting))]
        self.nodes: dict[int, servers.Phantomd] = {}
        for number in (1, 2, 3):
            disk = ["env", f"LD_PRELOAD={PHANTOMD.parent / 'tests/libstalling_disk.so'}", f"PHANTOMDB_STALL={self.folder}/stall{number}"]
            self.nodes[number] = servers.Phantomd(PHANTOMD, self.folder / f"node{number}", "--node-id", str(number), *options, wrapper=disk)
        for node in self.nodes.values():
            node.wait_until_ready()
        self.lead_with(1)
        self.sql(self.nodes[1], f"select phantom.set_goal('copies', '1'), phantom.set_goal('groups', '{groups}')")
        self.eventually(self.nodes[1], f"select count(distinct nodes), bool_and(state = 'ready') {GROUPS}", [f"{groups}|t"])
        return self.nodes[1]

    def lead_with(self, number: int) -> None:
        while self.sql(self.nodes[number], "select node from phantom.cluster where role = 'leader'") != [str(number)]:
            for node in self.nodes.values():
                psql(node, f"select phantom.transfer_leadership({number})")

    def stall(self, number: int, stalls: bool = True) -> None:
        sign = self.folder / f"stall{number}"
        sign.touch() if stalls else sign.unlink()

    def kill_node_3_during_ddl(self) -> None:
        """Leaves the commit of the schema `extra` undecided, because the group on node 3 never votes."""
        self.stall(3)
        self.enterContext(Client(self.nodes[2])).send("create schema extra")
        # A lock in the root group waits for the outcome once that group has the prepared commit.
        self.nodes[1].wait(lambda: "57014" in psql(self.nodes[1], PROBE).stderr, 60)
        self.nodes[3].kill()

    def lose_node_3_during_ddl(self) -> None:
        self.kill_node_3_during_ddl()
        self.eventually(self.nodes[1], "select reachable from phantom.cluster where node = 3", ["f"])
        self.eventually(self.nodes[1], "select phantom.remove_node(3, true)", [""])

    def test_a_reset_ends_undecided_ddl_and_lets_prepared_transactions_finish(self) -> None:
        node = self.found(3)
        self.sql(node, TABLE)
        [kept] = self.sql(node, "select count(*) from t join phantom.shards on shard = phantom.shard_of('t', id) where nodes <> '{3}'")
        self.sql(node, """begin; update t set n = 1 where id % 2 = 0; prepare transaction 'even';
            begin; update t set n = 2 where id % 2 = 1; prepare transaction 'odd'""")
        self.lose_node_3_during_ddl()
        self.eventually(node, "select count(*) from phantom.shards where state = 'lost'", ["1"])
        self.assertIn('55000: cannot reset the shard while transaction "even" is prepared', psql(self.nodes[2], RESET).stderr)
        self.sql(self.nodes[2], "commit prepared 'even'; rollback prepared 'odd'")
        self.sql(self.nodes[2], RESET)
        self.assertEqual(self.sql(node, "select count(*), bool_and(n = 1 - id % 2) from t; create schema extra"), [f"{kept}|t"])
        self.assertEqual(self.sql(node, "insert into t select generate_series(1, 300), 5 on conflict do nothing; update t set n = 6; " + TOTAL), ["300|45150"])

    def test_a_new_copy_restores_lost_rows_whose_versions_have_survived(self) -> None:
        publisher, node = self.start("publisher"), self.found(3)
        subscribe = f"create subscription s connection 'postgresql://postgres@127.0.0.1:{publisher.port}/postgres' publication p"
        create, fill = TABLE.split(";")
        self.sql(publisher, f"{create}; create publication p for table t; {fill}")
        self.sql(node, f"{create}; {subscribe}")
        self.eventually(node, TOTAL, ["300|45150"])
        # The versions stay on node 2.
        self.sql(node, "select phantom.move_shard(shard, 2, 3) from phantom.shards where nodes = '{2}'")
        self.eventually(node, "select bool_and(state = 'settled' and nodes <> '{2}') from phantom.shards", ["t"])
        self.nodes[3].kill()
        self.eventually(node, "select reachable from phantom.cluster where node = 3", ["f"])
        self.eventually(node, "select phantom.remove_node(3, true)", [""])
        self.eventually(node, "select bool_or(state = 'lost') from phantom.shards", ["t"])
        self.sql(node, RESET)
        self.assertNotEqual(self.sql(node, TOTAL), ["300|45150"])
        self.sql(node, subscribe.replace(" s ", " again "))
        self.eventually(node, TOTAL, ["300|45150"])

    def test_an_empty_lost_group_is_removed_despite_undecided_ddl(self) -> None:
        node = self.found(3)
        self.lose_node_3_during_ddl()
        self.eventually(node, f"select count(*), bool_and(state = 'ready' and nodes <> '{{3}}') {GROUPS}", ["3|t"])
        self.assertEqual(self.sql(node, f"create schema extra; {TABLE}; {TOTAL}"), ["300|45150"])

    def test_a_wiped_node_is_refused_while_its_only_replica_moves(self) -> None:
        self.found(2)
        watcher, source = sorted(map(int, self.sql(self.nodes[1], f"select nodes[1] {GROUPS}")))
        target, node, holder = 6 - watcher - source, self.nodes[watcher], self.nodes[source]
        self.lead_with(watcher)
        self.sql(node, TABLE)
        self.stall(target)
        self.sql(node, f"select phantom.move_shard(shard, {source}, {target}) from phantom.shards where nodes = '{{{source}}}'")
        holder.kill()
        self.stall(target, False)
        self.eventually(self.nodes[target], f"select count(*) {GROUPS} and state = 'unreachable'", ["1"])
        data = holder.folder / "data"
        data.rename(holder.folder / "unmounted")
        holder.launch()
        holder.wait(lambda: "has the only copy of a shard" in holder.log(), 60)
        holder.kill()
        shutil.rmtree(data)
        (holder.folder / "unmounted").rename(data)
        holder.launch()
        self.eventually(node, f"select count(*) {GROUPS} and nodes = '{{{target}}}'; {TOTAL}", ["1", "300|45150"])

    def test_damage_to_the_root_replica_keeps_the_other_replicas(self) -> None:
        node = self.found(3)
        damaged, layout = self.nodes[3], self.sql(node, LAYOUT)
        # The groups have no shards in the first life, and an undecided commit needs them in the last one.
        for life in (1, 2, 3):
            if life < 3:
                damaged.stop()
            else:
                self.kill_node_3_during_ddl()
                self.stall(3, False)
            for path in filter(pathlib.Path.is_file, (damaged.folder / "data" / "store").rglob("*")):
                path.write_bytes(b"\xff" * min(path.stat().st_size, 1 << 20))
            damaged.launch()
            if life == 1:
                self.eventually(damaged, f"select count(*), bool_and(state = 'ready') {GROUPS}", ["3|t"])
                self.sql(node, TABLE)
            self.eventually(damaged, f"select count(*) from phantom.cluster; {LAYOUT}; {TOTAL}", ["3", *layout, "300|45150"])
            self.assertTrue((damaged.folder / "data" / f"damaged-{life}" / "store").exists())
            self.assertEqual(self.sql(node, "update t set n = n + 1; select min(n) from t"), [str(life)])

    def test_lock_waits_are_visible_wherever_the_group_is_led(self) -> None:
        self.found(3)
        self.sql(self.nodes[1], TABLE)
        keys = self.sql(self.nodes[1], "select min(id) from t group by phantom.shard_of('t', id)")
        self.assertEqual(len(keys), 3)
        for node in self.nodes[1], self.nodes[2]:
            with Client(node) as holder, Client(node) as waiter:
                [holder_pid], [waiter_pid] = holder("select pg_backend_pid()"), waiter("select pg_backend_pid()")
                view = f"""select pg_blocking_pids({waiter_pid}), pg_blocking_pids({holder_pid});
                    select pid, granted from pg_locks where locktype = 'tuple' and relation = 't'::regclass order by granted;
                    select wait_event_type, wait_event from pg_stat_activity where pid = {waiter_pid}"""
                for key in keys:
                    self.assertEqual(holder(f"begin; update t set n = n + 1 where id = {key}"), [])
                    waiter.send(f"update t set n = n + 1 where id = {key}")
                    self.eventually(node, view, [f"{{{holder_pid}}}|{{}}", f"{waiter_pid}|f", f"{holder_pid}|t", "Lock|tuple"])
                    self.assertEqual(holder("commit"), [])
                    self.assertEqual(waiter.receive(), [])

    def test_a_busy_sequence_rarely_commits_in_the_root_group(self) -> None:
        node = self.found(2)
        self.sql(node, "create sequence s")
        self.sql(self.nodes[2], "select nextval('s')")
        position = "select position from phantom.cluster where node = 1"
        [before] = self.sql(node, position)
        self.assertEqual(self.sql(node, "select min(v), max(v) - min(v) from (select nextval('s') v from generate_series(1, 100000)) taken"), ["2|99999"])
        self.assertLess(int(self.sql(node, position)[0]) - int(before), 300)
        self.lead_with(2)
        self.assertEqual(self.sql(self.nodes[2], "select nextval('s') between 100002 and 400000"), ["t"])


if __name__ == "__main__":
    stage.main()
