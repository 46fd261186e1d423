#!/usr/bin/env python3
"""Counts the instructions that two builds of PhantomDB need for the same work, for differences that are too small to be timed.

    benchmarks/instructions.py OLD NEW         folders as for beside.py; needs valgrind

The work is that of beside.py. What the kernel does, and what a program waits for, is not counted. For a benchmark of the library
that starts threads, what these do before its loop is counted, too.
"""

from __future__ import annotations

import argparse
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from beside import LIBRARY_FILTER, pgbench, server

TRANSACTIONS = 2000


def callgrind(folder: pathlib.Path, *options: str) -> list[str]:
    return ["valgrind", "--quiet", "--tool=callgrind", f"--callgrind-out-file={folder}/counts", *options]


def last_count(folder: pathlib.Path) -> int:
    """Of the newest dump."""
    newest = max(folder.glob("counts.*"), key=lambda dump: int(dump.suffix[1:]))
    return int(re.findall(r"^summary: (\d+)", newest.read_text(), re.MULTILINE)[0])


def library_counts(build: pathlib.Path, scratch: pathlib.Path) -> dict[str, float]:
    """Instructions an iteration, for each benchmark of the embedded database."""
    program = str(build / "phantomdb_benchmarks")
    counts = {}
    for name in subprocess.check_output([program, "--benchmark_list_tests", LIBRARY_FILTER], text=True).split():
        folder = pathlib.Path(tempfile.mkdtemp(dir=scratch))
        loop = ["--zero-before=benchmark::State::StartKeepRunning()", "--dump-before=benchmark::State::FinishKeepRunning()"]
        report = subprocess.check_output(
            [*callgrind(folder, *loop), program, f"--benchmark_filter=^{name}$", "--benchmark_min_time=1", "--benchmark_format=json"],
            env={**os.environ, "PHANTOMDB_BENCHMARK_FOLDER": str(folder)},
        )
        counts[name] = last_count(folder) / json.loads(report)["benchmarks"][0]["iterations"]
    return counts


def server_counts(build: pathlib.Path, scratch: pathlib.Path) -> dict[str, float]:
    """Instructions a transaction of one client, in all threads of the server."""
    folder = pathlib.Path(tempfile.mkdtemp(dir=scratch))
    counts = {}
    with server(build, folder, callgrind(folder, "--instr-atstart=no")) as (port, process):

        def tell(*words: str) -> None:
            subprocess.run(["callgrind_control", *words, str(process)], check=True, capture_output=True)

        pgbench(port, "-i")
        tell("--instr=on")
        for script, protocol in ("select-only", "simple"), ("select-only", "prepared"), ("tpcb-like", "prepared"):
            run = ["-n", "-b", script, "-M", protocol, "-t", str(TRANSACTIONS), "--random-seed=1"]
            pgbench(port, *run)  # fills caches
            tell("--zero")
            pgbench(port, *run)
            tell("--dump")
            counts[f"pgbench {script}, {protocol}"] = last_count(folder) / TRANSACTIONS
    return counts


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("old", type=pathlib.Path)
    options.add_argument("new", type=pathlib.Path)
    chosen = options.parse_args()
    if not shutil.which("valgrind"):
        raise SystemExit("valgrind is missing: apt-get install valgrind")

    print(f"{'':40} {'old':>12} {'new':>12}     more")
    with tempfile.TemporaryDirectory(dir=chosen.new.resolve()) as scratch:
        for count in library_counts, server_counts:
            old, new = (count(build.resolve(), pathlib.Path(scratch)) for build in (chosen.old, chosen.new))
            for what in (what for what in old if what in new):
                print(f"{what:40} {old[what]:12,.0f} {new[what]:12,.0f}  {new[what] / old[what] - 1:+7.1%}", flush=True)


if __name__ == "__main__":
    main()
