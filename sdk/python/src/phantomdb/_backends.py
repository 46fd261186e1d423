"""One attempt at a transaction on a connection of psycopg's pool."""

import copy
import inspect
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any, NoReturn, TypeVar

from psycopg import AsyncConnection, AsyncCursor, Connection, Cursor, Error, InterfaceError
from psycopg.rows import scalar_row, tuple_row
from psycopg_pool import AsyncConnectionPool, ConnectionPool

from ._retry import ASK, Outcome, Run, T, guard_repeat

C = TypeVar("C", Connection[Any], AsyncConnection[Any])


def open_transaction(connection: Connection[Any], run: Run[T]) -> None:
    """Sends the opening. Without autocommit, as under ORMs, psycopg says BEGIN itself."""
    begin = "begin; " if connection.autocommit else ""
    with Cursor(connection, row_factory=tuple_row) as cursor:
        run.begun(cursor.execute(begin + run.opening(), prepare=False).set_result(-1).fetchone())


def require_finished(value: T) -> T:
    """An async `work` under a blocking `transact` would commit before it has begun."""
    if inspect.iscoroutine(value):
        value.close()
        raise TypeError("work is async, and this transact is blocking: see connect_async")
    return value


def _refuse(*_: object, **__: object) -> NoReturn:
    raise InterfaceError("the transaction is over: work has returned or failed")


@contextmanager
def _lend(connection: C) -> Iterator[C]:
    """A handle that ends with the block: tasks that outlive `work` would write outside its transaction.

    The copy shares the socket and the lock. All that it and its cursors send goes through its `wait`.
    """
    handle = copy.copy(connection)
    try:
        yield handle
    finally:
        vars(handle)["wait"] = _refuse


@dataclass
class PoolBackend:
    pool: ConnectionPool[Connection[Any]]

    def attempt(self, work: Callable[[Connection[Any]], T], run: Run[T]) -> None:
        with self.pool.connection(run.time_left()) as connection, run.using(connection):
            try:
                open_transaction(connection, run)
                with guard_repeat(connection), _lend(connection) as tx:
                    value = require_finished(work(tx))
                run.before_commit(connection, value)
                connection.commit()
            except BaseException:
                with suppress(Error):  # the pool replaces a broken connection
                    connection.rollback()
                raise

    def ask(self, tx: Connection[Any], transaction_id: str) -> Outcome:
        answer: Outcome = next(Cursor(tx, row_factory=scalar_row).execute(ASK, [transaction_id]))
        return answer

    def drain(self) -> None:
        self.pool.drain()


@dataclass
class AsyncPoolBackend:
    pool: AsyncConnectionPool[AsyncConnection[Any]]

    async def attempt(self, work: Callable[[AsyncConnection[Any]], Awaitable[T]], run: Run[T]) -> None:
        async with self.pool.connection(run.time_left()) as connection:
            with run.using(connection):
                try:
                    await self._open(connection, run)
                    with guard_repeat(connection), _lend(connection) as tx:
                        value = await work(tx)
                    run.before_commit(connection, value)
                    await connection.commit()
                except BaseException:
                    with suppress(Error):
                        await connection.rollback()
                    raise

    @staticmethod
    async def _open(connection: AsyncConnection[Any], run: Run[T]) -> None:
        begin = "begin; " if connection.autocommit else ""
        async with AsyncCursor(connection, row_factory=tuple_row) as cursor:
            await cursor.execute(begin + run.opening(), prepare=False)
            await cursor.set_result(-1)
            run.begun(await cursor.fetchone())

    async def ask(self, tx: AsyncConnection[Any], transaction_id: str) -> Outcome:
        answer: Outcome = await anext(await AsyncCursor(tx, row_factory=scalar_row).execute(ASK, [transaction_id]))
        return answer

    async def drain(self) -> None:
        await self.pool.drain()
