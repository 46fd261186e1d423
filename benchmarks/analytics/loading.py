"""The CPU time of loading TPC-H into columnar tables and into DuckDB."""

from __future__ import annotations

import contextlib
import functools
import pathlib
import tempfile
import time
from collections.abc import Callable

from . import column_stores, report, servers, tpch
from .column_stores import DUCKDB, Dataset
from .options import Options
from .servers import COLUMNAR, Rows, Server
from .timing import Timing, Timings, conclude, ratio

NAME = "load_tpch"
NEW_TABLES, EXISTING_TABLES = "in the transaction that creates the tables", "after the tables are committed"


def row_counts(dataset: Dataset, ask: Callable[[str], Rows]) -> Rows:
    return [row for table in dataset.tables for row in ask(f"select count(*) from {table}")]


def time_load(dataset: Dataset, way: str, timing: Timing, server: Server) -> None:
    server.ask("set max_parallel_maintenance_workers = 0")
    server.ask("set default_table_access_method = columnar")
    start_s = server.processor_s()
    with server.connection.transaction() if way == NEW_TABLES else contextlib.nullcontext():
        dataset.load(server)
    server.ask("checkpoint")
    timing.samples_s.append(server.processor_s() - start_s)


def measure(options: Options, _: list[str]) -> dict[str, Timings]:
    dataset = tpch.dataset(options.build, tpch.folder_of(options), options.scale)
    for table in dataset.tables:
        dataset.csv_file(table)  # generates the file before any clock starts
    theirs = Timing()
    lines: dict[str, Timings] = {way: {COLUMNAR: Timing(), DUCKDB: theirs} for way in (NEW_TABLES, EXISTING_TABLES)}
    for _round in range(options.rounds):
        with tempfile.TemporaryDirectory(dir=options.folder) as name:
            for number, (way, line) in enumerate(lines.items()):
                folder, load = pathlib.Path(name, str(number)), functools.partial(time_load, dataset, way, line[COLUMNAR])
                with servers.phantomd(options.phantomd, folder, load, tpch.buffers_mb(options.scale)) as server:
                    line[COLUMNAR].rows = row_counts(dataset, server.ask)
            with column_stores.open_duckdb(options, pathlib.Path(name, "tpch.duckdb")) as ask:
                start_s = time.process_time()
                column_stores.load_duckdb(dataset, ask)
                theirs.samples_s.append(time.process_time() - start_s)
                theirs.rows = row_counts(dataset, ask)
    for way, line in lines.items():
        conclude(way, line)
    return lines


def text(_: Options, lines: dict[str, Timings]) -> str:
    introduction = (
        "Each round creates the TPC-H tables in an empty database, copies the CSV files into them on one thread, and ends with\n"
        "a checkpoint. The time includes background work. Only phantomd checks primary keys."
    )
    rows = [[way, *map(str, line.values()), ratio([line], DUCKDB, COLUMNAR)] for way, line in lines.items()]
    return f"{introduction}\n\n" + report.table(["load", COLUMNAR, DUCKDB, f"{COLUMNAR} to {DUCKDB}"], rows)
