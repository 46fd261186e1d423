"""TPC-DS: its tables, rows and queries, and their times on phantomd with columnar tables and on DuckDB."""

from __future__ import annotations

import functools
import json
import pathlib
import subprocess
import time

from . import column_stores, packages, ties, tpch
from .column_stores import DUCKDB, Dataset
from .options import Options
from .report import say
from .servers import COLUMNAR
from .timing import Timing, Timings, show

NAMES = [f"ds{number:02}" for number in range(1, 100)]
PRIMARY_KEYS = {
    "call_center": "cc_call_center_sk",
    "catalog_page": "cp_catalog_page_sk",
    "catalog_returns": "cr_item_sk, cr_order_number",
    "catalog_sales": "cs_item_sk, cs_order_number",
    "customer": "c_customer_sk",
    "customer_address": "ca_address_sk",
    "customer_demographics": "cd_demo_sk",
    "date_dim": "d_date_sk",
    "household_demographics": "hd_demo_sk",
    "income_band": "ib_income_band_sk",
    "inventory": "inv_date_sk, inv_item_sk, inv_warehouse_sk",
    "item": "i_item_sk",
    "promotion": "p_promo_sk",
    "reason": "r_reason_sk",
    "ship_mode": "sm_ship_mode_sk",
    "store": "s_store_sk",
    "store_returns": "sr_item_sk, sr_ticket_number",
    "store_sales": "ss_item_sk, ss_ticket_number",
    "time_dim": "t_time_sk",
    "warehouse": "w_warehouse_sk",
    "web_page": "wp_web_page_sk",
    "web_returns": "wr_item_sk, wr_order_number",
    "web_sales": "ws_item_sk, ws_order_number",
    "web_site": "web_site_sk",
}
# These settings make DuckDB sort nulls and divide integers as PostgreSQL does.
DUCKDB_SETTINGS = ["default_null_order='postgres'", "integer_division=true"]


def folder_of(options: Options) -> pathlib.Path:
    return options.folder / f"tpcds-{options.scale:g}"


def prepare(options: Options) -> tuple[Dataset, dict[str, str]]:
    """Returns the data and the query texts by their NAMES. Generates both unless an earlier run has. Raises Missing."""
    folder = folder_of(options)
    if not (folder / "export.json").exists():
        python = packages.install(options.build, *packages.TPCDS, name="tpcds") / "bin/python"
        say(f"generating {folder.name}")
        folder.mkdir(parents=True, exist_ok=True)
        subprocess.run([python, "-I", pathlib.Path(__file__).with_name("tpcds_export.py"), folder, str(options.scale)], check=True)
    export = json.loads((folder / "export.json").read_text())
    tables = {table: f"{export['tables'][table]}, primary key ({key})" for table, key in PRIMARY_KEYS.items()}
    texts = dict(zip(NAMES, export["queries"], strict=True))
    return Dataset(folder, tables, lambda table: folder / f"{table}.csv"), texts


def measure(options: Options, names: list[str]) -> dict[str, Timings]:
    dataset, texts = prepare(options)
    lines: dict[str, Timings] = {}
    with (
        column_stores.columnar(options, dataset, tpch.buffers_mb(options.scale)) as server,
        column_stores.duckdb(options, dataset) as ask_duckdb,
    ):
        for setting in DUCKDB_SETTINGS:
            ask_duckdb(f"set {setting}")
        server.set_timeout(options.timeout_s)
        for name in names:
            text, ours, theirs = texts[name], Timing(), Timing()
            expected = ask_duckdb(text)  # The first execution on each system reads the query's columns into the cache.
            ours.add_round(functools.partial(server.ask, text), server.processor_s, repeats=False)
            if ours.is_good:
                ours = Timing()
            for _ in range(options.rounds):
                ours.add_round(functools.partial(server.ask, text), server.processor_s)
                theirs.add_round(functools.partial(ask_duckdb, text), time.process_time)
            if ours.rows is not None and not ties.is_valid_result(ours.rows, expected, text, ask_duckdb):
                ours.fault = f"not {DUCKDB}'s rows"
            lines[name] = {COLUMNAR: ours, DUCKDB: theirs}
            show(name, lines[name])
    return lines
