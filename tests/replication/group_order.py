#!/usr/bin/env python3
"""With several Raft groups, snapshots and sequences follow real time, and changes of shards let open writers end."""

from __future__ import annotations

import time

import stage
from faulty_cluster import FaultyCluster
from stage import Client, servers

CALLS = "select sum(value) from phantom.metrics where name ~ 'phantomdb_cluster_(oracle_requests|group_calls)_total'"


class GroupOrder(FaultyCluster):
    def setUp(self) -> None:
        super().setUp()
        self.found(3, *servers.STEADY)
        self.keys = self.keys_by_leader()
        self.root = self.root_leader()
        self.far = self.root % 3 + 1
        self.near_client, self.far_client, self.third_client = (
            self.enterContext(Client(self.nodes[number])) for number in (self.root, self.far, self.far % 3 + 1))

    def test_a_serializable_snapshot_shows_no_later_commit_without_an_earlier_one(self) -> None:
        x, y = self.keys[self.root], self.keys[self.far]
        reader = self.enterContext(Client(self.nodes[self.root]))
        calls = self.far_client(CALLS)
        for n in range(40):
            begin = f"begin isolation level serializable {'read only' if n % 2 else ''}"
            self.assertEqual(reader(f"{begin}; select n from t where id = {x}"), [str(n)])
            self.assertEqual(self.near_client(f"update t set n = n + 1 where id = {x}"), [])
            self.assertEqual(self.far_client(f"update t set n = n + 1 where id = {y}"), [])
            self.assertEqual(reader(f"select n from t where id = {y}; commit"), [str(n)])
        # The writer's node leads the row's group. Reading the metrics makes a few calls of its own.
        self.assertLess(float(self.far_client(CALLS)[0]) - float(calls[0]), 10)

    def test_no_node_goes_on_with_its_block_after_a_sequence_is_set(self) -> None:
        insert = "insert into numbered default values"
        self.assertEqual(self.near_client("create table numbered (id serial primary key)"), [])
        for reset in ("truncate numbered restart identity", "delete from numbered; alter sequence numbered_id_seq restart",
                      "delete from numbered; do 'begin perform setval(''numbered_id_seq'', 1, false); end'"):
            for name, client in ("leader", self.near_client), ("follower", self.third_client):
                with self.subTest(reset, on=name):
                    self.assertEqual(self.far_client("insert into numbered select from generate_series(1, 150)"), [])
                    self.assertEqual(client(reset), [])
                    self.assertEqual(self.far_client(f"{insert} returning id"), ["1"])
                    self.assertEqual(client("insert into numbered select from generate_series(1, 1000)"), [])

        with self.subTest("a small sequence loses no values"):
            self.near_client("create sequence small maxvalue 300")
            clients = self.near_client, self.far_client, self.third_client
            values = [value for client in clients * 2 for value in client("select nextval('small') from generate_series(1, 50)")]
            self.assertEqual(values, [str(value) for value in range(1, 301)])

    def test_splits_and_moves_let_an_open_writer_end(self) -> None:
        with self.subTest("a split does not deadlock with a colocated table"):
            child = "create table child (id int primary key references t) with (beside = 't'); insert into child select id from t"
            self.assertEqual(self.far_client(f"begin; {child}"), [])
            self.near_client.send("select phantom.split('t', 200) > 0")
            self.eventually(self.nodes[self.root], "select count(*) from pg_stat_activity where state = 'active' and query ~ '^select phantom.split'", ["1"])
            time.sleep(0.5)  # The split reaches its wait. The assertions also hold if it does not.
            self.assertEqual(self.far_client("commit"), [])
            self.assertEqual(self.near_client.receive(), ["t"])

        with self.subTest("a postponed move blocks no other writer"):
            self.assertEqual(self.far_client("begin; update t set n = 1 where id % 2 = 0"), [])
            self.near_client("select phantom.set_goal('groups', '2')")
            self.eventually(self.nodes[self.root], "select count(*) from phantom.groups where state = 'surplus'", ["1"])
            self.third_client("set lock_timeout = 400")

            def write_until_postponed() -> bool:
                self.assertEqual(self.third_client("begin; update t set n = 2 where id % 10 = 1; rollback"), [])
                time.sleep(0.3)
                return "postponed" in self.nodes[self.root].log()

            self.nodes[self.root].wait(write_until_postponed, stage.scaled(100))
            self.assertEqual(self.far_client("commit"), [])
            self.eventually(self.nodes[self.root], "select count(distinct raft_group) from phantom.shards", ["2"])


if __name__ == "__main__":
    stage.main()
