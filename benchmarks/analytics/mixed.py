"""TPC-B on a table with a columnar index, and a report that reads the index meanwhile."""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import pathlib
import statistics
import tempfile
import time

import beside

from . import report, servers
from .options import Options
from .servers import Server
from .timing import Timing, Timings, show

NAME = "beside_copy"
PGBENCH_SCALE, TRANSACTIONS = 10, 10_000
REPORT = "select bid, sum(abalance) from pgbench_accounts group by bid order by bid"
COPIES = """
create index on pgbench_accounts using columnar (aid, bid, abalance);
create index on pgbench_tellers using columnar (tid, bid, tbalance);
create index on pgbench_branches using columnar (bid, bbalance);
create index on pgbench_history using columnar (tid, bid, aid, delta, mtime)
"""
PLAIN, COPIED = "a transaction, without copies", "a transaction, with copies"
ON_ROWS, FRESH = "the report, without copies", "the report, before any transaction"
IDLE, BUSY = "the report, between two rounds", "the report, during a round"


def transaction_s(server: Server) -> float:
    return 1 / beside.server_speed(server.connection.info.port, "tpcb-like", "prepared", 1, TRANSACTIONS)


def measure(options: Options, _: list[str]) -> dict[str, Timings]:
    def load(server: Server) -> None:
        beside.pgbench(server.connection.info.port, "-i", "-s", str(max(1, round(PGBENCH_SCALE * options.scale))))

    timings = {label: Timing() for label in (PLAIN, COPIED, ON_ROWS, FRESH, IDLE, BUSY)}
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        plain, copied = (stack.enter_context(servers.phantomd(options.phantomd, folder / name, load, 1024)) for name in ("plain", "copied"))
        background = stack.enter_context(concurrent.futures.ThreadPoolExecutor(1))
        copied.ask(COPIES)
        copied.ask("checkpoint")
        run_report = functools.partial(copied.ask, REPORT)
        for _round in range(options.rounds):
            timings[ON_ROWS].add_round(functools.partial(plain.ask, REPORT), time.monotonic)
            timings[FRESH].add_round(run_report, time.monotonic)
        for _round in range(options.rounds):
            timings[PLAIN].samples_s.append(transaction_s(plain))
            timings[COPIED].samples_s.append(transaction_s(copied))
            # The report slows down as changed rows collect, so the idle time is taken on both sides of the busy one.
            idle, busy = Timing(), Timing()
            idle.add_round(run_report, time.monotonic)
            transactions = background.submit(transaction_s, copied)
            while not transactions.done() or not busy.samples_s:
                busy.add_round(run_report, time.monotonic)
            transactions.result()
            idle.add_round(run_report, time.monotonic)
            timings[IDLE].samples_s.append(statistics.mean(idle.samples_s))
            timings[BUSY].samples_s.append(busy.median_s)
        total = copied.ask("select sum(delta) from pgbench_history")[0][0]
        if sum(balance for _branch, balance in run_report()) != total:
            timings[BUSY].fault = "not the total of the history"
    show(NAME, timings)
    return {NAME: timings}


def text(_: Options, lines: dict[str, Timings]) -> str:
    timings = lines[NAME]
    rate = timings[PLAIN].median_s / timings[COPIED].median_s
    busy, idle = (timings[label].median_s / timings[FRESH].median_s for label in (BUSY, IDLE))
    return (
        f"One client runs rounds of {TRANSACTIONS:,} pgbench transactions at scale {PGBENCH_SCALE}, on a server with a\n"
        "[columnar index](../guides/columnar-tables.md#columnar-indexes) on each table and on one without. The report sums all\n"
        "accounts by branch, on one thread. These are wall-clock times.\n\n"
        + report.table(["work", "ms"], [[label, str(timing)] for label, timing in timings.items()])
        + f"\n\nWith the copies, TPC-B keeps {rate:.2f} of its rate. Compared with its time before any transaction, the report takes\n"
        + f"{busy:.1f} times as long during a round, and {idle:.1f} times as long between two rounds."
    )
