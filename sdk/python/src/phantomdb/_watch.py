"""`watch`: the changes of tables and collections, as they are committed."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal

from psycopg import AsyncConnection, Connection
from psycopg.rows import class_row, scalar_row

from ._database import AsyncDatabase, Database

_START = (
    "select coalesce(%(since)s::text, phantom.change_position()),"
    " (select count(*) from phantom.changes(%(tables)s, %(since)s, 0))"  # fails now if the first read would
)
_AWAIT = "select phantom.await_changes(%(tables)s, %(since)s, '1 s')"
_READ = (
    "select position, committed_at, relation::text as table, operation, old_row as before, new_row as after"
    " from phantom.changes(%(tables)s, %(since)s, 500)"
)


@dataclass(frozen=True)
class Change:
    """One changed row, with its columns as `to_jsonb` gives them. A truncate has neither `before` nor `after`."""

    position: str
    committed_at: datetime
    table: str
    operation: Literal["insert", "update", "delete", "truncate"]
    before: dict[str, Any] | None
    after: dict[str, Any] | None

    @property
    def document(self) -> dict[str, Any] | None:
        """Of a collection: the document as it is now, or as it was when it was deleted."""
        row = self.after or self.before or {}
        return {**row["doc"], "_id": row["_id"]} if "_id" in row and isinstance(row.get("doc"), dict) else None


class Watch:
    """Gives each change once, in the order of the commits, also across changes of the leader. For one thread."""

    def __init__(self, database: Database, tables: str, position: str) -> None:
        self._database, self._tables = database, tables
        self.position = position
        """Behind the last change that was given out."""

    def poll(self) -> list[Change]:
        """The next changes; none if nothing is committed within a second."""
        parameters = {"tables": self._tables, "since": self.position}

        def read(tx: Connection[Any]) -> list[Change]:
            tx.execute(_AWAIT, parameters)
            return tx.cursor(row_factory=class_row(Change)).execute(_READ, parameters).fetchall()

        changes = self._database.transact(read, isolation="read committed", read_only=True)
        self.position = changes[-1].position if changes else self.position
        return changes

    def __iter__(self) -> Iterator[Change]:
        """Never ends. After a `break`, the watch goes on behind the last change that the loop got."""
        while True:
            for change in self.poll():
                self.position = change.position
                yield change


class AsyncWatch:
    """`Watch` for asyncio."""

    def __init__(self, database: AsyncDatabase, tables: str, position: str) -> None:
        self._database, self._tables = database, tables
        self.position = position

    async def poll(self) -> list[Change]:
        parameters = {"tables": self._tables, "since": self.position}

        async def read(tx: AsyncConnection[Any]) -> list[Change]:
            await tx.execute(_AWAIT, parameters)
            return await (await tx.cursor(row_factory=class_row(Change)).execute(_READ, parameters)).fetchall()

        changes = await self._database.transact(read, isolation="read committed", read_only=True)
        self.position = changes[-1].position if changes else self.position
        return changes

    async def __aiter__(self) -> AsyncIterator[Change]:
        while True:
            for change in await self.poll():
                self.position = change.position
                yield change


def watch(database: Database, tables: str, since: str | None = None) -> Watch:
    """Watches tables or collections, named as SQL writes them and divided by commas. They have to keep changes.

    `since` is a position, or "oldest"; without it, from now on. Raises the server's 72000 once changes are gone.
    """

    def start(tx: Connection[Any]) -> str:
        return str(tx.cursor(row_factory=scalar_row).execute(_START, {"tables": tables, "since": since}).fetchone())

    return Watch(database, tables, database.transact(start, read_only=True))


async def watch_async(database: AsyncDatabase, tables: str, since: str | None = None) -> AsyncWatch:
    """`watch` for asyncio."""

    async def start(tx: AsyncConnection[Any]) -> str:
        cursor = await tx.cursor(row_factory=scalar_row).execute(_START, {"tables": tables, "since": since})
        return str(await cursor.fetchone())

    return AsyncWatch(database, tables, await database.transact(start, read_only=True))
