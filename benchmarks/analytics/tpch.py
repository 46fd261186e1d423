"""TPC-H: its tables, rows and queries, and their times on phantomd, PostgreSQL and DuckDB."""

from __future__ import annotations

import functools
import json
import pathlib
import subprocess
import time

from . import column_stores, packages, servers
from .column_stores import DUCKDB, Dataset
from .options import Options
from .report import say
from .servers import COLUMNAR, POSTGRES, Server
from .timing import Timing, Timings, conclude

NAMES = [f"q{number:02}" for number in range(1, 23)]
TABLES = {
    "region": "r_regionkey int primary key, r_name text, r_comment text",
    "nation": "n_nationkey int primary key, n_name text, n_regionkey int, n_comment text",
    "supplier": "s_suppkey int primary key, s_name text, s_address text, s_nationkey int, s_phone text, s_acctbal numeric(15, 2), s_comment text",
    "customer": "c_custkey int primary key, c_name text, c_address text, c_nationkey int, c_phone text, c_acctbal numeric(15, 2),"
    " c_mktsegment text, c_comment text",
    "part": "p_partkey int primary key, p_name text, p_mfgr text, p_brand text, p_type text, p_size int, p_container text,"
    " p_retailprice numeric(15, 2), p_comment text",
    "partsupp": "ps_partkey int, ps_suppkey int, ps_availqty int, ps_supplycost numeric(15, 2), ps_comment text,"
    " primary key (ps_partkey, ps_suppkey)",
    "orders": "o_orderkey int primary key, o_custkey int, o_orderstatus text, o_totalprice numeric(15, 2), o_orderdate date,"
    " o_orderpriority text, o_clerk text, o_shippriority int, o_comment text",
    "lineitem": "l_orderkey int, l_partkey int, l_suppkey int, l_linenumber int, l_quantity numeric(15, 2), l_extendedprice numeric(15, 2),"
    " l_discount numeric(15, 2), l_tax numeric(15, 2), l_returnflag text, l_linestatus text, l_shipdate date, l_commitdate date,"
    " l_receiptdate date, l_shipinstruct text, l_shipmode text, l_comment text, primary key (l_orderkey, l_linenumber)",
}


def queries(build: pathlib.Path) -> dict[str, str]:
    """The texts by their NAMES. Raises Missing."""
    python = packages.install(build, packages.TPCH_QUERIES, name="tpch_queries") / "bin/python"
    script = "import duckdb, json; print(json.dumps(duckdb.sql('select query from tpch_queries() order by query_nr').fetchall()))"
    rows = json.loads(subprocess.check_output([python, "-I", "-c", script]))
    return {name: text for name, (text,) in zip(NAMES, rows, strict=True)}


def csv_file(build: pathlib.Path, folder: pathlib.Path, scale: float, table: str) -> pathlib.Path:
    """The rows of `table` under a line of names; generates all tables unless `folder` has it. Raises Missing."""
    file = folder / f"{table}.csv"
    if not file.exists():
        generator = packages.install(build, packages.TPCH_ROWS) / "bin/tpchgen-cli"
        subprocess.run([generator, "csv", "--quiet", "-s", str(scale), "-o", folder], check=True)
    return file


def dataset(build: pathlib.Path, folder: pathlib.Path, scale: float) -> Dataset:
    return Dataset(folder, TABLES, functools.partial(csv_file, build, folder, scale))


def load(build: pathlib.Path, folder: pathlib.Path, scale: float, server: Server) -> None:
    dataset(build, folder, scale).load(server)


def folder_of(options: Options) -> pathlib.Path:
    return options.folder / f"tpch-{options.scale:g}"


def stored_mb(options: Options) -> dict[str, float]:
    """Returns the size of each system's data files after `measure`, without the WAL."""
    folders = {servers.PHANTOMD: "phantomd/data", COLUMNAR: f"{COLUMNAR}/phantomd/data", DUCKDB: "duckdb"}
    files = {system: (folder_of(options) / name).rglob("*") for system, name in folders.items()}
    return {system: sum(file.stat().st_size for file in found if file.parent.name != "log") / 2**20 for system, found in files.items()}


def buffers_mb(scale: float) -> int:
    return max(128, round(3072 * scale))


def measure(options: Options, names: list[str]) -> dict[str, Timings]:
    texts, folder = queries(options.build), folder_of(options)
    data = dataset(options.build, folder, options.scale)
    lines: dict[str, Timings] = {}
    with (
        servers.both(options.phantomd, folder, data.load, buffers_mb(options.scale)) as (by_row, postgres),
        column_stores.columnar(options, data, buffers_mb(options.scale)) as by_column,
        column_stores.duckdb(options, data) as ask_duckdb,
    ):
        say("filling the caches")
        for table, columns in TABLES.items():
            by_row.ask(f"select max({columns.partition('_')[0]}_comment) from {table}")
        for server in (by_row, by_column, postgres):
            server.set_timeout(options.timeout_s)
        for name in names:
            timings = lines[name] = {system: Timing() for system in (servers.PHANTOMD, COLUMNAR, POSTGRES, DUCKDB)}
            cutoff = folder / "postgres" / f"{name}-timeout-{options.timeout_s:g}"
            if cutoff.exists():
                timings[POSTGRES] = Timing([float(cutoff.read_text())], is_cut_off=True)
            for ask in (ask_duckdb, by_column.ask):
                ask(texts[name])  # reads the query's columns into the cache
            for _ in range(options.rounds):
                for server in (by_row, by_column, postgres):
                    timings[server.name].add_round(functools.partial(server.ask, texts[name]), server.processor_s)
                timings[DUCKDB].add_round(functools.partial(ask_duckdb, texts[name]), time.process_time)
            # On a busy machine a timeout says little about the query, and is not kept.
            if timings[POSTGRES].is_cut_off and timings[POSTGRES].median_s > options.timeout_s / 2:
                cutoff.write_text(str(timings[POSTGRES].median_s))
            conclude(name, timings)
    return lines
