"""psycopg's pools, with their options for a server or an embedded database."""

from __future__ import annotations

import logging
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import Any
from weakref import WeakValueDictionary

from psycopg import AsyncConnection, Connection, pq
from psycopg_pool import AsyncConnectionPool, ConnectionPool, PoolTimeout

from ._embedded import Embedded


class Pool(ConnectionPool[Connection[Any]]):
    embedded: Embedded | None = None
    connect_error: BaseException | None = None  # of the latest failed attempt

    def getconn(self, timeout: float | None = None) -> Connection[Any]:
        if self.embedded and not self.closed:
            self.embedded.require_open()
        try:
            connection = super().getconn(timeout)
        except PoolTimeout as error:
            raise error from self.connect_error
        self.connect_error = None
        return connection

    def __del__(self, is_finalizing: Callable[[], bool] = sys.is_finalizing) -> None:
        if is_finalizing():  # The workers cannot run any more, and Python 3.13 would wait five seconds for each.
            return
        with suppress(RuntimeError):  # A worker has dropped the last reference, and cannot wait for its own end.
            super().__del__()


class AsyncPool(AsyncConnectionPool[AsyncConnection[Any]]):
    embedded: Embedded | None = None
    connect_error: BaseException | None = None

    async def getconn(self, timeout: float | None = None) -> AsyncConnection[Any]:
        if self.embedded and not self.closed:
            self.embedded.require_open()
        try:
            connection = await super().getconn(timeout)
        except PoolTimeout as error:
            raise error from self.connect_error
        self.connect_error = None
        return connection


def connection_defaults() -> dict[str, Any]:
    """Parameters of libpq that find the leader."""
    shuffle = {"load_balance_hosts": "random"} if pq.version() >= 160000 else {}
    return {"target_session_attrs": "read-write", "connect_timeout": 5, **shuffle}


def pool_options(parameters: dict[str, Any], options: dict[str, Any], check: Callable[..., object]) -> dict[str, Any]:
    """Completes the user's `options` for a pool whose connections have libpq's `parameters`."""
    return {
        "min_size": 1,
        "max_size": max(10, options.get("min_size", 1)),
        # The pool doubles its pauses without bound, and would find a new leader minutes late. A check starts it anew.
        "reconnect_timeout": 0.5,
        "reconnect_failed": check,
        **options,
        "kwargs": {"autocommit": True, **connection_defaults(), **parameters, **options.get("kwargs", {})},
    }


_quiet_pools: WeakValueDictionary[str, Pool | AsyncPool] = WeakValueDictionary()
_logger = logging.getLogger("psycopg.pool")


def quieten(pool: Pool | AsyncPool) -> None:
    """Logs the pool's lost connections and reconnection attempts at INFO, because `transact` recovers from them."""
    _quiet_pools[pool.name] = pool
    _logger.addFilter(_demote_recovery)


def _demote_recovery(record: logging.LogRecord) -> bool:
    if record.levelno != logging.WARNING or not isinstance(record.args, tuple) or not record.args:
        return True
    message, subject = str(record.msg), record.args[0]
    if message.startswith(("error connecting in", "reconnection attempt in")):
        pool = _quiet_pools.get(str(subject))
        if pool is None:
            return True
        if isinstance(cause := record.args[-1], BaseException):
            pool.connect_error = cause.with_traceback(None)
    elif not message.startswith("discarding") or not isinstance(getattr(subject, "_pool", None), Pool | AsyncPool):
        return True
    record.levelno, record.levelname = logging.INFO, "INFO"
    return _logger.isEnabledFor(logging.INFO)
