#!/usr/bin/env python3
"""Measures two builds of PhantomDB beside each other: is the new one slower?

    benchmarks/beside.py OLD NEW               folders with phantomd and phantomdb_benchmarks, as build/release has them
    taskset -c 0 benchmarks/beside.py OLD NEW --rounds 99 --seconds 0.1      many short turns on one core show smaller differences

Builds take turns in random order, the old one twice in each round. A line for each figure: the median of the rounds' ratios of new to old
(more than 1: faster), and of old to old, which is what the machine itself adds.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import operator
import os
import pathlib
import random
import re
import shutil
import statistics
import subprocess
import tempfile
from collections.abc import Iterator, Sequence

import harness

LIBRARY_FILTER = "--benchmark_filter=-raft|sqlite|loop"
PGBENCH_RUNS = [
    (script, protocol, clients)
    for script, protocol in (("select-only", "simple"), ("select-only", "prepared"), ("tpcb-like", "prepared"))
    for clients in (1, 8)
]
# Two servers of one build can differ by 4 % for as long as they run. More rounds do not even that out; more servers do.
ROUNDS_A_SERVER = 11

Samples = dict[str, dict[str, list[float]]]  # speeds, by what is measured and by build


def library_speeds(build: pathlib.Path, scratch: str, seconds: float) -> dict[str, float]:
    """Calls a second of each benchmark of the embedded database; of the processor, but for what waits for the disk."""
    report = pathlib.Path(scratch) / "report.json"
    subprocess.run(
        [
            build / "phantomdb_benchmarks",
            LIBRARY_FILTER,
            f"--benchmark_min_time={seconds / 4}",
            f"--benchmark_out={report}",
            "--benchmark_out_format=json",
        ],
        env={**os.environ, "PHANTOMDB_BENCHMARK_FOLDER": scratch},
        check=True,
        capture_output=True,
    )
    speeds = {}
    for one in json.loads(report.read_text())["benchmarks"]:
        clock = "real_time" if one["name"].endswith("/real_time") else "cpu_time"
        speeds[one["name"]] = 1e9 / one[clock]
    return speeds


@contextlib.contextmanager
def server(build: pathlib.Path, folder: pathlib.Path, wrapper: Sequence[str] = ()) -> Iterator[tuple[int, int]]:
    """A phantomd of this build; gives its port and its process id."""
    started = harness.Phantomd(build / "phantomd", folder, fsync=True, wrapper=wrapper)
    try:
        yield started.port, started.process.pid
    finally:
        started.stop()


def pgbench(port: int, *arguments: str) -> str:
    program = shutil.which("pgbench") or harness.POSTGRES_15 / "pgbench"
    where = ["-h", "127.0.0.1", "-p", str(port), "-U", "postgres"]
    done = subprocess.run([program, *where, *arguments, "postgres"], check=True, capture_output=True, text=True)
    return done.stdout


def server_speed(port: int, script: str, protocol: str, clients: int, transactions: float) -> float:
    each = max(1, round(transactions / clients))
    told = pgbench(port, "-n", "-b", script, "-M", protocol, "-c", str(clients), "-t", str(each))
    found = re.search(r"tps = ([0-9.]+)", told)
    if not found:
        raise SystemExit(told)
    return float(found[1])


def measure(builds: dict[str, pathlib.Path], rounds: range, seconds: float, scale: int, samples: Samples) -> None:
    """Starts a server of each build, and adds what these rounds give to `samples`."""
    with contextlib.ExitStack() as running:
        scratch = pathlib.Path(running.enter_context(tempfile.TemporaryDirectory(dir=builds["new"])))
        folders = {name: scratch / name.replace(" ", "_") for name in builds}
        ports = {}
        for name in random.sample(list(builds), len(builds)):
            folders[name].mkdir()
            ports[name], _ = running.enter_context(server(builds[name], folders[name]))
            pgbench(ports[name], "-i", "-s", str(scale))
        # A number of transactions, because pgbench takes no time below a second.
        lengths = {run: seconds * max(server_speed(port, *run, 2000) for port in ports.values()) for run in PGBENCH_RUNS}
        for number in rounds:
            print(f"round {number + 1}", flush=True)
            for name in random.sample(list(builds), len(builds)):
                for what, speed in library_speeds(builds[name], str(folders[name]), seconds).items():
                    samples.setdefault(what, {}).setdefault(name, []).append(speed)
            for run, transactions in lengths.items():
                by_build = samples.setdefault("pgbench {}, {}, {} clients".format(*run), {})
                for name in random.sample(list(builds), len(builds)):
                    by_build.setdefault(name, []).append(server_speed(ports[name], *run, transactions))


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("old", type=pathlib.Path)
    options.add_argument("new", type=pathlib.Path)
    options.add_argument("--rounds", type=int, default=11)
    options.add_argument("--seconds", type=float, default=1)
    options.add_argument("--scale", type=int, default=10, help="of pgbench's tables; at 1 they are all in the cache")
    chosen = options.parse_args()

    builds = {"old": chosen.old.resolve(), "new": chosen.new.resolve(), "old again": chosen.old.resolve()}
    samples: Samples = {}
    for first in range(0, chosen.rounds, ROUNDS_A_SERVER):
        measure(builds, range(first, min(first + ROUNDS_A_SERVER, chosen.rounds)), chosen.seconds, chosen.scale, samples)
    print(f"{'':60} new/old  old/old")
    for what, by_build in samples.items():
        if len(by_build) == len(builds):
            new, again = (statistics.median(map(operator.truediv, by_build[name], by_build["old"])) for name in ("new", "old again"))
            print(f"{what:60} {new:7.3f}  {again:7.3f}")


if __name__ == "__main__":
    main()
