"""`execute` over psycopg: one text of SQL in a transaction of its own."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from psycopg import AsyncConnection, Connection, ProgrammingError, errors
from psycopg.abc import Params, Query
from psycopg.sql import Composable

from . import _retry
from ._backends import AsyncPoolBackend, PoolBackend
from ._errors import DeadlineExceeded
from ._result import CursorResult, Result
from ._retry import Run

_FILLER = re.compile(r"[\s(;]+|--[^\n]*|/\*.*?\*/", re.DOTALL)
_SESSION_COMMAND = re.compile(
    r"(?:begin|start|commit(?!\s+prepared)|end|rollback(?!\s+prepared)|abort|savepoint|release|reset|discard|listen"
    r"|prepare|declare|set(?!\s+(?:local|transaction|constraints)\b)"
    r"|create\s+(?:or\s+replace\s+)?(?:(?:local|global)\s+)?temp(?:orary)?)\b",
    re.IGNORECASE,
)


def first_word_offset(text: str) -> int:
    offset = 0
    while filler := _FILLER.match(text, offset):
        offset = filler.end()
    return offset


def _refuse_session_command(sql: Query) -> None:
    """The next call may get another session, so such a command would seem to work and then have no effect."""
    text = sql.as_string() if isinstance(sql, Composable) else sql.decode("latin-1") if isinstance(sql, bytes) else sql
    if isinstance(text, str) and (command := _SESSION_COMMAND.match(text, first_word_offset(text))):
        raise ProgrammingError(
            f"{command[0].upper()} cannot be used here, because each call of execute or query has its own transaction"
            " and may get another session. Use transact, or a cursor."
        )


@contextmanager
def _one_timeout_error(run: Run[Result]) -> Iterator[None]:
    """The server and the client enforce the same deadline, and either may be first."""
    try:
        yield
    except errors.QueryCanceled as error:
        if run.time_left():
            raise
        raise DeadlineExceeded from error


@contextmanager
def _refusing_scripts(refusal: errors.ActiveSqlTransaction) -> Iterator[None]:
    """Surrounds the second attempt at a text, which a server has refused to run in a transaction.

    A script may have committed a part of itself in the first attempt, and so must not run again. The second attempt
    therefore uses a pipeline, in which a server accepts only a single statement.
    """
    try:
        yield
    except errors.SyntaxError as error:
        if "multiple commands" in str(error):
            raise refusal from None
        raise


def execute(backend: PoolBackend, sql: Query, params: Params | None, run: Run[Result]) -> Result:
    def work(tx: Connection[Any]) -> Result:
        # A statement that psycopg has prepared would fail after another session has changed its table's columns.
        return CursorResult(tx.execute(sql, params, prepare=False).set_result(-1))  # type: ignore[arg-type]

    _refuse_session_command(sql)
    try:
        with _one_timeout_error(run):
            return _retry.transact(backend, work, run)
    except errors.ActiveSqlTransaction as error:  # VACUUM and the like run once, outside a transaction.
        if run.read_only:
            raise
        refusal = error.with_traceback(None)
    with _refusing_scripts(refusal), backend.pool.connection(run.time_left()) as connection:
        with connection.pipeline():
            cursor = connection.execute(sql, params, prepare=False)  # type: ignore[arg-type]
        return CursorResult(cursor)


async def execute_async(backend: AsyncPoolBackend, sql: Query, params: Params | None, run: Run[Result]) -> Result:
    async def work(tx: AsyncConnection[Any]) -> Result:
        cursor = await tx.execute(sql, params, prepare=False)  # type: ignore[arg-type]
        return CursorResult(await cursor.set_result(-1))

    _refuse_session_command(sql)
    try:
        with _one_timeout_error(run):
            return await _retry.transact_async(backend, work, run)
    except errors.ActiveSqlTransaction as error:
        if run.read_only:
            raise
        refusal = error.with_traceback(None)
    with _refusing_scripts(refusal):
        async with backend.pool.connection(run.time_left()) as connection:
            async with connection.pipeline():
                cursor = await connection.execute(sql, params, prepare=False)  # type: ignore[arg-type]
            return CursorResult(cursor)
