#!/usr/bin/env python3
"""Measures two builds of PhantomDB beside each other: is the new one slower?

    benchmarks/beside.py OLD NEW               folders with phantomd and phantomdb_benchmarks, as build/release has them
    benchmarks/beside.py OLD NEW --rounds 21 --seconds 2

Builds take turns, round by round, the old one twice in each. A line for each figure: the median of new to old (more than 1: faster), and
of old to old, which is what the machine itself adds.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator

PGBENCH_RUNS = [(protocol, clients) for protocol in ("simple", "prepared") for clients in (1, 8)]


def library_speeds(build: pathlib.Path, scratch: str, seconds: float) -> dict[str, float]:
    """Calls a second of each benchmark of the embedded database; of the processor, but for what waits for the disk."""
    report = pathlib.Path(scratch) / "report.json"
    subprocess.run(
        [
            build / "phantomdb_benchmarks",
            "--benchmark_filter=-raft|sqlite|loop",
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
def server(build: pathlib.Path, folder: pathlib.Path) -> Iterator[int]:
    """A phantomd of this build with pgbench's tables; gives its port."""
    port_file = folder / "port"
    with (folder / "log").open("w") as log:
        process = subprocess.Popen(
            [build / "phantomd", "--data", folder / "data", "--listen", "127.0.0.1:0", "--port-file", port_file],
            stderr=log,
        )
        try:
            while not port_file.exists():
                if process.poll() is not None:
                    raise SystemExit((folder / "log").read_text())
                time.sleep(0.01)
            yield int(port_file.read_text())
        finally:
            process.terminate()
            process.wait()


def pgbench(port: int, *arguments: str) -> str:
    program = shutil.which("pgbench") or "/usr/lib/postgresql/15/bin/pgbench"
    where = ["-h", "127.0.0.1", "-p", str(port), "-U", "postgres"]
    done = subprocess.run([program, *where, *arguments, "postgres"], check=True, capture_output=True, text=True)
    return done.stdout


def server_speeds(port: int, seconds: float) -> dict[str, float]:
    speeds = {}
    runs = [("select-only", *run) for run in PGBENCH_RUNS] + [("tpcb-like", "prepared", clients) for clients in (1, 8)]
    for script, protocol, clients in runs:
        told = pgbench(port, "-n", "-b", script, "-M", protocol, "-c", str(clients), "-T", str(max(1, round(seconds))))
        found = re.search(r"tps = ([0-9.]+)", told)
        if not found:
            raise SystemExit(told)
        speeds[f"pgbench {script}, {protocol}, {clients} clients"] = float(found[1])
    return speeds


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("old", type=pathlib.Path)
    options.add_argument("new", type=pathlib.Path)
    options.add_argument("--rounds", type=int, default=11)
    options.add_argument("--seconds", type=float, default=1)
    options.add_argument("--scale", type=int, default=10, help="of pgbench's tables; at 1 they are all in the cache")
    chosen = options.parse_args()

    builds = {"old": chosen.old, "new": chosen.new, "old again": chosen.old}
    samples: dict[str, dict[str, list[float]]] = {}
    with contextlib.ExitStack() as running:
        scratch = pathlib.Path(running.enter_context(tempfile.TemporaryDirectory(dir=chosen.new)))
        ports = {}
        for name, build in builds.items():
            folder = scratch / name.replace(" ", "_")
            folder.mkdir()
            ports[name] = running.enter_context(server(build.resolve(), folder))
            pgbench(ports[name], "-i", "-s", str(chosen.scale))
        for number in range(chosen.rounds):
            print(f"round {number + 1} of {chosen.rounds}", flush=True)
            turn = list(builds) if number % 2 == 0 else list(reversed(builds))
            for name in turn:
                files = scratch / name.replace(" ", "_")
                speeds = library_speeds(builds[name].resolve(), str(files), chosen.seconds)
                speeds |= server_speeds(ports[name], chosen.seconds)
                for what, speed in speeds.items():
                    samples.setdefault(what, {}).setdefault(name, []).append(speed)
    print(f"{'':60} new/old  old/old")
    for what, by_build in samples.items():
        median = {name: statistics.median(of) for name, of in by_build.items()}
        if len(median) == len(builds):
            print(f"{what:60} {median['new'] / median['old']:7.3f}  {median['old again'] / median['old']:7.3f}")


if __name__ == "__main__":
    main()
