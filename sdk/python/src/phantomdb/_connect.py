"""`connect` and `connect_async`."""

import asyncio
from typing import Any

from psycopg import AsyncConnection, Connection

from ._database import AsyncDatabase, Database
from ._location import Location, server_address
from ._pool import AsyncPool, Pool, pool_options, quieten
from ._site import Site


def connect(url: Location = "", **options: Any) -> Database:
    """Opens a data directory, `":memory:"`, or `postgresql://user@host1,host2,host3/database`.

    A directory is created if it does not exist. `options` are those of psycopg's `ConnectionPool`. Raises psycopg's
    error if the directory is in use or no host accepts a connection; the pool itself would only log a wrong password.
    """
    site = Site.open(url, options.get("kwargs"))
    try:
        complete = pool_options(site.parameters, _lazy_if_embedded(site, options), Pool.check)
        complete.get("connection_class", Connection).connect(**complete["kwargs"]).close()
        pool = Pool(open=False, **complete)
        pool.embedded = site.embedded
        quieten(pool)
        database = Database(pool, site)
        if site.embedded is not None:
            from ._direct import bypass_pool

            bypass_pool(database, site.embedded, options)
        pool.open()
    except BaseException:
        site.close()
        raise
    return database


async def connect_async(url: Location = "", **options: Any) -> AsyncDatabase:
    """`connect` for asyncio. `options` are those of `AsyncConnectionPool`."""
    if server_address(url or "") is None:  # Opening a directory may have to replay its log.
        site = await asyncio.to_thread(Site.open, url, options.get("kwargs"))
    else:
        site = Site.open(url, options.get("kwargs"))
    try:
        complete = pool_options(site.parameters, options, AsyncPool.check)
        probe = await complete.get("connection_class", AsyncConnection).connect(**complete["kwargs"])
        await probe.close()
        pool = AsyncPool(open=False, **complete)
        pool.embedded = site.embedded
        quieten(pool)
        await pool.open()
    except BaseException:
        await site.close_async()
        raise
    return AsyncDatabase(pool, site)


def _lazy_if_embedded(site: Site, options: dict[str, Any]) -> dict[str, Any]:
    """A program that only runs queries on an embedded database needs no connection."""
    return options if site.embedded is None else {"min_size": 0, **options}
