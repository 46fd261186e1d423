"""A phantomd and a PostgreSQL 15 on free loopback ports. They end with this process, however that ends."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

import psycopg

from . import Missing
from .report import say

PHANTOMD, POSTGRES = "phantomd", "PostgreSQL"
POSTGRES_PROGRAMS = pathlib.Path("/usr/lib/postgresql/15/bin")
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

    def processor_s(self) -> float:
        """Processor time so far, of all threads."""
        return time.clock_gettime(~self.pid << 3 | 2)  # the clock that clock_getcpuclockid(3) names on Linux


def nodes_of(plan: Plan) -> Iterator[Plan]:
    yield plan
    for child in plan.get("Plans", []):
        yield from nodes_of(child)


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def prepare_folder(folder: pathlib.Path) -> bool:
    """Empties `folder` unless a load into it was finished. Returns true if it is empty."""
    if (folder / "loaded").exists():
        return False
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    return True


@contextlib.contextmanager
def running(name: str, command: list[str], port: int, folder: pathlib.Path) -> Iterator[Server]:
    with (folder / "log").open("w") as log:
        process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], stdout=log, stderr=log, cwd="/")
    address = f"host=127.0.0.1 port={port} user=postgres dbname=postgres sslmode=disable gssencmode=disable"
    try:
        while True:
            with contextlib.suppress(psycopg.OperationalError):
                connection = psycopg.connect(address, autocommit=True, prepare_threshold=None)
                break
            if process.poll() is not None:
                raise SystemExit(f"{name} does not start: {(folder / 'log').read_text()}")
            time.sleep(0.05)
        with contextlib.closing(connection):
            yield Server(name, connection, connection.info.backend_pid if name == POSTGRES else process.pid)
    finally:
        process.send_signal(signal.SIGINT if name == POSTGRES else signal.SIGTERM)
        try:
            process.wait(30)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
        if process.returncode:
            say(f"{name} ended with {process.returncode}: {(folder / 'log').read_text()[-2000:]}")


@contextlib.contextmanager
def phantomd(program: pathlib.Path, parent: pathlib.Path, load: Callable[[Server], object], buffers_mb: int) -> Iterator[Server]:
    """An analysed database below `parent`. `load` fills it, unless an earlier run has."""
    folder, port = parent / "phantomd", free_port()
    is_empty = prepare_folder(folder)
    command = [str(program), "--data", str(folder / "data"), "--listen", f"127.0.0.1:{port}"]
    with running(PHANTOMD, [*command, "--set", "fsync=off", "--set", f"shared_buffers={buffers_mb}MB"], port, folder) as server:
        if is_empty:
            say(f"loading {parent.name} into {PHANTOMD}")
            load(server)
            server.ask("checkpoint")
            (folder / "loaded").touch()
        server.ask("analyze")  # each time: another build may have loaded the rows
        yield server


def require_postgres() -> None:
    if not (POSTGRES_PROGRAMS / "initdb").exists():
        raise Missing("PostgreSQL 15 is not installed")


@contextlib.contextmanager
def postgres(parent: pathlib.Path, load: Callable[[Server], object], buffers_mb: int) -> Iterator[Server]:
    """As `phantomd`. Under root it runs as the user postgres, who must be able to reach `parent`. Raises Missing."""
    require_postgres()
    folder, port = parent / "postgres", free_port()
    user = ["--reuid=postgres", "--regid=postgres", "--clear-groups"] if os.geteuid() == 0 else []
    if is_empty := prepare_folder(folder):
        if user:
            shutil.chown(folder, "postgres")
        initdb = [str(POSTGRES_PROGRAMS / "initdb"), "-U", "postgres", "-E", "UTF8", "--locale=C", "-A", "trust", "-N"]
        subprocess.run(["setpriv", *user, *initdb, folder / "data"], check=True, stdout=subprocess.DEVNULL, cwd="/")
    command = [*user, str(POSTGRES_PROGRAMS / "postgres"), "-D", str(folder / "data"), "-h", "127.0.0.1", "-p", str(port), "-k", "", "-F"]
    settings = [f"--{setting}" for setting in (*POSTGRES_SETTINGS, f"shared_buffers={buffers_mb}MB")]
    with running(POSTGRES, command + settings, port, folder) as server:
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
