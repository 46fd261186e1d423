#!/usr/bin/env python3
"""Large and prepared transactions in three Raft groups stay whole through kills and moves, and large ones fit in little memory."""

from __future__ import annotations

import concurrent.futures
import pathlib
import random
import re
import time

import stage
from ledger import SAFE_TO_RETRY, SUCCESS, Ledger, answer_of
from stage import PHANTOMD, psql, servers

ROWS = 30_000
WHOLE = "select count(*), max(round) - min(round) from t"


def peak_megabytes(node: servers.Phantomd) -> int:
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text(encoding="ascii")
    return int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) // 1024


class GroupKills(stage.Stage):
    def start_groups(self, *settings: str) -> None:
        options = [word for setting in ("phantomdb.on_follower=serve", *settings) for word in ("--set", setting)]
        self.nodes = servers.cluster(PHANTOMD, self.folder, *servers.STEADY, *options)
        servers.use_groups(self.nodes[0], 3)

    def test_a_transaction_is_larger_than_memory(self) -> None:
        self.start_groups("phantomdb.query_memory=192")
        load = "insert into t select g, repeat(md5(g::text), 32) from generate_series(1, 400000) g"
        self.sql(self.nodes[0], f"create table t (id int primary key, pad text); {load}")
        self.assertEqual(self.sql(self.nodes[1], "select count(*), sum(length(pad)) from t"), ["400000|409600000"])
        peaks = [peak_megabytes(node) for node in self.nodes]
        print("peak MB of the nodes:", peaks)
        self.assertLess(max(peaks), 300)

    def test_kills_leave_no_part_of_a_transaction(self) -> None:
        self.start_groups("max_prepared_transactions=10")
        self.sql(self.nodes[0], f"create table t (id int primary key, round bigint); insert into t select generate_series(1, {ROWS}), 0")
        chance, ledger = random.Random(1), Ledger()
        # Each attempt increments its own decimal digit, so the rows show how often it was applied.
        update = "set phantomdb.operator_memory = 64; begin; update t set round = round + {}; {}"
        endings = "commit", "prepare transaction 'p';\n\\echo prepared\ncommit prepared 'p'"
        start = time.monotonic()
        self.sql(self.nodes[0], update.format(1, "commit"))
        seconds = time.monotonic() - start
        ledger.record(0, SUCCESS)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for attempt in range(1, 11):
                run = pool.submit(psql, chance.choice(self.nodes), update.format(10**attempt, endings[(attempt - 1) % 2]))
                time.sleep(chance.uniform(0.3, 1.1) * seconds)
                stage.crash(chance.choice(self.nodes))
                answer, was_prepared = answer_of(run.result()), "prepared" in run.result().stdout
                if was_prepared and answer in SAFE_TO_RETRY:
                    self.eventually(self.nodes[1], "select gid from pg_prepared_xacts", ["p"])
                ledger.record(attempt, SUCCESS if was_prepared else answer)  # The loop below commits what is prepared.
                # A prepared transaction may still appear when its outcome is recovered.
                deadline = time.monotonic() + 100
                while psql(self.nodes[0], "set lock_timeout = 500; select from t where id < 30 for update").returncode != 0:
                    self.assertLess(time.monotonic(), deadline)
                    psql(self.nodes[1], "commit prepared 'p'")
                self.eventually(self.nodes[2], WHOLE, [f"{ROWS}|0"])
        [digits] = self.sql(self.nodes[1], "select min(round) from t")
        ledger.check(lambda: {str(attempt): int(digit) for attempt, digit in enumerate(reversed(digits))})
        self.assertEqual(self.sql(self.nodes[0], "select * from pg_prepared_xacts; select * from phantomdb_check()"), [])

    def test_shards_move_beside_large_commits_and_index_builds(self) -> None:
        self.start_groups()
        rows = ROWS // 5
        self.sql(self.nodes[0], f"create table t (id int primary key, round int); insert into t select generate_series(1, {rows}), 0")
        build = "create index concurrently i on t (round); select * from phantomdb_check(); drop index i"
        rounds = 0
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for groups in 4, 2:
                self.sql(self.nodes[0], f"select phantom.set_goal('groups', '{groups}')")
                deadline = time.monotonic() + 200
                while self.sql(self.nodes[0], "select count(distinct raft_group) from phantom.shards") != [str(groups)]:
                    self.assertLess(time.monotonic(), deadline)
                    building = pool.submit(psql, self.nodes[1], build)
                    update = psql(self.nodes[2], "set phantomdb.operator_memory = 64; update t set round = round + 1")
                    rounds += 1
                    for run in update, building.result():
                        self.assertEqual((run.stdout, run.stderr), ("", ""))
                    time.sleep(0.5)  # A hand-over needs a moment without writers.
        self.assertEqual(self.sql(self.nodes[0], f"{WHOLE}; select min(round) from t; select * from phantomdb_check()"), [f"{rows}|0", str(rounds)])


if __name__ == "__main__":
    stage.main()
