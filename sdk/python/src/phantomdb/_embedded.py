"""A database in this process, which psycopg reaches through a private Unix socket."""

from __future__ import annotations

import atexit
import os
import shutil
import tempfile
import threading
from contextlib import suppress
from importlib.resources import files
from typing import TYPE_CHECKING
from urllib.parse import quote
from weakref import WeakSet

import psycopg
from psycopg_pool import PoolClosed

from ._location import Location, directory_of

if TYPE_CHECKING:
    from ._native import Listener

_LONGEST_SOCKET_FOLDER = 60  # The path of a Unix socket has at most 107 bytes.
_open_databases: WeakSet[Embedded] = WeakSet()


class Embedded:
    """The open engine and its listeners. It closes with `close`, with its last reference, or when Python exits."""

    _is_open = False

    def __init__(self, location: Location, dbname: str = "postgres") -> None:
        directory = directory_of(location)
        try:
            from . import _native
        except ImportError as error:
            raise psycopg.NotSupportedError(
                f"cannot open {os.fspath(location)!r} in this process: this installation of phantomdb has no engine."
                " Install the package from the root of PhantomDB's repository rather than from sdk/python,"
                " or start phantomd and connect to its URL."
            ) from error
        _find_time_zones()
        self.dbname = dbname
        self.engine = _native.Engine(directory, dbname)
        self._lock_file = None if directory is None else os.stat(os.path.join(directory, b"lock"))
        self.was_forked = False
        self._closing = threading.RLock()
        self._listeners: list[Listener] = []
        self.folder = _create_socket_folder()
        self._is_open = True
        _open_databases.add(self)
        try:
            self._listeners.append(self.engine.serve_private(os.fsencode(self.folder)))
        except BaseException:
            self.close()
            raise

    @property
    def parameters(self) -> dict[str, str]:
        """The parameters of libpq. They are complete, so that no variable such as PGHOSTADDR can redirect them."""
        return {
            "host": self.folder,
            "hostaddr": "",
            "port": "5432",
            "user": "postgres",
            "dbname": self.dbname,
            "gssencmode": "disable",
            "channel_binding": "disable",
        }

    @property
    def url(self) -> str:
        return f"postgresql://postgres@{quote(self.folder, safe='')}:5432/{quote(self.dbname, safe='')}"

    def require_open(self) -> None:
        if self.was_forked:
            raise PoolClosed("the database is open in the parent process: after a fork, use phantomdb.connect(db.url)")
        if not self._is_open:
            raise PoolClosed("the database is closed")

    def serve(self, address: str, console: str | None) -> Listener:
        self.require_open()
        with self._closing:
            self.require_open()
            self._listeners.append(self.engine.serve(address, console))
            return self._listeners[-1]

    def close(self) -> None:
        """Ends all statements and sessions, and releases the directory."""
        if self.was_forked:
            return
        with self._closing:
            if not self._is_open:
                return
            self._is_open = False
            try:
                self.engine.close()
            finally:
                for listener in self._listeners:
                    listener.close()
                shutil.rmtree(self.folder, ignore_errors=True)

    def __del__(self) -> None:
        if self._is_open:
            self.close()

    def leave_to_parent(self) -> None:
        """Runs in a forked child, which has none of the engine's threads and must not touch its files."""
        if not self._is_open:
            return
        self._is_open, self.was_forked = False, True
        self.engine.abandon()
        if self._lock_file is not None:
            _drop_descriptors_of(self._lock_file)


def _drop_descriptors_of(file: os.stat_result) -> None:
    """An inherited descriptor would keep the directory locked after the parent has closed it."""
    with suppress(OSError), open(os.devnull, "rb") as placeholder:
        for descriptor in map(int, os.listdir("/proc/self/fd")):
            with suppress(OSError):
                if os.path.samestat(os.fstat(descriptor), file):
                    os.dup2(placeholder.fileno(), descriptor, inheritable=False)


def _create_socket_folder() -> str:
    base = tempfile.gettempdir()
    is_usable = len(os.fsencode(base)) <= _LONGEST_SOCKET_FOLDER and "," not in base  # libpq splits hosts at commas
    return tempfile.mkdtemp(prefix="phantomdb-", dir=base if is_usable else "/tmp")


def _find_time_zones() -> None:
    """Points the engine to the package tzdata on a system that has no time zone files."""
    if "TZDIR" not in os.environ and not os.path.isdir("/usr/share/zoneinfo/Europe"):
        with suppress(ImportError):
            os.environ["TZDIR"] = str(files("tzdata").joinpath("zoneinfo"))


@atexit.register
def _close_all() -> None:
    for database in list(_open_databases):
        database.close()


def _leave_all_to_parent() -> None:
    for database in list(_open_databases):
        database.leave_to_parent()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_leave_all_to_parent)
