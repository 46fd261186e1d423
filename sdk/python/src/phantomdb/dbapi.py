"""DB-API 2.0 (PEP 249) on a directory, `":memory:"` or a server. Connections, cursors and errors are psycopg's."""

from typing import Any

import psycopg
from psycopg import (
    DatabaseError,
    DataError,
    Error,
    IntegrityError,
    InterfaceError,
    InternalError,
    NotSupportedError,
    OperationalError,
    ProgrammingError,
    Warning,
)
from psycopg.dbapi20 import (
    BINARY,
    DATETIME,
    NUMBER,
    ROWID,
    STRING,
    Binary,
    Date,
    DateFromTicks,
    Time,
    TimeFromTicks,
    Timestamp,
    TimestampFromTicks,
)

from ._database import AsyncDatabase, Database
from ._location import Location
from ._pool import connection_defaults
from ._site import Site

__all__ = [
    "BINARY",
    "DATETIME",
    "NUMBER",
    "ROWID",
    "STRING",
    "Binary",
    "Connection",
    "DataError",
    "DatabaseError",
    "Date",
    "DateFromTicks",
    "Error",
    "IntegrityError",
    "InterfaceError",
    "InternalError",
    "NotSupportedError",
    "OperationalError",
    "ProgrammingError",
    "Time",
    "TimeFromTicks",
    "Timestamp",
    "TimestampFromTicks",
    "Warning",
    "apilevel",
    "connect",
    "paramstyle",
    "threadsafety",
]

apilevel = "2.0"
threadsafety = 2
paramstyle = "pyformat"


class Connection(psycopg.Connection[Any]):
    """A psycopg connection that keeps its embedded database open."""

    _site: Site | None = None
    _owns_site = False

    def close(self) -> None:
        super().close()
        site, self._site = self._site, None
        if site is not None and self._owns_site:
            site.close()


def connect(location: Location | Database | AsyncDatabase = "", **options: Any) -> Connection:
    """Opens one session, on a location or on an open database. `options` are those of `psycopg.connect`."""
    if isinstance(location, Database | AsyncDatabase):
        site, owns_site = location._site, False
    else:
        site, owns_site = Site.open(location, options), True
    try:
        connection = Connection.connect(**{**connection_defaults(), **site.parameters, **options})
    except BaseException:
        if owns_site:
            site.close()
        raise
    connection._site, connection._owns_site = site, owns_site
    return connection
