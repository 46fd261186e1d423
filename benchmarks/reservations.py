#!/usr/bin/env python3
"""Measures transactions a second on one row: with a reservable column, without the option, and on PostgreSQL 15.

    benchmarks/reservations.py PHANTOMD [--clients 16] [--open-ms 0 2] [--rounds 3] [--seconds 3]

Each of pgbench's clients takes one from the same row, keeps the transaction open for some milliseconds, and commits. Both servers sync their
commits, in a folder beside PHANTOMD. The three take turns, and figures are medians of the rounds. Ends with 1 if the row is not what the commits add up to.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import pathlib
import re
import statistics
import subprocess
import tempfile

import harness
from replication import sql, start_server, wait_for

STOCK = 10**12


def commits_a_second(url: str, table: str, clients: int, open_ms: int, seconds: int) -> float:
    sql(url, f"update {table} set stock = {STOCK}")
    script = f"begin;\nupdate {table} set stock = stock - 1 where id = 1;\n\\sleep {open_ms} ms\ncommit;\n"
    command = ["pgbench", "-n", "-M", "prepared", "-c", str(clients), "-T", str(seconds), "-f", "-", url]
    report = subprocess.run(command, input=script, check=True, stdout=subprocess.PIPE, text=True).stdout
    if STOCK - int(sql(url, f"select stock from {table}")) != int(re.findall(r"actually processed: (\d+)", report)[0]):
        raise SystemExit(f"the stock of {table} does not fit the commits")
    return float(re.findall(r"tps = ([0-9.]+)", report)[0])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("phantomd", type=pathlib.Path)
    parser.add_argument("--clients", type=int, default=16)
    parser.add_argument("--open-ms", type=int, nargs="+", default=[0, 2])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=3)
    options = parser.parse_args()
    program = options.phantomd.resolve()
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=program.parent)))  # not where files live in memory
        folder.chmod(0o755)  # for PostgreSQL's user
        ours = f"postgresql://postgres@{start_server(stack, program, folder / 'phantomd')}/postgres"
        tables = {"reservable": (ours, "reserved"), "without the option": (ours, "plain")}
        if harness.POSTGRES_15.exists():
            postgres = harness.Postgres(folder / "postgres", fsync=True, programs=harness.POSTGRES_15, initdb=[])
            stack.callback(postgres.stop)
            tables["PostgreSQL 15"] = (f"postgresql://postgres@127.0.0.1:{postgres.port}/postgres", "plain")
        for url, table in tables.values():
            wait_for(url, "select true")
            sql(url, f"create table {table} (id int primary key, stock int8 not null check (stock >= 0)); insert into {table} values (1, 0)")
        sql(ours, "alter table reserved alter stock set (reservable = on)")
        for open_ms in options.open_ms:
            turns = [[commits_a_second(*one, options.clients, open_ms, options.seconds) for one in tables.values()] for _ in range(options.rounds)]
            figures = (f"{name} {statistics.median(rates):,.0f}/s" for name, rates in zip(tables, zip(*turns, strict=True), strict=True))
            print(f"{options.clients} clients, open for {open_ms} ms: {', '.join(figures)}", flush=True)
    print(f"load average: {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")


if __name__ == "__main__":
    main()
