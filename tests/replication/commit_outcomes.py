#!/usr/bin/env python3
"""Clients of followers learn the true outcome of their commits to a table with a change feed when the leader is killed.

PHANTOMDB_LONG_TESTS=1 kills more leaders.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import os
import threading
import time
from collections.abc import Callable

import stage
from stage import PHANTOMD, Client, servers

KILLS = 12 if os.environ.get("PHANTOMDB_LONG_TESTS") == "1" else 2
CLIENTS_PER_FOLLOWER = 6
COUNTERS = 2 * CLIENTS_PER_FOLLOWER * KILLS
UNKNOWN = "08007"
NOT_COMMITTED = "40001", "57P03"


@dataclasses.dataclass
class Counter:
    """One client increments this row, so each answer must follow from the answers before it."""

    row: int
    in_block: bool
    committed: int = 0
    unknown: int = 0
    last_answer: str = ""

    def increment(self, client: Client) -> None:
        """The server retries an autocommit statement after 40001 by itself, and reports that error for a COMMIT."""
        update = f"update counters set n = n + 1 where id = {self.row}"
        errors = client(f"begin; {update}; commit" if self.in_block else update)
        self.last_answer = errors[0] if errors else "no error"
        if not errors:
            self.committed += 1
        elif errors == [UNKNOWN]:
            self.unknown += 1
        else:
            assert errors[0] in NOT_COMMITTED, errors

    def run(self, client: Client, stop: threading.Event) -> None:
        while not stop.is_set():
            self.increment(client)


class CommitOutcomes(stage.Stage):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = servers.cluster(PHANTOMD, self.folder, "--set", "phantomdb.cluster_timeout=60000")

    def retry(self, text: str) -> None:
        """Runs `text` in one transaction. An election can interrupt it on a busy machine, so it must be idempotent."""
        self.eventually(self.nodes[0], f"begin; {text}; commit; select 'done'", ["done"])

    def create_counters(self) -> None:
        self.retry("create table if not exists counters (id int primary key, n int) with (keep_changes = '1 day')")
        self.retry(f"insert into counters select i, 0 from generate_series(0, {COUNTERS - 1}) i on conflict do nothing")

    def kill_under_load(self, leader: servers.Phantomd, first_row: int) -> list[Counter]:
        followers = [node for node in self.nodes if node is not leader] * CLIENTS_PER_FOLLOWER
        counters = [Counter(first_row + i, in_block=i % 4 < 2) for i in range(len(followers))]
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(counters)) as pool, contextlib.ExitStack() as stack:
            clients = [stack.enter_context(Client(node)) for node in followers]
            stack.callback(stop.set)
            runs = [pool.submit(counter.run, client, stop) for counter, client in zip(counters, clients, strict=True)]
            deadline = time.monotonic() + 100
            while min(counter.committed for counter in counters) < 10 and not any(run.done() for run in runs):
                self.assertLess(time.monotonic(), deadline, "the clients do not commit")
                time.sleep(0.01)
            stage.kill(leader)
            stop.set()
            for run in runs:
                run.result(timeout=200)
        leader.launch()
        leader.wait_until_ready()
        return counters

    def check_outcomes(self, find_leader: Callable[[], servers.Phantomd]) -> None:
        for kill in range(KILLS):
            leader = find_leader()
            counters = self.kill_under_load(leader, kill * 2 * CLIENTS_PER_FOLLOWER)
            self.eventually(leader, "select count(*) from counters", [str(COUNTERS)])
            values = [int(value) for value in self.sql(leader, "select n from counters order by id")]
            wrong = [
                f"row {counter.row} is {values[counter.row]} after {counter.committed} commits; "
                f"the last {'COMMIT' if counter.in_block else 'autocommit statement'} gave {counter.last_answer}"
                for counter in counters
                if not counter.committed <= values[counter.row] <= counter.committed + counter.unknown
            ]
            self.assertEqual(wrong, [])

    def test_with_one_group(self) -> None:
        self.create_counters()
        self.check_outcomes(lambda: self.leader_of(self.nodes))

    def test_in_the_root_group_beside_other_groups(self) -> None:
        self.create_counters()
        self.retry("create table if not exists sharded (id int primary key) with (shard_by = 'hash(id)')")
        self.eventually(self.nodes[0], "select count(*) > 0 from phantom.groups where raft_group > 0 and state = 'ready'", ["t"])
        self.check_outcomes(lambda: self.leader_of(self.nodes))

    def test_in_other_groups(self) -> None:
        servers.use_groups(self.nodes[0], 2)
        self.create_counters()

        def group_leader() -> servers.Phantomd:
            query = "select leader from phantom.groups where raft_group > 0 and leader is not null"
            deadline = time.monotonic() + 100
            while not (leaders := stage.psql(self.leader_of(self.nodes), query).stdout.split()):
                self.assertLess(time.monotonic(), deadline, "no group has a leader")
            return self.nodes[int(leaders[0]) - 1]

        self.check_outcomes(group_leader)


if __name__ == "__main__":
    stage.main()
