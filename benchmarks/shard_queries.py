#!/usr/bin/env python3
"""Measures a grouped sum over three shards on three nodes, beside its slowest shard alone and beside fetching the rows.

    benchmarks/shard_queries.py PHANTOMD [--rows 3000000] [--rounds 9]

The nodes run on this machine, each with one shard of the table, so they need three free cores to work at once. The queries take turns in
one session on the first node; a shard alone is asked on the node that holds it. Figures are medians of the rounds.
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

from replication import free_port, server, sql, wait_for

NODES = (1, 2, 3)
SUM = "select area, count(*), sum(amount) from sales where id >= {} and id < {} group by area"


def load(url: str, rows: int) -> None:
    wait_for(url, "select true")
    sql(url, "create table sales (id int primary key, area int, amount numeric(12, 2), note text)")
    for first in range(0, rows, 100_000):
        numbers = f"generate_series({first}, {min(first + 100_000, rows) - 1}) i"
        sql(url, f"insert into sales select i, i % 50, i % 9973 / 100.0, md5(i::text) from {numbers}")
    sql(url, "analyze")


def cut(urls: list[str], bounds: list[int]) -> None:
    """Gives each node one of the ranges."""
    sql(urls[0], "select phantom.set_goal('copies', '1')")
    wait_for(urls[0], "select count(*) > 0 from phantom.shards")
    for key in bounds[1:-1]:
        sql(urls[0], f"select phantom.split('sales', {key})")
    for node, key in zip(NODES, bounds, strict=False):
        shard = f"from phantom.shards where shard = phantom.shard_of('sales', {key})"
        wait_for(urls[0], f"select cardinality(nodes) = 1 and coalesce(cardinality(filling), 0) = 0 {shard}")
        sql(urls[0], f"select phantom.move_shard(shard, nodes[1], {node}) {shard} and nodes[1] <> {node}")
        wait_for(urls[0], f"select nodes = '{{{node}}}' {shard}")


def timed(url: str, query: str, spreads: bool) -> tuple[float, list[str]]:
    """Milliseconds of the second of two runs, and its rows."""
    script = f"set phantomdb.spread_queries = {spreads};\n{query} \\g {os.devnull}\n\\timing on\n{query};\n"
    command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", url]
    *rows, time = subprocess.run(command, input=script, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    return float(re.findall(r"[0-9.]+", time)[0]), rows


def measure(urls: list[str], bounds: list[int], rounds: int) -> None:
    whole = SUM.format(bounds[0], bounds[-1])
    if "here=1 there=2 answers=2" not in (plan := sql(urls[0], f"explain analyze {whole}")):
        raise SystemExit(f"the query does not run on three nodes:\n{plan}")
    cases = {"at the holders": (urls[0], whole, True), "rows fetched": (urls[0], whole, False)}
    for place, url in enumerate(urls):
        cases[f"shard {place + 1} alone"] = (url, SUM.format(*bounds[place : place + 2]), True)
    times: dict[str, list[float]] = {name: [] for name in cases}
    for number in range(rounds):
        answers = {}
        for name in list(cases)[:: 1 if number % 2 else -1]:
            milliseconds, answers[name] = timed(*cases[name])
            times[name].append(milliseconds)
        if answers["at the holders"] != answers["rows fetched"]:
            raise SystemExit("the answers differ")
    medians = {name: statistics.median(values) for name, values in times.items()}
    for name, median in medians.items():
        print(f"{name}: {median:.1f} ms ({min(times[name]):.1f} to {max(times[name]):.1f})")
    spread, fetched, *alone = medians.values()
    print(f"to the slowest shard alone: {spread / max(alone):.2f}; to rows fetched: {spread / fetched:.2f}; {os.cpu_count()} cores")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("phantomd")
    parser.add_argument("--rows", type=int, default=3_000_000)
    parser.add_argument("--rounds", type=int, default=9)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        peers = ",".join(f"{number}=127.0.0.1:{free_port()}" for number in NODES)
        shared = ["--peers", peers, "--set", "phantomdb.on_follower=serve", "--set", "shared_buffers=1GB", "--set", "fsync=off"]
        nodes = [stack.enter_context(server(options.phantomd, folder / f"node{number}", "--node-id", str(number), *shared)) for number in NODES]
        urls = [f"postgresql://postgres@{node}/postgres" for node in nodes]
        bounds = [options.rows * part // 3 for part in range(4)]
        load(urls[0], options.rows)
        cut(urls, bounds)
        measure(urls, bounds, options.rounds)


if __name__ == "__main__":
    main()
