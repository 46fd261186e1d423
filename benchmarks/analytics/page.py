"""`tools/bench analytics`: measures TPC-H and the everyday statements, prints their tables and writes the page."""

from __future__ import annotations

import datetime
import pathlib

from . import everyday, packages, report, tpch
from .options import Options
from .servers import PHANTOMD, POSTGRES, POSTGRES_SETTINGS
from .timing import ROUND_S, Timings, ratio

PAGE = """# Benchmarks of queries

Written by `tools/bench analytics` on {date} at scale {options.scale:g}, with `--rounds {options.rounds}`. Times are milliseconds of the processor:
medians of the rounds, in which the systems took turns. A ratio is phantomd's time divided by the other's, so less is better.

{sections}

## What is measured

- {machine}.
- **Time** is that of the whole phantomd process, of the PostgreSQL backend, and of the process that embeds DuckDB. Each statement runs on one
  thread and is sent as text, not prepared; phantomd finds it in its statement cache from the second time on. A round repeats a short statement
  for {round_ms:g} ms. One that passes {options.timeout_s:g} s on the clock is cancelled and not repeated: `>` and `<` mark the bounds that follow.
- **Answers** are compared: exactly with PostgreSQL's, and to nine digits where DuckDB computes in floating point.
- **Both servers** have the same schema, `fsync=off`, texts in byte order, and buffers that hold all rows ({buffers_mb} MB for TPC-H) and are
  filled beforehand. Both ran ANALYZE. PostgreSQL 15 is vacuumed and has {settings}.
- **TPC-H** has primary keys and no other indexes; indexes on foreign keys would spare PostgreSQL its slowest plans. DuckDB (`{packages.DUCKDB}`) has no
  keys. Rows come from `{packages.TPCH_ROWS}`, queries from `{packages.TPCH_QUERIES}`, all installed from PyPI. These are no audited TPC results.
- **Everyday statements** read {customers:,} customers and {orders:,} orders, with indexes on `orders (cid)` and `orders (placed, id)`.

## Commands

| command | measures |
|---|---|
| `tools/bench analytics` | this page; `--only tpch`, `--only speed` or `--only q05,cursor` a part of it |
| `tools/bench joins --job FOLDER --complex FOLDER` | the rows that all joins of a plan produce, against the best order: the queries of the Join Order Benchmark and of JOB-Complex over generated tables of IMDB's shape |
| `tools/bench plan` | the planner's unit costs in nanoseconds, beside the values it uses |

`--phantomd PATH` measures a program that is built already; `--keep FOLDER` keeps the loaded databases for the next run. The code is in
`benchmarks/analytics`.
"""


def section(title: str, lines: dict[str, Timings], peers: list[str]) -> str:
    systems = [PHANTOMD, *peers]
    rows = [[name, *(str(line[system]) for system in systems), *(ratio([line], peer) for peer in peers)] for name, line in lines.items()]
    rows.append(["geometric mean", *[""] * len(systems), *(ratio(list(lines.values()), peer) for peer in peers)])
    return f"## {title}\n\n" + report.table(["statement", *systems, *(f"to {peer}" for peer in peers)], rows)


def run(options: Options, output: pathlib.Path | None) -> bool:
    """Returns true if phantomd gave all answers right and in time."""
    parts = dict.fromkeys(tpch.NAMES, "tpch") | dict.fromkeys(everyday.cases(options.scale), "speed")
    selection, machine = options.select(parts), report.machine()
    sections, is_good = [], True
    for part, title, measure, peers in (
        ("tpch", "TPC-H", tpch.measure, [POSTGRES, tpch.DUCKDB]),
        ("speed", "Everyday statements", everyday.measure, [POSTGRES]),
    ):
        if names := [name for name in selection if parts[name] == part]:
            lines = measure(options, names)
            is_good &= all(line[PHANTOMD].is_good for line in lines.values())
            sections.append(section(title, lines, peers))
            print(sections[-1], end="\n\n", flush=True)
    if output:
        output.write_text(
            PAGE.format(
                date=datetime.date.today(),
                options=options,
                packages=packages,
                sections="\n\n".join(sections),
                machine=machine,
                round_ms=ROUND_S * 1000,
                buffers_mb=tpch.buffers_mb(options.scale),
                settings=", ".join(f"`{setting}`" for setting in POSTGRES_SETTINGS),
                **everyday.sizes(options.scale),
            )
        )
    return is_good
