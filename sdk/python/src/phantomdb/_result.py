"""`Result`: the rows of a statement, as Python values or as a data frame."""

from __future__ import annotations

import importlib
from collections.abc import Iterator
from types import ModuleType
from typing import Any

from psycopg import AsyncCursor, AsyncServerCursor, Cursor, ProgrammingError, ServerCursor
from psycopg.adapt import Transformer

Description = tuple[str, int, None, None, None, None, None]


class Result:
    """What `execute` returns. It holds all rows, and stays valid after the database is closed.

    The fetch methods and iteration share one position. Data frames always have all rows.
    """

    __slots__ = ()

    @property
    def rowcount(self) -> int:
        """The number of changed or returned rows, or -1 for a statement that has none."""
        raise NotImplementedError

    @property
    def statusmessage(self) -> str | None:
        """The command tag, such as "INSERT 0 3"."""
        raise NotImplementedError

    @property
    def columns(self) -> list[str]:
        return [name for name, _ in self._columns() or []]

    @property
    def description(self) -> list[Description] | None:
        """The name and the type OID of each column, as in DB-API. It is None if the statement returns no rows."""
        columns = self._columns()
        return None if columns is None else [(name, oid, None, None, None, None, None) for name, oid in columns]

    def fetchone(self) -> Any:
        """Returns the next row, or None."""
        raise NotImplementedError

    def fetchmany(self, size: int = 1) -> list[Any]:
        """Returns at most `size` further rows."""
        return self._fetch(size) if size > 0 else []

    def fetchall(self) -> list[Any]:
        """Returns the remaining rows."""
        raise NotImplementedError

    def __iter__(self) -> Iterator[Any]:
        while rows := self._fetch(1):
            yield rows[0]

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        """Implements Arrow's PyCapsule interface, which lets a producer ignore the requested schema."""
        if self._columns() is None:
            raise ProgrammingError(f"the statement returns no rows (command status: {self.statusmessage})")
        return self._export()

    def to_arrow(self) -> Any:
        """Returns a `pyarrow.Table`."""
        return require("pyarrow").RecordBatchReader.from_stream(self).read_all()

    def to_polars(self) -> Any:
        """Returns a `polars.DataFrame`."""
        return require("polars").DataFrame(self)

    def to_pandas(self) -> Any:
        """Returns a `pandas.DataFrame`. Integers and booleans with NULLs get nullable dtypes, and so stay exact."""
        require("pandas")
        from ._pandas import data_frame

        return data_frame(self.to_arrow())

    def __repr__(self) -> str:
        return f"<phantomdb.Result {self.statusmessage}>"

    def _fetch(self, size: int, /) -> list[Any]:
        raise NotImplementedError

    def _columns(self) -> list[tuple[str, int]] | None:
        raise NotImplementedError

    def _export(self) -> object:
        raise NotImplementedError


class CursorResult(Result):
    """The current result of a psycopg cursor. It needs no connection, so the cursor may be an async one."""

    def __init__(self, cursor: Cursor[Any] | AsyncCursor[Any]) -> None:
        if isinstance(cursor, ServerCursor | AsyncServerCursor):
            raise ProgrammingError("the rows of a named cursor are still on the server")
        if cursor.pgresult is None:
            raise ProgrammingError("the cursor has no result")
        self._pgresult, self._rowcount, self._status = cursor.pgresult, cursor.rowcount, cursor.statusmessage
        self._description, self._position = cursor.description, 0
        self._make_row = cursor.row_factory(cursor)  # type: ignore[arg-type]
        self._values = Transformer(cursor)
        self._values.set_pgresult(self._pgresult)
        self._encoding = self._values.encoding

    @property
    def rowcount(self) -> int:
        return self._rowcount

    @property
    def statusmessage(self) -> str | None:
        return self._status

    def fetchone(self) -> Any:
        return next(iter(self._fetch(1)), None)

    def fetchall(self) -> list[Any]:
        return self._fetch(self._pgresult.ntuples)

    def _fetch(self, size: int, /) -> list[Any]:
        end = min(self._position + size, self._pgresult.ntuples)
        rows = self._values.load_rows(self._position, end, self._make_row)
        self._position = end
        return rows

    def _columns(self) -> list[tuple[str, int]] | None:
        return None if self._description is None else [(column.name, column.type_code) for column in self._description]

    def _export(self) -> object:
        require("pyarrow")
        from ._arrow import table_of

        return table_of(self._pgresult, self.columns, self._encoding).__arrow_c_stream__()


def result(cursor: Cursor[Any] | AsyncCursor[Any]) -> Result:
    """Returns the current result of a psycopg cursor, for instance `result(tx.execute(…)).to_pandas()`."""
    return CursorResult(cursor)


def require(package: str) -> ModuleType:
    try:
        return importlib.import_module(package)
    except ModuleNotFoundError as error:
        if error.name != package:
            raise
        raise ModuleNotFoundError(f"this data frame needs {package}: pip install {package}", name=package) from None
