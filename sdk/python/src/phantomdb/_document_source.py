"""Runs the statements of a collection on a database or a connection, and decodes their results."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Generator
from contextlib import AbstractAsyncContextManager, AbstractContextManager, nullcontext, suppress
from dataclasses import dataclass
from itertools import count
from typing import Any

from psycopg import AsyncConnection, AsyncCursor, Connection, Cursor, Error
from psycopg.rows import tuple_row

from ._database import AsyncDatabase, Database
from ._document_calls import Call, Statement, T
from ._document_json import decode_exactly

_CURSOR_NUMBERS = count(1)


def _values(rows: list[Any], decimals: bool) -> list[Any]:
    return [decode_exactly(value) if decimals else value for (value,) in rows]


def _execute(connection: Connection[Any], text: str, parameters: list[object] | None = None) -> Cursor[Any]:
    """Bypasses the connection's row and cursor factories, which the program may have set."""
    return Cursor(connection, row_factory=tuple_row).execute(text, parameters)


async def _execute_async(
    connection: AsyncConnection[Any], text: str, parameters: list[object] | None = None
) -> AsyncCursor[Any]:
    return await AsyncCursor(connection, row_factory=tuple_row).execute(text, parameters)


@dataclass(frozen=True)
class Source:
    """Says where the statements of the collection `name` run."""

    target: Database | Connection[Any]
    name: str
    decimals: bool

    def run(self, call: Call[T]) -> T:
        with self._connection() as connection:
            cursor = _execute(connection, *call.statement(self.name, connection.adapters, self.decimals))
            return call.result(_values(cursor.fetchall(), self.decimals))

    def stream(self, call: Call[Any], batch_size: int) -> Generator[Any, None, None]:
        """Reads through a server-side cursor. On a database, this holds a connection until the generator ends."""
        cursor, is_pooled = f"phantomdb_find_{next(_CURSOR_NUMBERS)}", isinstance(self.target, Database)
        with self._connection() as connection:
            text, parameters = call.statement(self.name, connection.adapters, self.decimals)
            try:
                if is_pooled:
                    _execute(connection, "begin read only")
                _execute(connection, f"declare {cursor} no scroll cursor for {text}", parameters)
                while rows := _execute(connection, f"fetch {batch_size:d} from {cursor}").fetchall():
                    yield from _values(rows, self.decimals)
                _execute(connection, f"close {cursor}")
            finally:
                # An abandoned cursor of the caller's transaction stays: by now, that transaction may have ended.
                if is_pooled:
                    with suppress(Error):  # The pool replaces a broken connection.
                        _execute(connection, "rollback")

    def define(self, query: Statement) -> str:
        """Runs the DDL that a query of ddl.json returns. Returns the object's name."""
        with self._connection() as connection:
            ddl, name = next(_execute(connection, *query))
            if ddl:
                _execute(connection, ddl)
            return str(name)

    def transact(self, work: Callable[["Source"], T]) -> T:
        """Calls `work` in a new transaction, or directly if this source is a connection."""
        if isinstance(self.target, Database):
            return self.target.transact(lambda tx: work(Source(tx, self.name, self.decimals)))
        return work(self)

    def _connection(self) -> AbstractContextManager[Connection[Any]]:
        return self.target.pool.connection() if isinstance(self.target, Database) else nullcontext(self.target)


@dataclass(frozen=True)
class AsyncSource:
    """Is `Source` for asyncio."""

    target: AsyncDatabase | AsyncConnection[Any]
    name: str
    decimals: bool

    async def run(self, call: Call[T]) -> T:
        async with self._connection() as connection:
            cursor = await _execute_async(connection, *call.statement(self.name, connection.adapters, self.decimals))
            return call.result(_values(await cursor.fetchall(), self.decimals))

    async def stream(self, call: Call[Any], batch_size: int) -> AsyncGenerator[Any, None]:
        cursor, is_pooled = f"phantomdb_find_{next(_CURSOR_NUMBERS)}", isinstance(self.target, AsyncDatabase)
        async with self._connection() as connection:
            text, parameters = call.statement(self.name, connection.adapters, self.decimals)
            try:
                if is_pooled:
                    await _execute_async(connection, "begin read only")
                await _execute_async(connection, f"declare {cursor} no scroll cursor for {text}", parameters)
                fetch = f"fetch {batch_size:d} from {cursor}"
                while rows := await (await _execute_async(connection, fetch)).fetchall():
                    for value in _values(rows, self.decimals):
                        yield value
                await _execute_async(connection, f"close {cursor}")
            finally:
                if is_pooled:
                    with suppress(Error):
                        await _execute_async(connection, "rollback")

    async def define(self, query: Statement) -> str:
        async with self._connection() as connection:
            ddl, name = await anext(await _execute_async(connection, *query))
            if ddl:
                await _execute_async(connection, ddl)
            return str(name)

    async def transact(self, work: Callable[["AsyncSource"], Awaitable[T]]) -> T:
        if isinstance(self.target, AsyncDatabase):
            return await self.target.transact(lambda tx: work(AsyncSource(tx, self.name, self.decimals)))
        return await work(self)

    def _connection(self) -> AbstractAsyncContextManager[AsyncConnection[Any]]:
        return self.target.pool.connection() if isinstance(self.target, AsyncDatabase) else nullcontext(self.target)
