"""`execute` and `query` of an embedded database, on the calling thread and without the socket.

1. `_native.Runner` runs a query by itself. It converts integers, floats, booleans, strings, bytes and None, and calls
   `_Hooks.dump` for other parameters.
2. For composed SQL and unusual placeholders it calls `_Hooks.execute`, which lets psycopg convert the whole query.
3. Scripts, DDL, transaction options and all retries go through the pool, as they do for a server.
"""

import os
import re
import threading
from typing import Any

import psycopg
from psycopg import pq
from psycopg._queries import PostgresQuery  # psycopg has no public way to translate its placeholders.
from psycopg.abc import Params, Query
from psycopg.adapt import PyFormat, Transformer

from . import _native, _statements
from ._adapters import Contexts, default_adapters
from ._backends import PoolBackend
from ._database import Database
from ._diagnostics import error_from_fields
from ._embedded import Embedded
from ._errors import DeadlineExceeded, OutcomeUnknown
from ._result import Result
from ._retry import DEADLINE, Isolation, Run
from ._rules import next_step

# The runner's sessions would lack what these options and variables do to the pool's connections.
_PLAIN_OPTIONS = {"min_size", "max_size", "name", "timeout", "max_lifetime", "max_idle", "num_workers", "kwargs"}
_PLAIN_PARAMETERS = {"dbname", "connect_timeout", "prepare_threshold"}
_SESSION_VARIABLES = ("PGOPTIONS", "PGTZ", "PGDATESTYLE", "PGCLIENTENCODING", "PGSERVICE")

_NATIVE_PARAMETERS = (int, float, bool, str, bytes, type(None))
_NATIVE_COLUMNS = ("bool", "int2", "int4", "int8", "oid", "float8", "text", "varchar", "bpchar", "name", "bytea")

_QUERY = re.compile(r"(?:select|insert|update|delete|merge|with|values|table)\b", re.IGNORECASE)
_AUTO = PyFormat.AUTO
_LONGEST_TEXT = 1 << 16
_MOST_TEXTS = 512
_PLACEHOLDER = re.compile(r"%(?:\(([^)]+)\))?(.?)", re.DOTALL)

_Text = tuple[bytes, tuple[int | str, ...]]


class DirectResult(_native.Rows, Result):
    __slots__ = ()


def bypass_pool(database: Database, embedded: Embedded, options: dict[str, Any]) -> None:
    """Replaces the database's `execute` and `query`, unless the results could differ from those of its pool."""
    is_plain = options.keys() <= _PLAIN_OPTIONS and options.get("kwargs", {}).keys() <= _PLAIN_PARAMETERS
    if not is_plain or any(name in os.environ for name in _SESSION_VARIABLES) or not _has_default_adapters():
        return
    contexts = Contexts(embedded.parameters)
    backend = PoolBackend(database.pool)
    main_thread = threading.main_thread().ident or 0

    def create_runner(hooks: _Hooks) -> _native.Runner:
        texts = _Texts(has_parameters=True), _Texts(has_parameters=False)
        return _native.Runner(embedded.engine, DirectResult, hooks, *texts, contexts, DEADLINE, main_thread)

    # The hooks get a runner of their own. A reference cycle would keep the directory open after its last use.
    runner = create_runner(_Hooks(backend, contexts, create_runner(_Hooks(backend, contexts, None))))
    database._use_directly(runner.execute, runner.query)


def _has_default_adapters() -> bool:
    def adapters_of(adapters: psycopg.adapt.AdaptersMap) -> list[object]:
        dumpers = [adapters.get_dumper(kind, _AUTO) for kind in _NATIVE_PARAMETERS]
        return [*dumpers, *(adapters.get_loader(adapters.types[name].oid, pq.Format.TEXT) for name in _NATIVE_COLUMNS)]

    return adapters_of(psycopg.adapters) == adapters_of(default_adapters())


def _is_single_query(text: str) -> bool:
    """A semicolon in a string counts too, which only costs time."""
    if len(text) > _LONGEST_TEXT or "\0" in text or ";" in text.rstrip(" \t\r\n;"):
        return False
    return _QUERY.match(text, _statements.first_word_offset(text)) is not None


class _Texts(dict[str, _Text | None]):
    """For each query that the runner can run by itself, the text for the engine and the keys of its parameters."""

    def __init__(self, *, has_parameters: bool) -> None:
        self._has_parameters = has_parameters

    def __missing__(self, sql: str) -> _Text | None:
        if len(sql) > _LONGEST_TEXT:
            return None
        if len(self) >= _MOST_TEXTS:
            self.clear()
        self[sql] = entry = self._translate(sql) if _is_single_query(sql) else None
        return entry

    def _translate(self, sql: str) -> _Text | None:
        if not self._has_parameters:
            return sql.encode(), ()
        placeholders = [found for found in _PLACEHOLDER.findall(sql) if found != ("", "%")]
        if any(letter != "s" for _, letter in placeholders):
            return None
        names = dict.fromkeys(name for name, _ in placeholders if name)
        query = PostgresQuery(Transformer())
        query.convert(sql, names or [None] * len(placeholders))  # It rejects a mix of both kinds.
        return query.query, tuple(names or range(len(placeholders)))


class _Hooks:
    def __init__(self, backend: PoolBackend, contexts: Contexts, runner: _native.Runner | None) -> None:
        self._backend, self._runner = backend, runner
        self._context = contexts.initial.context
        self._get_dumper = Transformer(self._context).get_dumper

    def dump(self, value: object) -> tuple[int, int, bytes | None]:
        dumper = self._get_dumper(value, _AUTO)
        data = dumper.dump(value)
        return dumper.oid, dumper.format, None if data is None else bytes(data)

    def execute(
        self,
        sql: Query,
        params: Params | None = None,
        *,
        deadline: float = DEADLINE,
        isolation: Isolation | None = None,
        read_only: bool = False,
    ) -> Result:
        if self._runner and isolation is None and not read_only and deadline > 0:
            text = sql.as_string(self._context) if isinstance(sql, psycopg.sql.Composable) else sql
            if isinstance(text, str) and _is_single_query(text):
                query = PostgresQuery(Transformer(self._context))
                query.convert(text, params)
                values = (value if value is None else bytes(value) for value in query.params or ())
                dumped = tuple(zip(query.types, query.formats or (), values, strict=True))
                if (result := self._runner.run(sql, params, query.query, dumped, deadline)) is not None:
                    return result
        return _statements.execute(self._backend, sql, params, Run(deadline, isolation, read_only))

    def recover(
        self,
        sql: Query,
        params: Params | None,
        text: bytes,
        fields: dict[int, bytes],
        is_in_doubt: int,
        was_stopped: int,
        seconds_left: float,
    ) -> Result:
        """Raises the error of a statement that has failed, or runs the statement again if nothing speaks against it."""
        error = error_from_fields(fields, text)
        if is_in_doubt:
            raise OutcomeUnknown("") from error
        is_interrupted = bool(was_stopped) and error.sqlstate == "57014"  # by a signal that raised nothing, or `close`
        if is_interrupted or next_step(error.sqlstate, sent_commit=False, read_only=False).again:
            if seconds_left <= 0:
                raise DeadlineExceeded from error
        elif error.sqlstate != "08P01":  # The text has $1, which psycopg reports in its own way.
            raise error
        return _statements.execute(self._backend, sql, params, Run(seconds_left))
