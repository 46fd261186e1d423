"""Collections of documents, with a blocking and an asyncio API."""

from collections.abc import Iterable, Sequence
from typing import Any, Literal, overload
from uuid import UUID

from psycopg import AsyncConnection, Connection

from . import _document_calls as calls
from ._database import AsyncDatabase, Database
from ._document_calls import Document, Fields, Json, Order, Statement, Version
from ._document_cursors import AsyncDocumentCursor, DocumentCursor, DocumentList, Query
from ._document_source import AsyncSource, Source

Id = str | int
IdType = Literal["text", "bigint", "uuid"]


def _index_query(name: str, keys: Order, unique: bool) -> Statement:
    if not keys:
        raise ValueError("an index needs at least one path")
    return calls.ddl_query("create_index", name, keys=calls.sort_keys(keys), unique=bool(unique))


class Collection:
    """A table with `_id` and `doc jsonb`. Each read or write is one statement, which only `transact` repeats."""

    def __init__(self, source: Database | Connection[Any], name: str, *, decimals: bool = False) -> None:
        self._source = Source(source, name, decimals)
        self.name = name

    def create(self, *, id_type: IdType = "text") -> None:
        """Creates the collection unless it exists. Documents without an `_id` get one of `id_type`."""

        def work(source: Source) -> None:
            source.define(calls.ddl_query("create_collection", self.name, id_type=id_type))
            source.run(calls.check())

        self._source.transact(work)

    def create_index(self, keys: Order, *, unique: bool = False) -> str:
        """Creates an index unless an equal one exists, and returns its name. `keys` is written like `sort`."""
        query = _index_query(self.name, keys, unique)

        def work(source: Source) -> str:
            source.run(calls.check(keys))
            return source.define(query)

        return self._source.transact(work)

    def insert(self, document: Json) -> Id:
        """Returns the document's `_id`."""
        return self._source.run(calls.insert(document))

    def insert_many(self, documents: Iterable[Json]) -> list[Id]:
        """Inserts all or none. Returns their `_id`s, in order."""
        return self._source.run(calls.insert_many(documents))

    def get(self, id: Id | UUID) -> Document | None:
        """Returns the document with this `_id`."""
        return self._source.run(calls.get(id))

    @overload
    def find(
        self,
        filter: Json | None = None,
        fields: Fields | None = None,
        *,
        sort: Order | None = None,
        skip: int | None = None,
        limit: int | None = None,
    ) -> DocumentList: ...
    @overload
    def find(
        self,
        filter: Json | None = None,
        fields: Fields | None = None,
        *,
        sort: Order | None = None,
        skip: int | None = None,
        limit: int | None = None,
        batch_size: int,
    ) -> DocumentCursor: ...
    def find(
        self,
        filter: Json | None = None,
        fields: Fields | None = None,
        *,
        sort: Order | None = None,
        skip: int | None = None,
        limit: int | None = None,
        batch_size: int | None = None,
    ) -> DocumentList | DocumentCursor:
        """Returns the matches as a list that is also a cursor or, with `batch_size`, as a cursor that streams them.

        `sort` is `[("age", -1), ("name", 1)]` or `{"age": -1, "name": 1}`. `fields` is `{"name": 1}` or `["name"]`.
        """
        query = Query(filter or {}, fields, sort, skip, limit, batch_size)
        return DocumentCursor(self._source, query, batch_size) if batch_size else DocumentList.read(self._source, query)

    def find_one(
        self,
        filter: Json | None = None,
        fields: Fields | None = None,
        *,
        sort: Order | None = None,
        skip: int | None = None,
    ) -> Document | None:
        """Returns the first match."""
        return self._source.run(calls.find_one(filter, fields, sort, skip))

    def update(
        self, filter: Json, change: Json, *, upsert: bool = False, array_filters: Sequence[Json] | None = None
    ) -> int:
        """Changes all that match. Returns how many matched or were inserted."""
        return self._source.run(calls.update(filter, change, upsert, array_filters))

    def update_one(
        self,
        filter: Json,
        change: Json,
        *,
        sort: Order | None = None,
        upsert: bool = False,
        give: Version = "after",
        array_filters: Sequence[Json] | None = None,
    ) -> Document | None:
        """Changes the first match, and returns it."""
        return self._source.run(calls.update_one(filter, change, sort, upsert, give, array_filters))

    def delete(self, filter: Json) -> int:
        """Deletes all that match. Returns how many."""
        return self._source.run(calls.count("delete", filter))

    def delete_one(self, filter: Json, *, sort: Order | None = None) -> Document | None:
        """Deletes the first match, and returns it."""
        return self._source.run(calls.delete_one(filter, sort))

    def count(self, filter: Json | None = None) -> int:
        """Returns how many documents match."""
        return self._source.run(calls.count("find", filter or {}))

    def distinct(self, path: str, filter: Json | None = None) -> list[Any]:
        """Returns the different values at `path`, sorted. Arrays count by their elements."""
        return self._source.run(calls.distinct(path, filter))

    def aggregate(self, steps: Iterable[Json]) -> list[Document]:
        """Runs steps such as `$match`, `$group` and `$sort`."""
        return self._source.run(calls.aggregate(steps))


class AsyncCollection:
    """`Collection` for asyncio."""

    def __init__(self, source: AsyncDatabase | AsyncConnection[Any], name: str, *, decimals: bool = False) -> None:
        self._source = AsyncSource(source, name, decimals)
        self.name = name

    async def create(self, *, id_type: IdType = "text") -> None:
        async def work(source: AsyncSource) -> None:
            await source.define(calls.ddl_query("create_collection", self.name, id_type=id_type))
            await source.run(calls.check())

        await self._source.transact(work)

    async def create_index(self, keys: Order, *, unique: bool = False) -> str:
        query = _index_query(self.name, keys, unique)

        async def work(source: AsyncSource) -> str:
            await source.run(calls.check(keys))
            return await source.define(query)

        return await self._source.transact(work)

    async def insert(self, document: Json) -> Id:
        return await self._source.run(calls.insert(document))

    async def insert_many(self, documents: Iterable[Json]) -> list[Id]:
        return await self._source.run(calls.insert_many(documents))

    async def get(self, id: Id | UUID) -> Document | None:
        return await self._source.run(calls.get(id))

    def find(
        self,
        filter: Json | None = None,
        fields: Fields | None = None,
        *,
        sort: Order | None = None,
        skip: int | None = None,
        limit: int | None = None,
        batch_size: int | None = None,
    ) -> AsyncDocumentCursor:
        """Await the result for a list, or read it with `async for`."""
        return AsyncDocumentCursor(self._source, Query(filter or {}, fields, sort, skip, limit, batch_size))

    async def find_one(
        self,
        filter: Json | None = None,
        fields: Fields | None = None,
        *,
        sort: Order | None = None,
        skip: int | None = None,
    ) -> Document | None:
        return await self._source.run(calls.find_one(filter, fields, sort, skip))

    async def update(
        self, filter: Json, change: Json, *, upsert: bool = False, array_filters: Sequence[Json] | None = None
    ) -> int:
        return await self._source.run(calls.update(filter, change, upsert, array_filters))

    async def update_one(
        self,
        filter: Json,
        change: Json,
        *,
        sort: Order | None = None,
        upsert: bool = False,
        give: Version = "after",
        array_filters: Sequence[Json] | None = None,
    ) -> Document | None:
        return await self._source.run(calls.update_one(filter, change, sort, upsert, give, array_filters))

    async def delete(self, filter: Json) -> int:
        return await self._source.run(calls.count("delete", filter))

    async def delete_one(self, filter: Json, *, sort: Order | None = None) -> Document | None:
        return await self._source.run(calls.delete_one(filter, sort))

    async def count(self, filter: Json | None = None) -> int:
        return await self._source.run(calls.count("find", filter or {}))

    async def distinct(self, path: str, filter: Json | None = None) -> list[Any]:
        return await self._source.run(calls.distinct(path, filter))

    async def aggregate(self, steps: Iterable[Json]) -> list[Document]:
        return await self._source.run(calls.aggregate(steps))


@overload
def collection(source: Database | Connection[Any], name: str, *, decimals: bool = False) -> Collection: ...
@overload
def collection(
    source: AsyncDatabase | AsyncConnection[Any], name: str, *, decimals: bool = False
) -> AsyncCollection: ...
def collection(
    source: Database | Connection[Any] | AsyncDatabase | AsyncConnection[Any], name: str, *, decimals: bool = False
) -> Collection | AsyncCollection:
    """Returns the collection `name` (as SQL writes it), on a database or within a transaction.

    With `decimals`, numbers that have a fraction are read exactly, as `Decimal`.
    """
    if isinstance(source, AsyncDatabase | AsyncConnection):
        return AsyncCollection(source, name, decimals=decimals)
    return Collection(source, name, decimals=decimals)
