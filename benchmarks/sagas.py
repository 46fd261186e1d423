#!/usr/bin/env python3
"""Measures sagas beside the workflows of DBOS on PostgreSQL 15: steps a second, and the time from the start to the known end.

    benchmarks/sagas.py --phantomd build/release/phantomd

A saga has three steps, each of which updates one row exactly once. Each client is a process that starts a saga, waits for its end and starts
the next. phantomd runs the steps itself; DBOS runs them in the client, as transactions of a datasource. Both servers sync their commits, in
the build folder. They take turns, and each figure is the median of the rounds. Ends with 1 if a row was updated too often or too seldom.
"""

from __future__ import annotations

import argparse
import concurrent.futures
import contextlib
import importlib
import json
import multiprocessing
import pathlib
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

import harness
from analytics import Missing, packages
from analytics.report import machine, say, table

if TYPE_CHECKING:
    from threading import Barrier

    from analytics.servers import Server

DBOS = "dbos==3.4.0"
STEPS = ("seat", "room", "payment")
WARM_UP_SAGAS = 20
Client = Callable[[int, int], contextlib.AbstractContextManager[Callable[[], object]]]


@contextlib.contextmanager
def phantomd_client(port: int, row: int) -> Iterator[Callable[[], object]]:
    import psycopg

    with psycopg.connect(f"postgresql://postgres@127.0.0.1:{port}/postgres", autocommit=True) as connection:

        def run_one() -> None:
            [(key,)] = connection.execute("select phantom.start_saga('trip', %s::jsonb)", [json.dumps({"row": row})]).fetchall()
            connection.execute("select phantom.wait_saga('trip', %s)", [key])

        yield run_one


@contextlib.contextmanager
def dbos_client(port: int, row: int) -> Iterator[Callable[[], object]]:
    dbos, sqlalchemy = importlib.import_module("dbos"), importlib.import_module("sqlalchemy")
    address = f"postgresql+psycopg://postgres@127.0.0.1:{port}/postgres"
    dbos.DBOS(config={"name": "trips", "system_database_url": address, "executor_id": str(row), "log_level": "ERROR"})
    source = dbos.SQLAlchemyDatasource.create(address)

    def take(column: str) -> None:
        source.sql_session().execute(sqlalchemy.text(f"update stock set {column} = {column} + 1 where id = :row"), {"row": row})

    step = source.transaction(isolation_level="READ COMMITTED")(take)

    def trip() -> None:
        for column in STEPS:
            step(column)

    workflow = dbos.DBOS.workflow()(trip)
    dbos.DBOS.launch()
    try:
        yield workflow
    finally:
        dbos.DBOS.destroy(destroy_registry=True)


def drive(client: Client, port: int, row: int, seconds: float, together: Barrier) -> list[float]:
    """The duration of each saga that was begun within `seconds`."""
    with client(port, row) as run_one:
        for _ in range(WARM_UP_SAGAS):
            run_one()
        together.wait(300)
        durations, end = [], time.perf_counter() + seconds
        while (begun := time.perf_counter()) < end:
            run_one()
            durations.append(time.perf_counter() - begun)
        return durations


def measure(server: Server, client: Client, clients: int, seconds: float) -> tuple[float, float, float]:
    """Steps a second, and the median and the 99th percentile of a saga in ms."""
    server.ask(f"delete from stock; insert into stock (id) select generate_series(1, {clients})")
    port, context = server.connection.info.port, multiprocessing.get_context("fork")
    with context.Manager() as shared, concurrent.futures.ProcessPoolExecutor(clients, context) as pool:
        together = shared.Barrier(clients)
        runs = [pool.submit(drive, client, port, row, seconds, together) for row in range(1, clients + 1)]
        durations = [run.result() for run in runs]
    if server.ask(f"select {', '.join(STEPS)} from stock order by id") != [(len(own) + WARM_UP_SAGAS,) * len(STEPS) for own in durations]:
        raise SystemExit(f"{server.name}: the steps did not happen exactly once")
    every = sorted(duration * 1000 for own in durations for duration in own)
    return sum(len(STEPS) * len(own) / sum(own) for own in durations), statistics.median(every), every[len(every) * 99 // 100]


@contextlib.contextmanager
def phantomd(program: pathlib.Path, folder: pathlib.Path, workers: int) -> Iterator[Server]:
    from analytics import servers

    started = harness.Phantomd(program, folder, "--set", f"phantomdb.saga_workers={workers}", fsync=True)
    with servers.connected(servers.PHANTOMD, started) as server:
        create_stock(server)
        update = "update stock set {0} = {0} {1} 1 where id = ($1->>'row')::int"
        steps = [{"name": name, "do": update.format(name, "+"), "undo": update.format(name, "-")} for name in STEPS]
        server.ask("select phantom.define_saga('trip', $1::jsonb)", [json.dumps(steps)])
        yield server


@contextlib.contextmanager
def postgres(folder: pathlib.Path) -> Iterator[Server]:
    from analytics import servers

    started = harness.Postgres(folder, "-N", "400", fsync=True, programs=harness.POSTGRES_15, initdb=servers.POSTGRES_LOCALE)
    with servers.connected(servers.POSTGRES, started) as server:
        create_stock(server)
        measure(server, dbos_client, 1, 0.1)  # one process alone makes the tables of DBOS
        yield server


def create_stock(server: Server) -> None:
    server.ask(f"create table stock (id int primary key, {', '.join(f'{name} int default 0' for name in STEPS)})")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomd", type=pathlib.Path, required=True)
    parser.add_argument("--clients", type=int, nargs="+", default=[1, 8])
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    program = options.phantomd.resolve()
    packages.make_importable(program.parent, packages.PSYCOPG)
    from analytics import servers

    description, lines = machine(), []
    with contextlib.ExitStack() as stack:
        scratch = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=program.parent)))  # not where files live in memory
        scratch.chmod(0o755)  # for PostgreSQL's user
        systems: dict[str, tuple[Server, Client]] = {
            "phantomd": (stack.enter_context(phantomd(program, scratch / "phantomd", max(options.clients))), phantomd_client)
        }
        try:
            servers.require_postgres()
            packages.make_importable(program.parent, DBOS)
            systems["DBOS on PostgreSQL"] = (stack.enter_context(postgres(scratch / "postgres")), dbos_client)
        except Missing as problem:
            say(f"DBOS is not measured: {problem}")
        for clients in options.clients:
            turns = [[measure(server, client, clients, options.seconds) for server, client in systems.values()] for _ in range(options.rounds)]
            for place, name in enumerate(systems):
                rate, median_ms, tail_ms = (statistics.median(turn[place][figure] for turn in turns) for figure in range(3))
                lines.append([name, str(clients), f"{rate:,.0f}", f"{median_ms:.2f}", f"{tail_ms:.2f}"])
    print(table(["three steps a saga", "clients", "steps/s", "median, ms", "p99, ms"], lines), description, sep="\n\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())
