"""Connections to a phantomd and a PostgreSQL 15 that are loaded with the same rows."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import pathlib
import shutil
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

import harness
import psycopg

from . import Missing
from .report import say

PHANTOMD, POSTGRES = "phantomd", "PostgreSQL"
COLUMNAR = "columnar"  # a second phantomd, whose tables are columnar
POSTGRES_LOCALE = ["-E", "UTF8", "--locale=C"]
POSTGRES_SETTINGS = ["max_parallel_workers_per_gather=0", "work_mem=1GB", "jit=off", "random_page_cost=1.1", "autovacuum=off"]

Rows = list[tuple[Any, ...]]
Plan = dict[str, Any]


@dataclasses.dataclass
class Server:
    """One connection to a running server."""

    name: str
    connection: psycopg.Connection[tuple[Any, ...]]
    pid: int  # of the process that runs the statements

    def ask(self, text: str, parameters: Sequence[object] | None = None) -> Rows:
        """The rows of all statements in `text`. Parameters are written $1, $2."""
        with psycopg.RawCursor(self.connection) as cursor:
            cursor.execute(text, parameters)
            return [row for result in cursor.results() if result.description for row in result.fetchall()]

    def copy(self, table: str, csv_blocks: Iterable[bytes | str]) -> None:
        with self.connection.cursor().copy(f"copy {table} from stdin (format csv)") as stream:
            for block in csv_blocks:
                stream.write(block)

    def plan(self, text: str) -> Plan:
        document = self.ask(f"explain (format json) {text}")[0][0]
        return dict((json.loads(document) if isinstance(document, str) else document)[0]["Plan"])

    def set_timeout(self, seconds: float) -> None:
        self.ask(f"set statement_timeout = {round(seconds * 1000)}")

    def set_workers(self, count: int) -> None:
        """Sets how many threads a query may use in addition to the session's own."""
        self.ask(f"set max_parallel_workers_per_gather = {count}")

    def processor_s(self) -> float:
        """Processor time so far, of all threads."""
        return time.clock_gettime(~self.pid << 3 | 2)  # the clock that clock_getcpuclockid(3) names on Linux


def nodes_of(plan: Plan) -> Iterator[Plan]:
    yield plan
    for child in plan.get("Plans", []):
        yield from nodes_of(child)


def prepare_folder(folder: pathlib.Path) -> bool:
    """Empties `folder` unless a load into it was finished. Returns true if it is empty."""
    if (folder / "loaded").exists():
        (folder / "log").unlink(missing_ok=True)
        return False
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    return True


@contextlib.contextmanager
def connected(name: str, started: harness.Server) -> Iterator[Server]:
    """Waits for `started`, and stops it at the end."""
    address = f"host=127.0.0.1 port={started.port} user=postgres dbname=postgres sslmode=disable gssencmode=disable"
    try:
        started.wait_until_ready()
        with contextlib.closing(psycopg.connect(address, autocommit=True, prepare_threshold=None)) as connection:
            yield Server(name, connection, connection.info.backend_pid if name == POSTGRES else started.process.pid)
    finally:
        started.stop()
        if started.process.returncode:
            say(f"{name} ended with {started.process.returncode}: {started.log()[-2000:]}")


@contextlib.contextmanager
def phantomd(program: pathlib.Path, parent: pathlib.Path, load: Callable[[Server], object], buffers_mb: int) -> Iterator[Server]:
    """An analysed database below `parent`. `load` fills it, unless an earlier run has."""
    folder = parent / "phantomd"
    is_empty = prepare_folder(folder)
    with connected(PHANTOMD, harness.Phantomd(program, folder, "--set", f"shared_buffers={buffers_mb}MB", fsync=False)) as server:
        server.set_workers(0)  # as in POSTGRES_SETTINGS
        if is_empty:
            say(f"loading {parent.name} into {PHANTOMD}")
            load(server)
            server.ask("checkpoint")
            (folder / "loaded").touch()
        server.ask("analyze")  # each time: another build may have loaded the rows
        yield server


def require_postgres(programs: pathlib.Path = harness.POSTGRES_15) -> None:
    if not (programs / "initdb").exists():
        raise Missing(f"PostgreSQL is not installed in {programs}")


@contextlib.contextmanager
def postgres(
    parent: pathlib.Path, load: Callable[[Server], object], buffers_mb: int, programs: pathlib.Path = harness.POSTGRES_15
) -> Iterator[Server]:
    """As `phantomd`. Under root it runs as the user postgres, who must be able to reach `parent`. Raises Missing."""
    require_postgres(programs)
    folder = parent / "postgres"
    is_empty = prepare_folder(folder)
    settings = [f"--{setting}" for setting in (*POSTGRES_SETTINGS, f"shared_buffers={buffers_mb}MB")]
    started = harness.Postgres(folder, *settings, fsync=False, programs=programs, initdb=[*POSTGRES_LOCALE, "-N"])
    with connected(POSTGRES, started) as server:
        if is_empty:
            say(f"loading {parent.name} into {POSTGRES}")
            load(server)
            for statement in ("create extension pg_prewarm", "vacuum analyze", "checkpoint"):
                server.ask(statement)
            (folder / "loaded").touch()
        server.ask("select pg_prewarm(oid) from pg_class where relnamespace = 'public'::regnamespace and relkind in ('r', 'i')")
        yield server


@contextlib.contextmanager
def both(program: pathlib.Path, parent: pathlib.Path, load: Callable[[Server], object], buffers_mb: int) -> Iterator[list[Server]]:
    """phantomd and PostgreSQL, in this order, with the same rows."""
    with postgres(parent, load, buffers_mb) as theirs, phantomd(program, parent, load, buffers_mb) as ours:
        yield [ours, theirs]
