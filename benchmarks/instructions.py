#!/usr/bin/env python3
"""Counts the instructions that a build of PhantomDB needs for the work of beside.py, and compares them. It needs valgrind.

    benchmarks/instructions.py benchmarks/instructions/edef1d18.json NEW     compares a build with recorded counts
    benchmarks/instructions.py OLD NEW                                       compares two builds
    benchmarks/instructions.py --record FILE NEW                             records the counts of a build

A build is a folder with phantomd and phantomdb_benchmarks. The exit status is 1 if a count is more than 5 % higher or is
missing, and 2 if the builds cannot be compared. The kernel's instructions and all waits are not counted. For a benchmark
of the library that starts threads, what these do before its loop is counted, too.
"""

from __future__ import annotations

import argparse
import json
import os
import pathlib
import platform
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from beside import LIBRARY_FILTER, pgbench, server

TRANSACTIONS = 2000
TOLERANCE = 0.05
# The work of these benchmarks depends on the number of iterations and on how their threads are scheduled. They run for
# exactly one iteration, and their count is the median of several runs.
NOISY_BENCHMARKS = re.compile("saga_steps")
NOISY_RUNS = 3
ONE_ITERATION_S = 1e-9  # Google Benchmark 1.7 takes only a minimum time, and no number of iterations.
# PhantomDB and the C library choose code by these features. Valgrind hides AVX-512 from the program.
CPU_FEATURES = {"sse4_2", "avx2", "bmi2", "erms", "fma", "asimd", "crc32"}
# A difference in one of these changes every count. The other properties of the environment change only some.
MUST_MATCH = ("compiler", "flags", "architecture")

Counts = dict[str, float]
Environment = dict[str, str]


def callgrind(folder: pathlib.Path, *options: str) -> list[str]:
    return ["valgrind", "--quiet", "--tool=callgrind", f"--callgrind-out-file={folder}/counts", *options]


def last_count(folder: pathlib.Path) -> int:
    """Of the newest dump."""
    newest = max(folder.glob("counts.*"), key=lambda dump: int(dump.suffix[1:]))
    return int(re.findall(r"^summary: (\d+)", newest.read_text(), re.MULTILINE)[0])


def benchmark_count(program: str, name: str, minimum_s: float, scratch: pathlib.Path) -> float:
    """Returns the instructions of one iteration."""
    folder = pathlib.Path(tempfile.mkdtemp(dir=scratch))
    loop = ["--zero-before=benchmark::State::StartKeepRunning()", "--dump-before=benchmark::State::FinishKeepRunning()"]
    report = subprocess.check_output(
        [*callgrind(folder, *loop), program, f"--benchmark_filter=^{name}$", f"--benchmark_min_time={minimum_s}", "--benchmark_format=json"],
        env={**os.environ, "PHANTOMDB_BENCHMARK_FOLDER": str(folder)},
    )
    result = json.loads(report)["benchmarks"][0]
    if result.get("error_occurred"):
        raise SystemExit(f"{name} failed: {result['error_message']}")
    return last_count(folder) / int(result["iterations"])


def library_counts(build: pathlib.Path, scratch: pathlib.Path) -> Iterator[tuple[str, float]]:
    """Instructions an iteration, for each benchmark of the embedded database."""
    program = str(build / "phantomdb_benchmarks")
    for name in subprocess.check_output([program, "--benchmark_list_tests", LIBRARY_FILTER], text=True).split():
        runs, minimum_s = (NOISY_RUNS, ONE_ITERATION_S) if NOISY_BENCHMARKS.match(name) else (1, 1)
        yield name, statistics.median(benchmark_count(program, name, minimum_s, scratch) for _ in range(runs))


def server_counts(build: pathlib.Path, scratch: pathlib.Path) -> Iterator[tuple[str, float]]:
    """Instructions a transaction of one client, in all threads of the server."""
    folder = pathlib.Path(tempfile.mkdtemp(dir=scratch))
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
            yield f"pgbench {script}, {protocol}", last_count(folder) / TRANSACTIONS


def measure(build: pathlib.Path, scratch_parent: pathlib.Path) -> Counts:
    counts: Counts = {}
    with tempfile.TemporaryDirectory(dir=scratch_parent) as scratch:
        for source in library_counts, server_counts:
            for name, count in source(build, pathlib.Path(scratch)):
                print(f"counted {name}: {count:,.0f}", file=sys.stderr, flush=True)
                counts[name] = round(count, 1)
    return counts


def environment_of(build: pathlib.Path) -> Environment:
    """Returns what the counts depend on besides the source. A folder without CMake's files has an unknown compiler."""
    compiler = flags = "unknown"
    if (build / "CMakeCache.txt").exists():
        cache = dict(re.findall(r"^(\w+):\w+=(.*)$", (build / "CMakeCache.txt").read_text(), re.MULTILINE))
        cmake_version = ".".join(cache[f"CMAKE_CACHE_{part}_VERSION"] for part in ("MAJOR", "MINOR", "PATCH"))
        description = next(build.glob(f"CMakeFiles/{cmake_version}*/CMakeCXXCompiler.cmake")).read_text()
        compiler = " ".join(re.findall(r'^set\(CMAKE_CXX_COMPILER_(?:ID|VERSION) "(.*)"\)', description, re.MULTILINE))
        flags = " ".join(f"{cache['CMAKE_CXX_FLAGS']} {cache.get('CMAKE_CXX_FLAGS_' + cache['CMAKE_BUILD_TYPE'].upper(), '')}".split())
    return {
        "compiler": compiler,
        "flags": flags,
        "architecture": platform.machine(),
        "cpu_features": " ".join(sorted(CPU_FEATURES.intersection(pathlib.Path("/proc/cpuinfo").read_text().split()))),
        "c_library": " ".join(platform.libc_ver()),
        "valgrind": subprocess.check_output(["valgrind", "--version"], text=True).strip(),
    }


def are_comparable(old: Environment, new: Environment) -> bool:
    """Prints a warning for each difference."""
    different = [name for name in new if old.get(name) != new[name]]
    for name in different:
        print(f"warning: {name} is '{new[name]}', but was '{old.get(name)}' for the old counts", file=sys.stderr)
    return not any(name in MUST_MATCH for name in different)


def compare(old: Counts, new: Counts) -> int:
    """Prints a table, and returns the number of counts that are too high or missing."""
    print(f"{'':40} {'old':>12} {'new':>12}     more")
    failures = 0
    for name, count in old.items():
        if name not in new:
            print(f"{name:40} {count:12,.0f} {'missing':>12}")
            failures += 1
            continue
        is_too_high = new[name] > count * (1 + TOLERANCE)
        print(f"{name:40} {count:12,.0f} {new[name]:12,.0f}  {new[name] / count - 1:+7.1%}{'  too high' if is_too_high else ''}")
        failures += is_too_high
    for name in (name for name in new if name not in old):
        print(f"{name:40} {'none':>12} {new[name]:12,.0f}")
    return failures


def main() -> int:
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("old", type=pathlib.Path, help="a file of recorded counts, or a build folder")
    options.add_argument("new", type=pathlib.Path, help="a build folder")
    options.add_argument("--record", action="store_true", help="write the counts of the build to the file, instead of comparing")
    options.add_argument("--force", action="store_true", help="compare even if the compiler, its flags or the architecture differ")
    chosen = options.parse_args()
    old, new = chosen.old.resolve(), chosen.new.resolve()
    if not shutil.which("valgrind"):
        options.error("valgrind is missing: apt-get install valgrind")
    if missing := [name for name in ("phantomd", "phantomdb_benchmarks") if not (new / name).is_file()]:
        options.error(f"{new} has no {' and no '.join(missing)}")
    environment = environment_of(new)

    if chosen.record:
        if old.is_dir() or not old.parent.is_dir():
            options.error(f"--record needs a file in an existing folder, and {old} is not one")
        old.write_text(json.dumps({"environment": environment, "counts": measure(new, new)}, indent=4) + "\n")
        return 0
    if not old.exists():
        options.error(f"{old} does not exist")
    recorded = None if old.is_dir() else json.loads(old.read_text())
    if not are_comparable(recorded["environment"] if recorded else environment_of(old), environment) and not chosen.force:
        print("The counts are not comparable. Build both commits in the same way and name both folders, or add --force.", file=sys.stderr)
        return 2
    return 1 if compare(recorded["counts"] if recorded else measure(old, new), measure(new, new)) else 0


if __name__ == "__main__":
    sys.exit(main())
