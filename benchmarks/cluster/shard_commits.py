"""Transfers between shards, beside those within one and beside two PostgreSQL with prepared transactions. For tools/bench."""

from __future__ import annotations

import contextlib
import functools
import pathlib
import statistics
import subprocess
import time
from collections.abc import Callable

import harness
import shard_nodes
from replication import sql, wait_for
from shard_nodes import SETTLED, Figure

ROWS = 100_000  # of a shard
FIRSTS = (0, ROWS, 2 * ROWS)
TABLE = f"""create table accounts (id int primary key, balance bigint, filler text);
    insert into accounts select i, 0, repeat('x', 100) from generate_series(0, {3 * ROWS - 1}) i"""


def transfer(client: pathlib.Path, mode: str, places: list[str], clients: int, meanwhile: Callable[[], object]) -> list[int]:
    """Microseconds of each transfer that is made during `meanwhile`. One that fails ends the program."""
    with subprocess.Popen([str(client), mode, str(clients), str(ROWS), *places], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        meanwhile()
        times = process.communicate()[0]
    if process.returncode:
        raise SystemExit("a transfer failed")
    return [int(line) for line in times.split()]


def start_cluster(stack: contextlib.ExitStack, program: pathlib.Path, folder: pathlib.Path, copies: int) -> str:
    """Returns the leader's URL."""
    urls = shard_nodes.start(stack, program, folder)
    sql(urls[0], TABLE)
    shard_nodes.cut(urls[0], "accounts", FIRSTS, copies)
    return shard_nodes.leader(urls)


def start_postgres(stack: contextlib.ExitStack, programs: pathlib.Path, folder: pathlib.Path) -> str:
    server = harness.Postgres(folder, "--max_prepared_transactions=16", fsync=True, programs=programs, initdb=["-N"])
    stack.callback(server.stop)
    url = f"postgresql://postgres@127.0.0.1:{server.port}/postgres?sslmode=disable&gssencmode=disable"
    for statement in TABLE, "vacuum analyze", "checkpoint":
        sql(url, statement)
    return url


def rearrange(url: str, turn: int) -> None:
    """A split, a move there and back, and a drain of a node that does not lead."""
    wait_for(url, SETTLED)
    sql(url, f"select phantom.split('accounts', {3 * ROWS - 1 - turn})")
    for node in 2, 1:
        shard_nodes.move(url, "accounts", 0, node)
    drained = sql(url, "select max(node) from phantom.cluster where role <> 'leader'")
    sql(url, f"select phantom.drain_node({drained})")
    wait_for(url, f"select bool_and({drained} <> all (nodes)) from phantom.shards")
    sql(url, f"select phantom.undrain_node({drained})")
    for node, key in zip(shard_nodes.NODES, FIRSTS, strict=True):
        shard_nodes.move(url, "accounts", key, node)


def amid_moves(client: pathlib.Path, url: str, rounds: int) -> Figure:
    percentiles, count = [], 0
    for turn in range(rounds):
        both = [transfer(client, "between", [url], 4, work) for work in (functools.partial(time.sleep, 2), functools.partial(rearrange, url, turn))]
        percentiles.append([statistics.quantiles(times, n=100)[-1] / 1000 for times in both])
        count += len(both[1])
    at_rest, meanwhile = (statistics.median(column) for column in zip(*percentiles, strict=True))
    return Figure(f"99th percentile amid splits, moves and drains; none of {count:,} failed", f"{meanwhile:.1f} ms", f"at rest {at_rest:.1f} ms", meanwhile / at_rest)


def measure(build: pathlib.Path, postgres: pathlib.Path, scratch: pathlib.Path, rounds: int, say: Callable[[str], None]) -> list[Figure]:
    client = build / "transfers"
    with contextlib.ExitStack() as stack:
        clusters = {copies: start_cluster(stack, build / "phantomd", scratch / f"copies{copies}", copies) for copies in (3, 1)}
        lines = {(mode, copies): [url] for copies, url in clusters.items() for mode in ("within", "between")}
        pair = [start_postgres(stack, postgres, scratch / name) for name in "ab"]
        lines |= {(mode, 0): [*pair, str(scratch)] for mode in ("in-turn", "at-once")}
        rates: dict[tuple[str, int, int], list[float]] = {}
        for turn in range(rounds):
            say(f"transfers, round {turn + 1} of {rounds}")
            for clients in 1, 8:
                for (mode, copies), places in lines.items():
                    times = transfer(client, mode, places, clients, functools.partial(time.sleep, 1))
                    rates.setdefault((mode, copies, clients), []).append(clients * 1e6 / statistics.fmean(times))
        say("transfers amid splits, moves and drains")
        moves = amid_moves(client, clusters[1], min(rounds, 3))
        if any(sql(url, "select sum(balance) from accounts") != "0" for url in clusters.values()):
            raise SystemExit("an amount was lost")
    rate = {key: statistics.median(values) for key, values in rates.items()}
    figures = []
    for copies, clients in ((copies, clients) for copies in clusters for clients in (1, 8)):
        what = f"transfers between shards, {'3 copies' if copies == 3 else '1 copy'}, {'8 clients' if clients == 8 else '1 client'}"
        ours, within = rate["between", copies, clients], rate["within", copies, clients]
        figures.append(Figure(what, f"{ours:,.0f}/s", f"in one shard {within:,.0f}/s", within / ours))
        for mode, name in ("in-turn", "two PostgreSQL in turn"), ("at-once", "two PostgreSQL at once"):
            figures.append(Figure("", "", f"{name} {rate[mode, 0, clients]:,.0f}/s", ours / rate[mode, 0, clients]))
    return [*figures, moves]
