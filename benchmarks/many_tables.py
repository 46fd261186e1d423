#!/usr/bin/env python3
"""Measures catalog lookups, partition pruning and a tenant policy, each beside its baseline.

    benchmarks/many_tables.py --phantomd build/release/phantomd

The two sides take turns. A figure is the median processor time of the server for one statement.
"""

from __future__ import annotations

import argparse
import pathlib
import statistics
import tempfile
from collections.abc import Iterator
from typing import TYPE_CHECKING

from analytics import packages
from analytics.report import machine, table

if TYPE_CHECKING:
    from analytics.servers import Server

ROUNDS, STATEMENTS = 15, 100
LOOKUPS = {
    "columns": "select attname, format_type(atttypid, atttypmod) from pg_attribute where attrelid = 't7'::regclass",
    "type": "select typname from pg_type where oid = 1009",
    "constraints": "select pg_get_constraintdef(k.oid) from pg_constraint k join pg_class c on c.oid = k.conrelid where c.relname = 't7'",
    "information_schema": "select column_name from information_schema.columns where table_schema = 'public' and table_name = 't7'",
    "dependencies": "select deptype from pg_depend where objid = 't7'::regclass",
    "dependents": "select deptype from pg_depend where refobjid = 't7'::regclass",
}
# Each statement of a round gets another number below 1,000 for its braces.
PRUNED = {
    "read by key": "select n from events where id = {}07",
    "range": "select sum(n) from events where id between {0}10 and {0}90",
    "update": "update events set n = n + 1 where id = {}07",
    "prepared read": "execute by_key({}07)",
}
FILTERED = {"read by key": "select n from T id = {}07", "sum of 1,000 rows": "select sum(n) from T n > {}"}


def compare(name: str, *sides: tuple[Server, str]) -> list[str]:
    times_us: list[list[float]] = [[], []]
    for turn in range(ROUNDS):
        answers = []
        for (server, text), spent_us in zip(sides, times_us, strict=True):
            start_s = server.processor_s()
            answers.append([server.ask(text.format((turn * STATEMENTS + i) * 37 % 1000)) for i in range(STATEMENTS)])
            spent_us.append((server.processor_s() - start_s) * 1e6 / STATEMENTS)
        if answers[0] != answers[1]:
            raise SystemExit(f"{name}: the answers differ")
    ratio = statistics.median(measured / baseline for measured, baseline in zip(*times_us, strict=True))
    return [name, *(f"{statistics.median(spent_us):,.0f}" for spent_us in times_us), f"{ratio:.2f}"]


def catalog_lookups(large: Server, small: Server) -> Iterator[list[str]]:
    columns = ", ".join(f"c{i} text" for i in range(14))
    for server, count in (large, 1000), (small, 20):
        for i in range(count):
            server.ask(f"create table t{i} (id int primary key, {columns}); create index on t{i} (c0)")
    for name, text in LOOKUPS.items():
        yield compare(f"1,000 tables / 20: {name}", (large, text), (small, text))


def partitions(ours: Server, theirs: Server) -> Iterator[list[str]]:
    for server in ours, theirs:
        server.ask("create table events (id int primary key, n int) partition by range (id)")
        for i in range(1000):
            server.ask(f"create table events{i} partition of events for values from ({i}00) to ({i + 1}00)")
        server.ask("insert into events select i, i from generate_series(0, 99999) i; analyze events")
        server.ask("prepare by_key (int) as select n from events where id = $1")
    for name, text in PRUNED.items():
        yield compare(f"1,000 partitions / PostgreSQL: {name}", (ours, text), (theirs, text))


def tenant_policy(server: Server) -> Iterator[list[str]]:
    predicate = "tenant = current_setting('app.tenant')::int"
    server.ask("create role app")
    for name in "guarded", "plain":
        server.ask(f"""create table {name} (tenant int, id int, n int, primary key (tenant, id)); grant select on {name} to app;
            insert into {name} select i % 100, i, i from generate_series(0, 99999) i; analyze {name}""")
    server.ask(f"alter table guarded enable row level security; create policy own on guarded using ({predicate})")
    server.ask("set role app; set app.tenant = 7")
    for name, text in FILTERED.items():
        guarded, plain = text.replace("T", "guarded where"), text.replace("T", f"plain where {predicate} and")
        yield compare(f"policy / WHERE: {name}", (server, guarded), (server, plain))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomd", type=pathlib.Path, required=True)
    program = parser.parse_args().phantomd.resolve()
    packages.make_importable(program.parent, packages.PSYCOPG)
    from analytics import servers

    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        folder.chmod(0o755)  # PostgreSQL runs as another user.
        with (
            servers.both(program, folder, lambda _: None, 512) as (ours, theirs),
            servers.phantomd(program, folder / "small", lambda _: None, 512) as small,
        ):
            lines = [*catalog_lookups(ours, small), *partitions(ours, theirs), *tenant_policy(small)]
    print(table(["work / baseline", "µs", "baseline, µs", "ratio"], lines), machine(), sep="\n\n")


if __name__ == "__main__":
    main()
