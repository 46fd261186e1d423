"""Tells a server's address from a database in this process."""

import os
import re

Location = str | os.PathLike[str]
"""A data directory, `":memory:"`, a `postgresql://` URL, or a connection string of libpq."""

MEMORY = ":memory:"

# A mistyped address, such as "localhost:5432" or "app@db1/shop", must fail rather than create a directory.
_ADDRESS = re.compile(r"\s*$|[^/]*[=:@]")


def server_address(location: Location) -> str | None:
    """Returns `location` if it is a URL or a connection string, and None if it names an embedded database."""
    return location if isinstance(location, str) and location != MEMORY and _ADDRESS.match(location) else None
