#!/usr/bin/env python3
"""Measures how phantomsql and DuckDB sum a column of a CSV file: after loading it into a table, and with read_csv.

    benchmarks/files.py --phantomsql build/release/phantomsql

Both use one thread and an in-memory database, and take turns. Each run is a new process, and each figure is the median of the rounds.
The time of phantomsql is that of the whole process. DuckDB runs in Python, so its time and memory leave out what the process has used by
the time it has connected. Ends with 1 if a sum is wrong, or if loading takes more than 1.5 times DuckDB's time.
"""

from __future__ import annotations

import argparse
import dataclasses
import datetime
import decimal
import os
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile

from analytics import packages

TARGET_RATIO = 1.5
REGIONS = ("north", "south", "east", "west", "central")
FIRST_NAMES = ("Ada", "Bo", "Chen", "Dara", "Emil", "Fay", "Gus", "Hana", "Ivan", "Zoë")
LAST_NAMES = ("Adams", "Berg", "Costa", "Diaz", "Evans", "Fox", "Gray", "Holm", "Ito", "Jones", "Khan", "Lee")
NOTES = ("", "", "", "paid", "open", "gift", "returned", '"late, paid"', '"12"" box"')

# It prints the sum, and the processor time and the peak memory in KiB before the statements.
DUCKDB_PROGRAM = """
import resource, sys, duckdb
connection = duckdb.connect(config={"threads": 1})
connection.execute("set enable_progress_bar = false")
before = resource.getrusage(resource.RUSAGE_SELF)
print(connection.execute(sys.argv[1]).fetchone()[0], before.ru_utime + before.ru_stime, before.ru_maxrss)
"""


@dataclasses.dataclass
class Run:
    total: decimal.Decimal
    seconds: float
    memory_kib: int


def write_file(path: pathlib.Path, rows: int) -> decimal.Decimal:
    """Writes the same orders on every call, and returns the sum of their amounts."""
    chance = random.Random(1)
    days = [(datetime.date(2020, 1, 1) + datetime.timedelta(days=day)).isoformat() for day in range(1827)]
    total_cents = 0
    with path.open("w", encoding="utf-8", newline="") as file:
        file.write("id,day,region,customer,quantity,amount,shop,note\n")
        for number in range(1, rows + 1):
            cents = chance.randrange(-5_000, 500_000)
            total_cents += cents
            first, last = chance.choice(FIRST_NAMES), chance.choice(LAST_NAMES)
            customer = f'"{last}, {first}"' if chance.random() < 0.5 else f"{first} {last}"
            file.write(f"{number},{chance.choice(days)},{chance.choice(REGIONS)},{customer},{chance.randrange(1, 100)},"
                       f"{cents / 100:.2f},{chance.randrange(1, 5000)},{chance.choice(NOTES)}\n")
    return decimal.Decimal(total_cents) / 100


def measure(command: list[str], folder: pathlib.Path) -> Run:
    """The command prints a sum. It may add a time and a memory size that do not count."""
    with subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        words = process.stdout.read().split()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode:
        sys.exit(f"{command[0]} ended with {process.returncode}")
    total, seconds, memory_kib = (*words, "0", "0")[:3]
    return Run(decimal.Decimal(total), usage.ru_utime + usage.ru_stime - float(seconds), usage.ru_maxrss - int(memory_kib))


def compare(title: str, commands: list[list[str]], folder: pathlib.Path, total: decimal.Decimal, rounds: int) -> float:
    """Prints a row of the table, and returns the ratio of the first command's time to the second's."""
    turns = [[measure(command, folder) for command in commands] for _ in range(rounds)]
    for ours, theirs in turns:
        # DuckDB reads the amounts as doubles, so its sum is not exact.
        if ours.total != total or abs(theirs.total - total) > 1:
            sys.exit(f"{title}: the sum is {total}, but phantomsql returns {ours.total} and DuckDB {theirs.total}")
    seconds: list[float] = [statistics.median(run.seconds for run in runs) for runs in zip(*turns, strict=True)]
    memory_mib = [statistics.median(run.memory_kib for run in runs) / 1024 for runs in zip(*turns, strict=True)]
    ratio = seconds[0] / seconds[1]
    print(f"| {title} | {seconds[0]:.2f} | {seconds[1]:.2f} | {ratio:.2f} | {memory_mib[0]:.0f} | {memory_mib[1]:.0f} |", flush=True)
    return ratio


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomsql", type=pathlib.Path, default=pathlib.Path("build/release/phantomsql"))
    parser.add_argument("--python", type=pathlib.Path, help="a Python that has DuckDB; by default, it is installed beside phantomsql")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--write", type=pathlib.Path, metavar="FILE", help="only write the CSV file")
    options = parser.parse_args()
    if options.write:
        print(f"The amounts add up to {write_file(options.write, options.rows)}.")
        return 0
    program = options.phantomsql.resolve()
    python = options.python or packages.install(program.parent, packages.DUCKDB) / "bin" / "python"
    one_thread = "set max_parallel_workers_per_gather = 0; set max_parallel_maintenance_workers = 0"
    shell = [str(program), ":memory:", "-qAt", "-c", one_thread, "-c"]
    duckdb = [str(python.absolute()), "-c", DUCKDB_PROGRAM]
    loaded, direct = "select sum(amount) from big", "select sum(amount) from read_csv('big.csv')"
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        total = write_file(folder / "big.csv", options.rows)
        print(f"{options.rows:,} rows, {(folder / 'big.csv').stat().st_size / 1e6:.0f} MB\n")
        print("| Work | phantomsql, s | DuckDB, s | Ratio | phantomsql, MiB | DuckDB, MiB |\n|---|--:|--:|--:|--:|--:|")
        loading = [[*shell, "\\import big.csv", "-c", loaded], [*duckdb, f"create table big as from read_csv('big.csv'); {loaded}"]]
        ratio = compare("Load and sum", loading, folder, total, options.rounds)
        compare("Sum with `read_csv`", [[*shell, direct], [*duckdb, direct]], folder, total, options.rounds)
    return int(ratio > TARGET_RATIO)


if __name__ == "__main__":
    sys.exit(main())
