#!/usr/bin/env python3
"""Measures the busiest node's cost for a commit in clusters of several sizes. docs/benchmarks/scaling.md has the method.

benchmarks/cluster/scaling.py build/release [--nodes 3,12] [--work updates,inserts] [--rounds 5] [--seconds 5]
benchmarks/cluster/scaling.py build/release --work tpcc --tpcc FOLDER     FOLDER has Percona's sysbench-tpcc scripts
"""

from __future__ import annotations

import argparse
import contextlib
import ctypes
import dataclasses
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import harness
import tpcc
from replication import sql, wait_for

CLIENTS = 36
COPIES = 3  # A cluster with no more nodes gets no groups by itself.
ROWS = 100_000
SETUP = {
    "updates": f"create table t (id int primary key, n bigint, filler text); insert into t select i, 0, repeat('x', 100) from generate_series(1, {ROWS}) i",
    "inserts": "create table t (id bigserial primary key, n bigint, filler text)",
}
SCRIPTS = {
    "updates": f"\\set id random(1, {ROWS})\nupdate t set n = n + 1 where id = :id;\n",
    "inserts": "insert into t (n, filler) values (0, repeat('x', 100));\n",
}
# Runs all clients for so many seconds, and returns the number of their commits.
Load = Callable[[int], int]


@dataclasses.dataclass
class Cost:
    microseconds: float
    bytes: float


def start_cluster(stack: contextlib.ExitStack, program: pathlib.Path, folder: pathlib.Path, size: int) -> list[harness.Phantomd]:
    peers = ",".join(f"{number}=127.0.0.1:{harness.free_port()}" for number in range(1, size + 1))
    # Twelve nodes share this machine, so each gets a share of its memory and time to answer.
    options = ["--http", "", "--peers", peers, "--set", "phantomdb.query_memory=1200", "--set", "phantomdb.election_timeout=3000"]
    options += ["--set", "phantomdb.cluster_timeout=30000"]
    nodes = [harness.Phantomd(program, folder / f"node{number}", "--node-id", str(number), *options) for number in range(1, size + 1)]
    for node in nodes:
        stack.callback(node.kill)
    for node in nodes:
        node.wait_until_ready()
    return nodes


def url_of(node: harness.Phantomd) -> str:
    return f"postgresql://postgres@127.0.0.1:{node.port}/postgres?sslmode=disable&gssencmode=disable"


def pgbench(nodes: list[harness.Phantomd], script: pathlib.Path) -> Load:
    def run(seconds: int) -> int:
        command = ["pgbench", "-n", "-M", "prepared", "-c", str(CLIENTS // len(nodes)), "-T", str(seconds), "-f", str(script)]
        clients = [subprocess.Popen([*command, url_of(node)], stdout=subprocess.PIPE, text=True) for node in nodes]
        reports = [client.communicate()[0] for client in clients]
        if any(client.returncode for client in clients) or not all("failed transactions: 0 " in report for report in reports):
            raise SystemExit("a transaction failed")
        return sum(int(re.findall(r"actually processed: (\d+)", report)[0]) for report in reports)

    return run


def processor_microseconds(pid: int) -> float:
    """Reads the process's own clock. The ticks in /proc are too coarse for the maximum of twelve small figures."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) != 0:
        raise SystemExit("a node has stopped")
    return time.clock_gettime(clock.value) * 1e6


def spent(nodes: list[harness.Phantomd]) -> list[Cost]:
    """Returns each node's processor time so far, and the bytes that it has exchanged with the other nodes."""
    sockets = subprocess.run(["ss", "-HtinpO", "state", "established"], check=True, capture_output=True, text=True).stdout.splitlines()
    costs = []
    for node in nodes:
        pid = node.process.pid
        own = [line for line in sockets if f"pid={pid}," in line and not line.split()[2].endswith(f":{node.port}")]
        moved = sum(int(count) for line in own for count in re.findall(r"bytes_(?:sent|received):(\d+)", line))
        costs.append(Cost(processor_microseconds(pid), moved))
    return costs


def growth(nodes: list[harness.Phantomd], work: Load, seconds: int) -> tuple[list[Cost], float, int]:
    """Returns what each node has spent during the work, the seconds that it took, and its commits."""
    before, start = spent(nodes), time.monotonic()
    commits = work(seconds)
    after, duration = spent(nodes), time.monotonic() - start
    return [Cost(b.microseconds - a.microseconds, b.bytes - a.bytes) for a, b in zip(before, after, strict=True)], duration, commits


def rest(seconds: int) -> int:
    time.sleep(seconds)
    return 0


@dataclasses.dataclass
class Trial:
    """Has a running cluster with its load, and the results of its rounds."""

    nodes: list[harness.Phantomd]
    load: Load
    folder: pathlib.Path
    costs: list[Cost] = dataclasses.field(default_factory=list)
    rates: list[float] = dataclasses.field(default_factory=list)

    def run_round(self, seconds: int, idle: list[Cost], idle_seconds: float) -> None:
        costs, duration, commits = growth(self.nodes, self.load, seconds)
        share = duration / idle_seconds
        pairs = list(zip(costs, idle, strict=True))
        microseconds = max(busy.microseconds - quiet.microseconds * share for busy, quiet in pairs)
        moved = max(busy.bytes - quiet.bytes * share for busy, quiet in pairs)
        self.costs.append(Cost(microseconds / commits, moved / commits))
        self.rates.append(commits / duration)

    def median(self) -> Cost:
        return Cost(statistics.median(cost.microseconds for cost in self.costs), statistics.median(cost.bytes for cost in self.costs))


def measure(trials: list[Trial], rounds: int, seconds: int) -> None:
    """Loads the clusters in turns."""
    time.sleep(3)
    idling = [growth(trial.nodes, rest, 3) for trial in trials]
    for _ in range(rounds):
        for trial, (idle, idle_seconds, _) in zip(trials, idling, strict=True):
            trial.run_round(seconds, idle, idle_seconds)


def await_balance(url: str, load: Load, most_seconds: int) -> None:
    """Keeps up the load until the shards have stayed where they are for longer than the rebalancer needs to react."""
    layout = "select string_agg(shard || ':' || raft_group || ':' || state, ',' order by shard) from phantom.shards"
    step, calm_seconds = 10, 50
    start = changed = time.monotonic()
    known = sql(url, layout)
    while time.monotonic() - changed < calm_seconds and time.monotonic() - start < most_seconds:
        load(step)
        if (now := sql(url, layout)) != known:
            known, changed = now, time.monotonic()


def prepare(stack: contextlib.ExitStack, arguments: argparse.Namespace, work: str, size: int) -> Trial:
    folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
    nodes = start_cluster(stack, arguments.build.resolve() / "phantomd", folder, size)
    url = url_of(nodes[0])
    if arguments.fixed_groups:
        sql(url, f"select phantom.set_goal('groups', '{size}')")
        wait_for(url, f"select count(*) = {size} from phantom.groups where raft_group > 0 and state = 'ready'")
    if work == "tpcc":
        tpcc.load(arguments.tpcc, folder, nodes[0].port, arguments.shrink)
        load = tpcc.clients(folder, [node.port for node in nodes], CLIENTS)
    else:
        sql(url, SETUP[work])
        (folder / "script").write_text(SCRIPTS[work])
        load = pgbench(nodes, folder / "script")
    if arguments.fixed_groups or size <= COPIES:
        load(arguments.seconds)
    else:
        await_balance(url, load, arguments.warm_up)
    return Trial(nodes, load, folder)


def run_work(arguments: argparse.Namespace, work: str) -> None:
    with contextlib.ExitStack() as stack:
        trials = [prepare(stack, arguments, work, int(size)) for size in arguments.nodes.split(",")]
        measure(trials, arguments.rounds, arguments.seconds)
        first = trials[0].median()
        for trial in trials:
            cost, url = trial.median(), url_of(trial.nodes[0])
            columns = [work, str(len(trial.nodes)), sql(url, "select count(distinct raft_group) from phantom.shards")]
            columns += [f"{cost.microseconds:.0f}", f"{cost.microseconds / first.microseconds:.2f}"]
            columns += [f"{cost.bytes:.0f}", f"{cost.bytes / first.bytes:.2f}", f"{statistics.median(trial.rates):.0f}"]
            print(f"| {' | '.join(columns)} |", flush=True)
            if work == "tpcc":
                tpcc.check(url)
        if work == "tpcc" and arguments.kills > 0:
            tpcc.check_after_faults(trials[-1].folder, trials[-1].nodes, url_of, arguments.kills)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--nodes", default="3,6,9,12")
    parser.add_argument("--work", default="updates,inserts")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--warm-up", type=int, default=300, help="the longest wait for the rebalancer, in seconds")
    parser.add_argument("--fixed-groups", action="store_true", help="set the goal groups to the number of nodes, and do not wait")
    parser.add_argument("--tpcc", type=pathlib.Path)
    parser.add_argument("--shrink", type=int, choices=(1, 10), default=1, help="divide TPC-C's items, customers and orders by this")
    parser.add_argument("--kills", type=int, default=6, help="after TPC-C's rounds, kill so many nodes while shards move")
    arguments = parser.parse_args()
    print("| Work | Nodes | Groups with shards | µs | Ratio | Bytes | Ratio | Commits a second |\n|---|--:|--:|--:|--:|--:|--:|--:|")
    for work in arguments.work.split(","):
        run_work(arguments, work)


if __name__ == "__main__":
    main()
