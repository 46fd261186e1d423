"""Runs a test over many seeds, against a `phantomd --faults` of its own.

    def scenario(world):
        world.execute("create table accounts (id int primary key, money int); insert into accounts values (1, 100)")
        world.run(pay, pay)  # side by side, under faults; each is called with a Database
        assert world.execute("select money from accounts") == [(80,)]

    testing.for_seeds(200, scenario)

The server is the program that the variable PHANTOMD names, or else `phantomd` in PATH. PHANTOMDB_SEED runs that seed
alone; PHANTOMDB_SEEDS replaces the count.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Literal

import psycopg

from ._connect import connect
from ._database import Database
from ._errors import kind

__all__ = ["Failure", "Fault", "Server", "World", "for_seeds"]

Fault = Literal["late_answer", "dropped_connection", "conflict", "lost_answer"]
_STORY_LINES = 80


class Failure(AssertionError):
    """A run has gone wrong. The message has what the server saw, and the command that runs this seed again."""

    def __init__(self, seed: int, cause: BaseException, story: str) -> None:
        lines = "".join(f"  {line}\n" for line in story.splitlines()[-_STORY_LINES:])
        command = shlex.join(sys.orig_argv)
        super().__init__(f"seed {seed}: {cause!r}\n{lines}Replay it: PHANTOMDB_SEED={seed} {command}")
        self.seed = seed


class World:
    """One run: an empty database. `url` reaches it without faults."""

    def __init__(self, seed: int, base_url: str, closing: ExitStack) -> None:
        self.seed = seed
        self.url = base_url + "off"
        self._base_url = base_url
        self._clients = 0
        self._connection = closing.enter_context(psycopg.connect(self.url, autocommit=True))

    def execute(self, sql: str, parameters: Sequence[Any] | None = None) -> list[tuple[Any, ...]]:
        """Runs SQL without faults, and returns its rows."""
        cursor = self._connection.execute(sql, parameters)
        return cursor.fetchall() if cursor.description else []

    def client_url(self) -> str:
        """The URL of one more client that meets faults: for asyncio, an ORM, or another process."""
        self._clients += 1
        return f"{self._base_url}{self.seed}.{self._clients}"

    def run(self, *clients: Callable[[Database], object]) -> list[Exception | None]:
        """Calls each client in a thread, with a database of its own that meets faults, and waits for all.

        Returns for each the error that it gave up with, if faults cause such errors. Raises any other.
        """

        def live(client: Callable[[Database], object], db: Database) -> Exception | None:
            try:
                client(db)
            except Exception as error:
                if kind(error) not in ("conflict", "unavailable", "unknown_outcome"):
                    raise
                return error
            return None

        with ExitStack() as closing, ThreadPoolExecutor(max(1, len(clients))) as threads:
            databases = [closing.enter_context(connect(self.client_url())) for _ in clients]
            return list(threads.map(live, clients, databases))


class Server:
    """A `phantomd --faults` on a free port and a temporary directory; it ends with `with`, or with this process.

    `faults`: only these. Tests may share a server, one at a time.
    """

    def __init__(self, faults: Sequence[Fault] | None = None) -> None:
        if faults is not None and not faults:
            raise ValueError("name at least one fault")
        self._folder = tempfile.TemporaryDirectory(prefix="phantomdb-faults-")
        folder = Path(self._folder.name)
        self._story = folder / "data/phantomdb.faults"
        self._runs = 0
        command = [os.environ.get("PHANTOMD") or "phantomd", f"--data={folder}/data", f"--port-file={folder}/port"]
        command += ["--faults=0", "--stop-at-eof", "--listen=127.0.0.1:0", "--http", "", "--set=fsync=off"]
        command += [f"--fault-kinds={','.join(faults)}"] if faults else []
        with (folder / "log").open("w") as log:
            try:
                self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=log)
            except OSError as error:
                self._folder.cleanup()
                raise RuntimeError(f"cannot start {command[0]}: put it in PATH, or name it in PHANTOMD") from error
        deadline = time.monotonic() + 60
        while not (folder / "port").exists():
            if self._process.poll() is not None or time.monotonic() > deadline:
                complaint = (folder / "log").read_text()
                self.close()
                raise RuntimeError(f"phantomd does not start: {complaint}")
            time.sleep(0.005)
        self._port = int((folder / "port").read_text())

    def for_seeds(self, count: int, scenario: Callable[[World], object]) -> None:
        """Calls `scenario` for the seeds 1 to `count`. The first run that raises anything raises `Failure`."""
        replayed = os.environ.get("PHANTOMDB_SEED")
        seeds = [int(replayed)] if replayed else range(1, int(os.environ.get("PHANTOMDB_SEEDS") or count) + 1)
        if not seeds:
            raise ValueError("a test over no seeds tests nothing")
        with psycopg.connect(self._base_url("postgres") + "off", autocommit=True) as keeper:
            for seed in seeds:
                self._runs += 1
                name = f"run_{self._runs}"
                keeper.execute(f"create database {name}")
                self._story.write_text("")
                try:
                    with ExitStack() as closing:
                        scenario(World(seed, self._base_url(name), closing))
                except (KeyboardInterrupt, SystemExit):
                    raise
                except BaseException as error:  # pytest.fail raises no Exception
                    if type(error).__name__ in ("Skipped", "SkipTest"):
                        raise
                    raise Failure(seed, error, self._story.read_text(errors="replace")) from error
                keeper.execute(f"drop database {name} with (force)")

    def close(self) -> None:
        self._process.kill()
        self._process.communicate()
        self._folder.cleanup()

    def __enter__(self) -> Server:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _base_url(self, database: str) -> str:
        address = f"postgresql://postgres@127.0.0.1:{self._port}/{database}"
        return f"{address}?sslmode=disable&options=-c%20phantomdb.faults%3D"


def for_seeds(count: int, scenario: Callable[[World], object], *, faults: Sequence[Fault] | None = None) -> None:
    """`Server.for_seeds` on a server of its own."""
    with Server(faults) as server:
        server.for_seeds(count, scenario)
