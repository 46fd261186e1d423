"""Tells a server's address from a database in this process."""

import os
import re
from typing import Any

from psycopg import ProgrammingError
from psycopg.conninfo import conninfo_to_dict

Location = str | os.PathLike[str]
"""A data directory, `":memory:"`, a `postgresql://` URL, or a connection string of libpq."""

MEMORY = ":memory:"

# A mistyped address, such as "localhost:5432" or "postgresql//db1/shop", must fail rather than create a directory.
_ADDRESS = re.compile(r"\s*$|[^/]*[=:@]|\s*postgres(?:ql)?\W?//", re.IGNORECASE)


def server_address(location: Location) -> str | None:
    """Returns `location` if it is a URL or a connection string, and None if it names an embedded database."""
    return location if isinstance(location, str) and location != MEMORY and _ADDRESS.match(location) else None


def parse_address(address: str) -> dict[str, Any]:
    """Returns the parameters of libpq. Raises `ProgrammingError` for a string that is no valid address."""
    try:
        return conninfo_to_dict(address)
    except ProgrammingError as error:
        hint = 'A URL begins with "postgresql://". For a directory with such a name, begin its path with "./".'
        raise ProgrammingError(f"{str(error).strip()}\nHINT:  {hint}") from None


def directory_of(location: Location) -> bytes | None:
    """Returns the absolute path of an embedded database, or None for one in memory."""
    if location == MEMORY:
        return None
    if b"\0" in (path := os.fsencode(location)):
        raise ValueError("embedded null byte")
    return os.path.realpath(os.path.expanduser(path))
