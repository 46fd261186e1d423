"""The sessions behind `Database.cursor`, `commit` and `rollback`."""

import threading
from typing import Any
from weakref import WeakSet

from psycopg import Connection, Cursor, ProgrammingError
from psycopg.pq import TransactionStatus
from psycopg_pool import PoolClosed

from ._pool import connection_defaults
from ._site import Site


class _ThreadConnection(Connection[Any]):
    site: Site  # A cursor thus keeps an embedded database open.

    def __del__(self, *_: object) -> None:
        pass  # It ends with its thread, so the program has nothing to close.


class ThreadSessions:
    """Gives each thread a connection of its own, so that no thread commits the work of another."""

    def __init__(self, site: Site) -> None:
        self._site = site
        self._local = threading.local()
        self._all: WeakSet[Connection[Any]] = WeakSet()
        self._is_closed = False

    def _current(self) -> Connection[Any] | None:
        if self._is_closed:
            raise PoolClosed("the database is closed")
        if self._site.embedded is not None:
            self._site.embedded.require_open()
        return getattr(self._local, "connection", None)

    def cursor(self, *arguments: Any, **options: Any) -> Cursor[Any]:
        if (connection := self._current()) is None:
            connection = _ThreadConnection.connect(**{**connection_defaults(), **self._site.parameters})
            connection.site = self._site
            self._local.connection = connection
            self._all.add(connection)
        cursor: Cursor[Any] = connection.cursor(*arguments, **options)
        return cursor

    def end_transaction(self, *, commits: bool) -> None:
        """A lost connection is replaced only here, so that no transaction continues without its first part."""
        if (connection := self._current()) is None:
            return
        try:
            if commits:
                connection.commit()
            elif not connection.closed:
                connection.rollback()
        finally:
            if connection.closed:
                self._local.connection = None

    def refuse_uncommitted(self) -> None:
        """Another session would not see this thread's changes, and could wait for their locks."""
        if not self._all or (connection := self._current()) is None:
            return
        is_open = connection.info.transaction_status == TransactionStatus.INTRANS
        if is_open and connection.execute("select pg_current_xact_id_if_assigned()").fetchone() != (None,):
            raise ProgrammingError("a cursor of this thread has uncommitted changes: call commit or rollback first")

    def close(self) -> None:
        self._is_closed = True
        embedded = self._site.embedded
        if embedded is None or not embedded.was_forked:  # A forked child would end the sessions of its parent.
            for connection in list(self._all):
                connection.close()

    @property
    def is_in_use(self) -> bool:
        return not self._is_closed and bool(self._all)
