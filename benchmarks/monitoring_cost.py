#!/usr/bin/env python3
"""Measures what statistics and counters of statements cost a point read over the wire (pgbench -S). The aim is at most 1 %.

    benchmarks/monitoring_cost.py --phantomd build/release/phantomd

One server; runs with phantomdb.track_statements on, off and off again take turns. A line for each protocol and number of clients: the
median cost of on against off, and that of off against off, which is what the machine itself adds.
"""

from __future__ import annotations

import argparse
import os
import pathlib
import re
import statistics
import tempfile

from beside import PGBENCH_RUNS, pgbench, server

SETTINGS = ("on", "off", "off")


def reads_per_second(port: int, tracking: str, options: list[str]) -> float:
    os.environ["PGOPTIONS"] = f"-c phantomdb.track_statements={tracking}"
    return float(re.findall(r"tps = ([\d.]+)", pgbench(port, "-n", "-S", *options))[0])


def measure(port: int, rounds: int, options: list[str]) -> str:
    speeds: list[list[float]] = [[] for _ in SETTINGS]
    for first in range(rounds):
        for step in range(len(SETTINGS)):
            turn = (first + step) % len(SETTINGS)
            speeds[turn].append(reads_per_second(port, SETTINGS[turn], options))
    on, off, again = speeds
    cost, noise = (statistics.median(a / b - 1 for a, b in zip(off, other, strict=True)) for other in (on, again))
    return f"{statistics.median(on):8.0f} reads/s   cost {cost:+.2%}   noise {noise:+.2%}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomd", type=pathlib.Path, default="build/release/phantomd")
    parser.add_argument("--rounds", type=int, default=45)
    parser.add_argument("--reads", type=int, default=8000, help="in each run; short runs see the same state of the machine")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        (folder / "phantomd").symlink_to(arguments.phantomd.resolve())
        with server(folder, folder) as port:
            pgbench(port, "-i", "-q")
            for protocol, clients in PGBENCH_RUNS:
                options = ["-M", protocol, "-c", str(clients), "-t", str(max(arguments.reads // clients, 1))]
                print(f"{protocol:8} clients {clients}", measure(port, arguments.rounds, options), flush=True)


if __name__ == "__main__":
    main()
