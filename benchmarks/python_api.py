#!/usr/bin/env python3
"""Compares embedded PhantomDB with Python's sqlite3 module and with DuckDB, and prints the table of docs/benchmarks/python.md.

    pip install . duckdb pandas polars pyarrow
    python3 benchmarks/python_api.py [--only keys|frames] [--rounds N]

The contenders take turns. Each figure is the median of the rounds' processor time, with one thread for each system.
"""

from __future__ import annotations

import argparse
import importlib
import os
import random
import sqlite3
import statistics
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

KEY_ROWS = 100_000
READS_PER_ROUND = 20_000
FRAME_ROWS = 1_000_000
FRAME_METHODS = ("pandas", "to_pandas", "df"), ("Polars", "to_polars", "pl"), ("Arrow", "to_arrow", "to_arrow_table")
FRAME_COLUMNS = "id bigint, name text, price double precision, day date"
FRAME_VALUES = f"select i, 'name ' || i, i / 4.0::float8, date '2020-01-01' + (i % 1000)::int from generate_series(1, {FRAME_ROWS}) g(i)"


def medians(contenders: Sequence[Callable[[], object]], rounds: int) -> list[float]:
    """Returns seconds. The first round warms the caches, and does not count."""
    seconds: list[list[float]] = [[] for _ in contenders]
    for _ in range(rounds + 1):
        for work, samples in zip(contenders, seconds, strict=True):
            started = time.process_time()
            work()
            samples.append(time.process_time() - started)
    return [statistics.median(samples[1:]) for samples in seconds]


def report(work: str, ours: float, peer: str, theirs: float, unit: str) -> None:
    print(f"| {work} | {ours:.3g} {unit} | {peer} {theirs:.3g} {unit} | {ours / theirs:.2f} |", flush=True)


def read_keys(database: Any, query: str, keys: list[int]) -> None:
    for key in keys:
        database.execute(query, (key,)).fetchone()


def compare_keys(folder: Path, rounds: int) -> None:
    phantomdb = importlib.import_module("phantomdb")
    keys = random.Random(1).choices(range(KEY_ROWS), k=READS_PER_ROUND)
    table = "create table items (id integer primary key, name text, price double precision)"
    query = "select name, price from items where id = %s"
    for label, directory, file, journal in (
        ("on disk", folder / "keys.phantom", folder / "default.sqlite", "delete"),
        ("on disk, SQLite in WAL mode", folder / "wal.phantom", folder / "wal.sqlite", "wal"),
        ("in memory", ":memory:", ":memory:", "memory"),
    ):
        with phantomdb.connect(directory) as ours, closing(sqlite3.connect(file)) as theirs:
            ours.execute(f"{table}; insert into items select i, 'name ' || i, i / 4.0 from generate_series(0, {KEY_ROWS - 1}) i")
            ours.execute("checkpoint")
            theirs.executescript(f"pragma journal_mode = {journal}; {table}")
            theirs.executemany("insert into items values (?, ?, ?)", ((i, f"name {i}", i / 4) for i in range(KEY_ROWS)))
            theirs.commit()
            their_query = query.replace("%s", "?")
            assert all(ours.query(query, [key]) == theirs.execute(their_query, [key]).fetchall() for key in keys[:100])
            seconds = medians([partial(read_keys, ours, query, keys), partial(read_keys, theirs, their_query, keys)], rounds)
        our_us, their_us = (1e6 * total / READS_PER_ROUND for total in seconds)
        report(f"A read by key, {label}", our_us, "sqlite3", their_us, "µs")


def read_frame(run: Callable[[str], Any], table: str, method: str) -> None:
    assert getattr(run(f"select * from {table}"), method)().shape == (FRAME_ROWS, 4)


def compare_frames(folder: Path, rounds: int) -> None:
    os.environ["POLARS_MAX_THREADS"] = os.environ["OMP_NUM_THREADS"] = "1"
    phantomdb, duckdb = importlib.import_module("phantomdb"), importlib.import_module("duckdb")
    with phantomdb.connect(folder / "frames.phantom") as ours, duckdb.connect(folder / "frames.duckdb") as theirs:
        ours.execute("alter database postgres set max_parallel_workers_per_gather = 0")
        for table, method in ("by_rows", "heap"), ("by_columns", "columnar"):
            ours.execute(f"create table {table} ({FRAME_COLUMNS}) using {method}; insert into {table} {FRAME_VALUES}", deadline=600)
        ours.execute("vacuum analyze")
        ours.execute("checkpoint")
        theirs.execute(f"set threads = 1; create table items ({FRAME_COLUMNS}); insert into items {FRAME_VALUES}; checkpoint")
        for library, our_method, their_method in FRAME_METHODS:
            contenders = [partial(read_frame, ours.execute, table, our_method) for table in ("by_rows", "by_columns")]
            *our_seconds, their_seconds = medians([*contenders, partial(read_frame, theirs.sql, "items", their_method)], rounds)
            for kind, seconds in zip(("row", "columnar"), our_seconds, strict=True):
                report(f"A million rows into {library}, {kind} table", 1e3 * seconds, "DuckDB", 1e3 * their_seconds, "ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=["keys", "frames"])
    parser.add_argument("--rounds", type=int, default=11)
    options = parser.parse_args()
    print("| Work | PhantomDB | Peer | Ratio |\n|---|--:|--:|--:|")
    with tempfile.TemporaryDirectory() as folder:
        if options.only != "frames":
            compare_keys(Path(folder), options.rounds)
        if options.only != "keys":
            compare_frames(Path(folder), options.rounds)


if __name__ == "__main__":
    main()
