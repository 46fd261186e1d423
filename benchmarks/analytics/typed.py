"""Prepares the input of the programs in benchmarks/typed, and runs them."""

from __future__ import annotations

import functools
import pathlib
import subprocess
import tempfile
import time

import harness

from . import column_stores, report, tpch
from .column_stores import DUCKDB
from .options import Options
from .timing import Timing, Timings, ratio, show

CONSTANT = "constant"


def write_input(options: Options) -> pathlib.Path:
    folder = tpch.folder_of(options)
    folder.mkdir(parents=True, exist_ok=True)
    tpch.csv_file(options.build, folder, options.scale, "lineitem")
    for name, text in tpch.queries(options.build).items():
        (folder / f"{name}.sql").write_text(text)
    return folder


def compare_with_duckdb(options: Options) -> bool:
    """Runs the constants over columnar tables in turns with DuckDB, and prints the times."""
    folder = write_input(options)
    command = [str(options.build / "typed_tpch_columnar"), str(folder), "0"]
    lines: dict[str, Timings] = {}
    with (
        column_stores.duckdb(options, tpch.dataset(options.build, folder, options.scale)) as ask_duckdb,
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as program,
    ):
        assert program.stdin is not None and program.stdout is not None
        for name in tpch.NAMES:
            run_duckdb = functools.partial(ask_duckdb, (folder / f"{name}.sql").read_text())
            run_duckdb()  # reads the query's columns into the cache
            timings = lines[name] = {CONSTANT: Timing(), DUCKDB: Timing()}
            for _ in range(options.rounds):
                print(name, file=program.stdin, flush=True)
                if not (answer := program.stdout.readline()):
                    return False
                timings[CONSTANT].samples_s.append(float(answer))
                timings[DUCKDB].add_round(run_duckdb, time.process_time)
            show(name, timings)
    rows = [[name, *map(str, line.values()), ratio([line], DUCKDB, CONSTANT)] for name, line in lines.items()]
    rows.append(["Geometric mean", "", "", ratio(list(lines.values()), DUCKDB, CONSTANT)])
    print(report.table(["Query", "Constant (ms)", "DuckDB (ms)", "Ratio"], rows), flush=True)
    return True


def run(options: Options) -> bool:
    """Returns false if a program found wrong rows."""
    names = options.select({**dict.fromkeys(tpch.NAMES, "tpch"), "columnar": "columnar", "tpcc": "tpcc", "remote": "remote"})
    queries = [name for name in names if name in tpch.NAMES]
    commands: list[list[str]] = []
    if queries:
        folder = write_input(options)
        chosen = [] if queries == tpch.NAMES else queries  # The program prints the plans of queries that are named.
        commands.append([str(options.build / "typed_tpch"), str(folder), str(options.rounds), *chosen])
    if "tpcc" in names:
        commands.append([str(options.build / "typed_tpcc"), str(options.folder), str(options.rounds)])
    statuses = [subprocess.run(command, check=False).returncode for command in commands]
    if "columnar" in names:
        statuses.append(0 if compare_with_duckdb(options) else 1)
    if "remote" in names:
        with tempfile.TemporaryDirectory() as scratch, harness.ending_all():
            url = f"postgresql://postgres@127.0.0.1:{harness.Phantomd(options.phantomd, pathlib.Path(scratch)).port}/postgres"
            statuses.append(subprocess.run([str(options.build / "typed_remote"), url, str(options.rounds)], check=False).returncode)
    return not any(statuses)
