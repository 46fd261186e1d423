"""The text of the page's sections, from their measurements."""

from __future__ import annotations

import statistics

from . import report, tpch
from .column_stores import DUCKDB
from .options import Options
from .parallel import PARALLEL, SERIAL
from .servers import COLUMNAR, PHANTOMD, POSTGRES
from .timing import Timings, ratio

SLOWEST_SHOWN = 10


def comparison(lines: dict[str, Timings], peers: list[str]) -> str:
    systems = list(next(iter(lines.values())))
    ratios = {f"to {peer}": (peer, PHANTOMD) for peer in peers}
    if COLUMNAR in systems:
        ratios[f"{COLUMNAR} to {DUCKDB}"] = (DUCKDB, COLUMNAR)
    rows = [[name, *map(str, line.values()), *(ratio([line], *pair) for pair in ratios.values())] for name, line in lines.items()]
    rows.append(["geometric mean", *[""] * len(systems), *(ratio(list(lines.values()), *pair) for pair in ratios.values())])
    return report.table(["statement", *systems, *ratios], rows)


def quotients(lines: dict[str, Timings], dividend: str, divisor: str) -> dict[str, float]:
    """Returns the ratio of two systems' times for each statement that ended with the right rows on both."""
    good = {name: line for name, line in lines.items() if line[dividend].is_good and line[divisor].is_good}
    return {name: line[dividend].median_s / line[divisor].median_s for name, line in good.items()}


def failures(lines: dict[str, Timings], ratios: dict[str, float]) -> str:
    names = ", ".join(name for name in lines if name not in ratios)
    return f"\nThe figures leave out the queries that failed, timed out or returned other rows: {names}." if names else ""


def tpch_text(options: Options, lines: dict[str, Timings]) -> str:
    sizes = ", ".join(f"{system} {megabytes:,.0f} MB" for system, megabytes in tpch.stored_mb(options).items())
    return f"{comparison(lines, [POSTGRES, DUCKDB])}\n\nThe data files have these sizes: {sizes}."


def tpcds_text(_: Options, lines: dict[str, Timings]) -> str:
    ratios = quotients(lines, COLUMNAR, DUCKDB)
    text = f"{len(ratios)} of {len(lines)} queries end and return {DUCKDB}'s rows.{failures(lines, ratios)}"
    if not ratios:
        return text
    values = list(ratios.values())
    summary = {"median": statistics.median(values), "geometric mean": statistics.geometric_mean(values), "worst": max(values)}
    slowest = sorted(ratios, key=ratios.__getitem__, reverse=True)[:SLOWEST_SHOWN]
    heading = f"{COLUMNAR} to {DUCKDB}"
    rows = [[name, *map(str, lines[name].values()), f"{ratios[name]:.2f}"] for name in slowest]
    return "\n\n".join(
        [
            text,
            report.table(["over the queries", heading], [[label, f"{value:.2f}"] for label, value in summary.items()]),
            "These queries have the highest ratios:",
            report.table(["statement", COLUMNAR, DUCKDB, heading], rows),
        ]
    )


def parallel_text(_: Options, lines: dict[str, Timings]) -> str:
    speedups = quotients(lines, SERIAL, PARALLEL)
    text = (
        "The TPC-H queries run on columnar tables with `max_parallel_workers_per_gather` at 0 (one thread) and at 1 (two\n"
        "threads). The speed-up is the wall-clock time of one thread divided by that of two, so higher is better."
    ) + failures(lines, speedups)
    if not speedups:
        return text
    least, greatest = min(speedups, key=speedups.__getitem__), max(speedups, key=speedups.__getitem__)
    summary = {
        "geometric mean": statistics.geometric_mean(speedups.values()),
        f"least ({least})": speedups[least],
        f"greatest ({greatest})": speedups[greatest],
    }
    return f"{text}\n\n" + report.table(["over the queries", "speed-up"], [[label, f"{value:.2f}"] for label, value in summary.items()])


def everyday_text(_: Options, lines: dict[str, Timings]) -> str:
    return comparison(lines, [POSTGRES])
