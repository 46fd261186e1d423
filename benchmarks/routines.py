#!/usr/bin/env python3
"""Measures PL/pgSQL beside PostgreSQL: loops of a million steps over each common type, and triggers on a million inserts.

    benchmarks/routines.py --phantomd build/release/phantomd

The servers take turns, and neither syncs. Each figure is the median of the rounds, in processor time of the server: all threads of phantomd,
the one backend of PostgreSQL. Ends with 1 if phantomd takes longer anywhere, or gives another answer.
"""

from __future__ import annotations

import argparse
import dataclasses
import pathlib
import re
import statistics
import sys
import tempfile
from typing import TYPE_CHECKING

from analytics import packages
from analytics.report import machine, table

if TYPE_CHECKING:
    from analytics.servers import Rows, Server

# By name: the variables, of which `x` is the answer, and the body of the loop over `i`.
LOOPS = {
    "integers": ("x bigint := 0", "x := x + i % 7 * 3; if x > 1000000 then x := x - 1000000; end if"),
    "floats": ("x float8 := 0", "x := x * 0.5 + i / 3.0::float8; if x > 1000 then x := x - 1000; end if"),
    "numerics": ("x numeric := 0", "x := x + i * 0.25; if x > 1000000 then x := x - 1000000; end if"),
    "text": ("x text := ''", "x := x || 'ab'; if length(x) > 40 then x := substr(x, 30); end if"),
    "booleans": ("x boolean := true", "x := not x or (i > 5 and i % 3 = 0); if x is null then exit; end if"),
    "dates": ("x date := '2000-01-01'", "x := x + 1; if x > date '2010-01-01' then x := x - 3000; end if"),
    "timestamps": ("x timestamp := '2000-01-01'", "x := x + interval '90 minutes'"),
    "functions": ("x float8 := 0", "x := sqrt(abs(x - i)) + greatest(floor(x), 2)"),
    "casts on assignment": ("x int; f float8; n numeric(12, 2); t text", "f := i; n := i; x := f * 2; t := x"),
    "fields of a record": ("x bigint; r pair := (0, 0)", "r.a := r.a + 1; r.b := r.b + 0.5; x := r.a"),
    "calls": ("x int := 0", "x := next_of(x)"),
}
# By name: when the trigger fires, and its body.
TRIGGERS = {
    "trigger that changes the row": ("before", "new.amount := new.id * 2; return new"),
    "trigger that inserts a row": ("after", "insert into audit values (new.id); return null"),
}
SETUP = """create type pair as (a bigint, b float8);
    create function next_of(n int) returns int language plpgsql as 'begin return n + 1; end'"""
TABLES = "drop table if exists items, audit; create table items (id int primary key, amount bigint); create table audit (id int);"


@dataclasses.dataclass(frozen=True)
class Case:
    preparation: str
    timed: str
    check: str = ""  # its rows stand for the answer of a statement that has none


def cases(steps: int) -> dict[str, Case]:
    loops = {
        name: Case(
            "create or replace function walk(steps int) returns text language plpgsql as"
            f" $$ declare {variables}; begin for i in 1..steps loop {body}; end loop; return x; end $$",
            f"select walk({steps})",
        )
        for name, (variables, body) in LOOPS.items()
    }
    triggers = {
        name: Case(
            f"{TABLES} create or replace function fire() returns trigger language plpgsql as $$ begin {body}; end $$;"
            f" create trigger fire {when} insert on items for each row execute function fire()",
            f"insert into items select generate_series(1, {steps})",
            "select count(*), sum(amount), (select count(*) from audit) from items",
        )
        for name, (when, body) in TRIGGERS.items()
    }
    return loops | triggers


def run(case: Case, server: Server) -> tuple[float, Rows]:
    server.ask(case.preparation)
    server.ask("checkpoint")
    start_s = server.processor_s()
    rows = server.ask(case.timed)
    spent_s = server.processor_s() - start_s
    return spent_s, server.ask(case.check) if case.check else rows


def measure(case: Case, ours: Server, theirs: Server, rounds: int) -> tuple[float, float, bool]:
    """Both medians, and whether the answers agree."""
    turns = [(run(case, ours), run(case, theirs)) for _ in range(rounds)]
    our_s, their_s = (statistics.median(turn[side][0] for turn in turns) for side in (0, 1))
    return our_s, their_s, all(our[1] == their[1] for our, their in turns)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomd", type=pathlib.Path, required=True)
    parser.add_argument("--steps", type=int, default=1_000_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", default="", help="a regular expression over the names of the lines")
    options = parser.parse_args()
    program = options.phantomd.resolve()
    packages.make_importable(program.parent, packages.PSYCOPG)
    from analytics import servers

    description, lines = machine(), []
    with tempfile.TemporaryDirectory() as scratch:
        pathlib.Path(scratch).chmod(0o755)  # for PostgreSQL's user
        with servers.both(program, pathlib.Path(scratch), lambda server: server.ask(SETUP), 512) as (ours, theirs):
            for name, case in cases(options.steps).items():
                if not re.search(options.only, name):
                    continue
                our_s, their_s, agree = measure(case, ours, theirs, options.rounds)
                verdict = "other answer" if not agree else "reached" if our_s <= their_s else "missed"
                lines.append([name, f"{our_s * 1000:,.0f}", f"{their_s * 1000:,.0f}", f"{our_s / their_s:.2f}", verdict])
    print(table([f"{options.steps:,} steps", "phantomd, ms", "PostgreSQL, ms", "ratio", "≤ 1"], lines), description, sep="\n\n")
    return 0 if all(line[-1] == "reached" for line in lines) else 1


if __name__ == "__main__":
    sys.exit(main())
