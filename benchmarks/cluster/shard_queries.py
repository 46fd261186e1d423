"""A grouped sum over three shards on three nodes, beside its slowest shard alone and beside fetching the rows. For tools/bench."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import statistics
import subprocess
from collections.abc import Callable

import shard_nodes
from replication import sql
from shard_nodes import Figure

SUM = "select area, count(*), sum(amount) from sales where id >= {} and id < {} group by area"


def load(url: str, rows: int) -> None:
    sql(url, "create table sales (id int primary key, area int, amount numeric(12, 2), note text)")
    for first in range(0, rows, 100_000):
        numbers = f"generate_series({first}, {min(first + 100_000, rows) - 1}) i"
        sql(url, f"insert into sales select i, i % 50, i % 9973 / 100.0, md5(i::text) from {numbers}")
    sql(url, "analyze")


def timed(url: str, query: str, spreads: bool) -> tuple[float, list[str]]:
    """Milliseconds of the second of two runs, and its rows."""
    script = f"set phantomdb.spread_queries = {spreads};\n{query} \\g {os.devnull}\n\\timing on\n{query};\n"
    command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", url]
    *rows, time = subprocess.run(command, input=script, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    return float(re.findall(r"[0-9.]+", time)[0]), rows


def compare(urls: list[str], bounds: list[int], rounds: int) -> tuple[float, float, float]:
    """Milliseconds at the holders, with the rows fetched, and of the slowest shard on the node that holds it."""
    whole = SUM.format(bounds[0], bounds[-1])
    if "here=1 there=2 answers=2" not in (plan := sql(urls[0], f"explain analyze {whole}")):
        raise SystemExit(f"the query does not run on three nodes:\n{plan}")
    cases = [(urls[0], whole, True), (urls[0], whole, False)]
    cases += [(url, SUM.format(*bounds[place : place + 2]), True) for place, url in enumerate(urls)]
    runs = [[timed(*case) for case in cases] for _ in range(rounds)]
    if any(spread[1] != fetched[1] for spread, fetched, *_ in runs):
        raise SystemExit("the answers differ")
    spread, fetched, *alone = (statistics.median(time for time, _ in of_case) for of_case in zip(*runs, strict=True))
    return spread, fetched, max(alone)


def pin(folder: pathlib.Path, core: int) -> None:
    """Keeps the server of a directory on one core."""
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            if os.fsencode(folder) in (process / "cmdline").read_bytes().split(b"\0"):
                subprocess.run(["taskset", "--all-tasks", "--pid", "--cpu-list", str(core), process.name], check=True, stdout=subprocess.DEVNULL)


def measure(program: pathlib.Path, scratch: pathlib.Path, rounds: int, rows: int, say: Callable[[str], None]) -> list[Figure]:
    """Three equal shards take 1.5 times as long as one on two cores, whatever the database does. So there is a second cut, with
    half of the rows on one core and two quarters on the other."""
    cores = sorted(os.sched_getaffinity(0))
    figures = []
    for name, twelfths in ("three equal shards", (0, 4, 8, 12)), ("a half and two quarters", (0, 6, 9, 12)):
        say(f"grouped sum, {name}")
        is_equal = twelfths[1] == 4
        with contextlib.ExitStack() as stack:
            urls = shard_nodes.start(stack, program, scratch / name, "shared_buffers=1GB", "fsync=off")
            bounds = [rows * part // 12 for part in twelfths]
            load(urls[0], rows)
            shard_nodes.cut(urls[0], "sales", bounds[:-1], 1)
            for node in () if is_equal else shard_nodes.NODES:
                pin(scratch / name / f"node{node}" / "data", cores[0 if node == 1 else -1])
            spread, fetched, alone = compare(urls, bounds, rounds)
        figures.append(Figure(f"grouped sum, {name}", f"{spread:.1f} ms", f"slowest shard {alone:.1f} ms", spread / alone))
        if is_equal:
            figures.append(Figure("the same, to fetching the rows", f"{spread:.1f} ms", f"{fetched:.0f} ms", spread / fetched))
    return figures
