"""`connect`, and what it gives."""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

from psycopg import AsyncConnection, Connection, pq
from psycopg.conninfo import conninfo_to_dict
from psycopg.rows import class_row
from psycopg_pool import AsyncConnectionPool, ConnectionPool

from . import _retry
from ._backends import AsyncPoolBackend, PoolBackend
from ._retry import DEADLINE, Isolation, Outcome, Run, T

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


class Database:
    """A pool of connections to whichever node leads. Threads may share it; `with` closes it."""

    def __init__(self, pool: ConnectionPool[Connection[Any]]) -> None:
        self.pool = pool
        self._backend = PoolBackend(pool)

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
        return _retry.transact(self._backend, work, Run(deadline, isolation, read_only))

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
        self.pool.close()

    def __enter__(self) -> Database:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncDatabase:
    """`Database` for asyncio. The tasks of one event loop may share it."""

    def __init__(self, pool: AsyncConnectionPool[AsyncConnection[Any]]) -> None:
        self.pool = pool
        self._backend = AsyncPoolBackend(pool)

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
        await self.pool.close()

    async def __aenter__(self) -> AsyncDatabase:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


def connection_defaults() -> dict[str, Any]:
    """Parameters of libpq that find the leader."""
    shuffle = {"load_balance_hosts": "random"} if pq.version() >= 160000 else {}
    return {"target_session_attrs": "read-write", "connect_timeout": 5, **shuffle}


def _pool_options(url: str, options: dict[str, Any], check: Callable[..., object]) -> dict[str, Any]:
    return {
        "min_size": 1,
        "max_size": max(10, options.get("min_size", 1)),
        # The pool doubles its pauses without bound, and would find a new leader minutes late. A check starts it anew.
        "reconnect_timeout": 0.5,
        "reconnect_failed": check,
        **options,
        "kwargs": {"autocommit": True, **connection_defaults(), **conninfo_to_dict(url), **options.get("kwargs", {})},
    }


def connect(url: str = "", **options: Any) -> Database:
    """Opens a pool on `postgresql://user@host1,host2,host3/database`. `options` are those of `ConnectionPool`.

    Raises psycopg's error if no host takes a connection: the pool itself would only log a wrong password.
    """
    options = _pool_options(url, options, ConnectionPool.check)
    options.get("connection_class", Connection).connect(**options["kwargs"]).close()
    return Database(ConnectionPool(open=True, **options))


async def connect_async(url: str = "", **options: Any) -> AsyncDatabase:
    """`connect` for asyncio. `options` are those of `AsyncConnectionPool`."""
    options = _pool_options(url, options, AsyncConnectionPool.check)
    probe = await options.get("connection_class", AsyncConnection).connect(**options["kwargs"])
    await probe.close()
    database = AsyncDatabase(AsyncConnectionPool(open=False, **options))
    await database.pool.open()
    return database
