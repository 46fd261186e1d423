"""`Site`: where a database is, so that all other code treats an embedded one and a server alike."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from psycopg import pq
from psycopg.conninfo import make_conninfo
from psycopg_pool import AsyncConnectionPool, ConnectionPool

from ._embedded import Embedded
from ._location import Location, parse_address, server_address

if TYPE_CHECKING:
    from ._native import Listener


@dataclass
class Server:
    """What `serve` returns. It runs until it or its database is closed; `with` closes it."""

    url: str
    console_url: str | None = None
    _listener: Listener | None = field(default=None, repr=False)
    _embedded: Embedded | None = field(default=None, repr=False)  # It stays open while it is served.

    def close(self) -> None:
        if self._listener is not None:
            self._listener.close()
        self._embedded = None

    def __enter__(self) -> Server:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


@dataclass
class Site:
    """`parameters` are those of libpq. An embedded database stays open as long as its site is referenced."""

    url: str
    parameters: dict[str, Any]
    embedded: Embedded | None = None

    @staticmethod
    def open(location: Location | None, options: Mapping[str, Any] | None = None) -> Site:
        """Those `options` that are parameters of libpq, such as `dbname`, take precedence over the location's."""
        keywords = {option.keyword.decode() for option in pq.Conninfo.parse(b"")}
        extra = {name: value for name, value in (options or {}).items() if name in keywords and value is not None}
        if (address := server_address(location or "")) is not None:
            parameters = parse_address(address)
            return Site(make_conninfo(address, **extra), {**parameters, **extra})
        embedded = Embedded(location or "", extra.get("dbname") or "postgres")
        return Site(embedded.url, {**embedded.parameters, **extra}, embedded)

    @staticmethod
    def of_pool(pool: ConnectionPool[Any] | AsyncConnectionPool[Any]) -> Site:
        """Describes a pool that the program has created itself."""
        address = pool.conninfo if isinstance(pool.conninfo, str) else ""
        return Site.open(server_address(address), pool.kwargs if isinstance(pool.kwargs, dict) else None)

    def serve(self, address: str, console: str | None) -> Server:
        if self.embedded is None:
            return Server(self.url)
        listener = self.embedded.serve(address, console)
        host = address if address.endswith("]") or ":" not in address else address.rpartition(":")[0]
        url = f"postgresql://postgres@{host}:{listener.port()}/{quote(self.embedded.dbname, safe='')}"
        return Server(url, listener.console(), listener, self.embedded)

    def close(self) -> None:
        if self.embedded is not None:
            self.embedded.close()

    async def close_async(self) -> None:
        if self.embedded is not None:
            await asyncio.to_thread(self.embedded.close)
