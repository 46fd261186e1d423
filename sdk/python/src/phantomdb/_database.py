"""`Database` and `AsyncDatabase`, which `connect` and `connect_async` return."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

from psycopg import AsyncConnection, Connection, Cursor
from psycopg.abc import Params, Query
from psycopg.rows import class_row
from psycopg_pool import AsyncConnectionPool, ConnectionPool

from . import _retry, _statements
from ._backends import AsyncPoolBackend, PoolBackend
from ._cursors import ThreadSessions
from ._result import Result
from ._retry import DEADLINE, Isolation, Outcome, Run, T
from ._site import Server, Site

_NODES = "select node as id, role, clients as address, reachable, lag from phantom.cluster order by node"


@dataclass(frozen=True)
class Node:
    """A member of the cluster. `address` is where clients reach it; `lag` counts entries of the log."""

    id: int
    role: str
    address: str | None
    reachable: bool | None
    lag: int | None


@dataclass(frozen=True)
class Health:
    """What `health` saw. A single server has no nodes and no leader."""

    nodes: list[Node]
    connections: int
    idle: int
    milliseconds: float
    error: Exception | None

    @property
    def ok(self) -> bool:
        return self.error is None

    @property
    def leader(self) -> int | None:
        return next((node.id for node in self.nodes if node.role == "leader"), None)


def _health(nodes: list[Node], error: Exception | None, figures: dict[str, int], started: float) -> Health:
    return Health(nodes, figures["pool_size"], figures["pool_available"], (time.monotonic() - started) * 1000, error)


class _Located:
    """What the blocking and the async database have in common."""

    _site: Site

    @property
    def url(self) -> str:
        """The address for other clients of libpq. An embedded database has a socket that only this user can reach."""
        return self._site.url

    def serve(self, address: str = "127.0.0.1:0", *, console: str | None = None) -> Server:
        """Lets psql and other clients connect at `address`, and browsers at `console`. Port 0 is any free port.

        A database on a server is already served, so the result then has that server's URL.
        """
        return self._site.serve(address, console)


class Database(_Located):
    """An embedded database, or a pool of connections to a cluster's leader. Threads may share it; `with` closes it."""

    def __init__(self, pool: ConnectionPool[Connection[Any]], site: Site | None = None) -> None:
        self.pool = pool
        self._backend = PoolBackend(pool)
        self._site = site or Site.of_pool(pool)
        self._sessions = ThreadSessions(self._site)
        self._direct: Callable[..., Result] | None = None

    def _use_directly(self, execute: Callable[..., Result], query: Callable[..., list[Any]]) -> None:
        """Puts an embedded engine's functions in place of the methods, which saves a call."""
        self._direct = execute
        vars(self).update(execute=execute, query=query)

    def execute(
        self,
        sql: Query,
        params: Params | None = None,
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> Result:
        """Runs SQL in a transaction of its own, with the retries and errors of `transact`.

        Without `params`, `sql` may have several statements, and the result is that of the last.
        """
        self._sessions.refuse_uncommitted()
        if self._direct is not None and isolation is None and not read_only:
            return self._direct(sql, params, deadline=deadline)
        return _statements.execute(self._backend, sql, params, Run(deadline, isolation, read_only))

    def query(
        self,
        sql: Query,
        params: Params | None = None,
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> list[Any]:
        """Runs SQL as `execute` does, and returns the rows."""
        return self.execute(sql, params, deadline=deadline, isolation=isolation, read_only=read_only).fetchall()

    def transact(
        self,
        work: Callable[[Connection[Any]], T],
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> T:
        """Calls `work` in a transaction, commits at most once, and returns what `work` gave.

        `work` runs again after a conflict or a lost server, for `deadline` seconds in all. Raises `DeadlineExceeded`,
        `OutcomeUnknown`, `TransactionEnded`, or, after a rollback, what `work` or COMMIT raised.
        """
        self._sessions.refuse_uncommitted()
        return _retry.transact(self._backend, work, Run(deadline, isolation, read_only))

    def cursor(self, *arguments: Any, **options: Any) -> Cursor[Any]:
        """Returns a DB-API cursor, as psycopg's `cursor` does. The cursors of one thread share a transaction."""
        for name in "execute", "query":  # From now on, the methods must check for uncommitted changes.
            vars(self).pop(name, None)
        return self._sessions.cursor(*arguments, **options)

    def commit(self) -> None:
        """Commits the transaction of this thread's cursors. `execute` and `transact` commit by themselves."""
        self._sessions.end_transaction(commits=True)

    def rollback(self) -> None:
        """Rolls back the transaction of this thread's cursors."""
        self._sessions.end_transaction(commits=False)

    def outcome(self, transaction_id: str, *, deadline: float = DEADLINE) -> Outcome:
        """What became of a transaction. Servers remember for a day; after that it is "unknown"."""
        return _retry.outcome(self._backend, transaction_id, deadline)

    def health(self, *, deadline: float = 5.0) -> Health:
        """Asks a server who is in the cluster. Never raises: see `Health.error`."""

        def read(tx: Connection[Any]) -> list[Node]:
            return tx.cursor(row_factory=class_row(Node)).execute(_NODES).fetchall()

        started = time.monotonic()
        try:
            nodes = self.transact(read, deadline=deadline, read_only=True)
        except Exception as error:
            return _health([], error, self.pool.get_stats(), started)
        return _health(nodes, None, self.pool.get_stats(), started)

    def close(self) -> None:
        """Closes the pool. An embedded database also ends its running statements, and releases its directory."""
        try:
            self._sessions.close()
            self.pool.close()
        finally:
            self._site.close()

    def __enter__(self) -> Database:
        return self

    def __exit__(self, error_type: object = None, *_: object) -> None:
        try:
            if error_type is None and self._sessions.is_in_use:
                self.commit()
        finally:
            self.close()


class AsyncDatabase(_Located):
    """`Database` for asyncio. The tasks of one event loop may share it."""

    def __init__(self, pool: AsyncConnectionPool[AsyncConnection[Any]], site: Site | None = None) -> None:
        self.pool = pool
        self._backend = AsyncPoolBackend(pool)
        self._site = site or Site.of_pool(pool)

    async def execute(
        self,
        sql: Query,
        params: Params | None = None,
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> Result:
        """As `Database.execute`. The result has all rows, so its methods are not awaited."""
        return await _statements.execute_async(self._backend, sql, params, Run(deadline, isolation, read_only))

    async def query(
        self,
        sql: Query,
        params: Params | None = None,
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> list[Any]:
        """As `Database.query`."""
        return (await self.execute(sql, params, deadline=deadline, isolation=isolation, read_only=read_only)).fetchall()

    async def transact(
        self,
        work: Callable[[AsyncConnection[Any]], Awaitable[T]],
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> T:
        """As `Database.transact`. Cancelling rolls back, unless COMMIT is on its way already."""
        return await _retry.transact_async(self._backend, work, Run(deadline, isolation, read_only))

    async def outcome(self, transaction_id: str, *, deadline: float = DEADLINE) -> Outcome:
        """As `Database.outcome`."""
        return await _retry.outcome_async(self._backend, transaction_id, deadline)

    async def health(self, *, deadline: float = 5.0) -> Health:
        """As `Database.health`."""

        async def read(tx: AsyncConnection[Any]) -> list[Node]:
            return await (await tx.cursor(row_factory=class_row(Node)).execute(_NODES)).fetchall()

        started = time.monotonic()
        try:
            nodes = await self.transact(read, deadline=deadline, read_only=True)
        except Exception as error:
            return _health([], error, self.pool.get_stats(), started)
        return _health(nodes, None, self.pool.get_stats(), started)

    async def close(self) -> None:
        try:
            await self.pool.close()
        finally:
            await self._site.close_async()

    async def __aenter__(self) -> AsyncDatabase:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
