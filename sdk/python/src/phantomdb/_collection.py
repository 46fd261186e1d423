"""Collections of documents. Filters and changes are sent as JSON; the server reads them."""

from collections.abc import Callable, Iterable, Mapping
from contextlib import nullcontext
from dataclasses import dataclass
from operator import itemgetter
from typing import Any, Generic, Literal, overload

from psycopg import AsyncConnection, AsyncRawCursor, Connection, RawCursor, sql
from psycopg.rows import scalar_row
from psycopg.types.json import Jsonb

from ._database import AsyncDatabase, Database
from ._retry import T

Document = dict[str, Any]
Id = str | int
Json = Mapping[str, Any]
Paths = Mapping[str, int] | None
Version = Literal["before", "after"]


@dataclass
class _Call(Generic[T]):
    """`select column from phantom.function(collection, arguments…)`, and how its rows become the result."""

    column: str
    function: str
    arguments: list[Any]
    result: Callable[[list[Any]], T]

    def statement(self, name: str) -> tuple[str, list[Jsonb]]:
        places = ", ".join(f"${number + 1}" for number in range(len(self.arguments)))
        text = f"select {self.column} from phantom.{self.function}({sql.quote(name)}, {places})"
        return text, [Jsonb(argument) for argument in self.arguments]


def _first(rows: list[Document]) -> Document | None:
    return rows[0] if rows else None


def _options(sort: Paths, **others: object) -> Json:
    order = [{path: direction} for path, direction in sort.items()] if sort else None  # jsonb would reorder the keys
    return {name: value for name, value in {"sort": order, **others}.items() if value is not None}


def _insert(documents: Iterable[Json]) -> _Call[list[Id]]:
    return _Call("to_jsonb(_id)", "insert", [list(documents)], list)


def _get(id: Id) -> _Call[Document | None]:
    return _Call("doc", "find", [{"_id": {"$eq": id}}], _first)


def _count(function: str, *arguments: Json) -> _Call[int]:
    return _Call("count(*)", function, list(arguments), itemgetter(0))


def _distinct(path: str, filter: Json | None) -> _Call[list[Any]]:
    steps = [{"$match": filter or {}}, {"$unwind": f"${path}"}, {"$group": {"_id": f"${path}"}}, {"$sort": {"_id": 1}}]
    return _Call("doc -> '_id'", "aggregate", [steps], list)


class Collection:
    """A table with `_id` and `doc jsonb`. Each method is one statement, which only `transact` repeats."""

    def __init__(self, source: Database | Connection[Any], name: str) -> None:
        self._source = source
        self.name = name

    def insert(self, document: Json) -> Id:
        """Returns the document's `_id`."""
        return self.insert_many([document])[0]

    def insert_many(self, documents: Iterable[Json]) -> list[Id]:
        """Inserts all or none. Returns their `_id`s, in order."""
        return self._run(_insert(documents))

    def get(self, id: Id) -> Document | None:
        """The document with this `_id`."""
        return self._run(_get(id))

    def find(
        self,
        filter: Json | None = None,
        *,
        sort: Paths = None,
        fields: Paths = None,
        skip: int | None = None,
        limit: int | None = None,
    ) -> list[Document]:
        """The documents that match. `sort={"age": -1, "name": 1}`; `fields={"name": 1}`."""
        options = _options(sort, fields=fields, skip=skip, limit=limit)
        return self._run(_Call("doc", "find", [filter or {}, options], list))

    def update(self, filter: Json, change: Json, *, upsert: bool = False) -> int:
        """Changes all that match. Returns how many matched or were inserted."""
        return self._run(_count("update", filter, change, {"upsert": upsert}))

    def update_one(
        self, filter: Json, change: Json, *, sort: Paths = None, upsert: bool = False, give: Version = "after"
    ) -> Document | None:
        """Changes the first match, and returns it."""
        options = _options(sort, upsert=upsert, give=give, limit=1)
        return self._run(_Call("doc", "update", [filter, change, options], _first))

    def delete(self, filter: Json) -> int:
        """Deletes all that match. Returns how many."""
        return self._run(_count("delete", filter))

    def count(self, filter: Json | None = None) -> int:
        """How many documents match."""
        return self._run(_count("find", filter or {}))

    def distinct(self, path: str, filter: Json | None = None) -> list[Any]:
        """The different values at `path`, sorted. Arrays count by their elements."""
        return self._run(_distinct(path, filter))

    def aggregate(self, steps: Iterable[Json]) -> list[Document]:
        """Runs steps such as `$match`, `$group` and `$sort`."""
        return self._run(_Call("doc", "aggregate", [list(steps)], list))

    def _run(self, call: _Call[T]) -> T:
        source = self._source
        with source.pool.connection() if isinstance(source, Database) else nullcontext(source) as connection:
            cursor = RawCursor(connection, row_factory=scalar_row).execute(*call.statement(self.name))
            return call.result(cursor.fetchall())


class AsyncCollection:
    """`Collection` for asyncio."""

    def __init__(self, source: AsyncDatabase | AsyncConnection[Any], name: str) -> None:
        self._source = source
        self.name = name

    async def insert(self, document: Json) -> Id:
        return (await self.insert_many([document]))[0]

    async def insert_many(self, documents: Iterable[Json]) -> list[Id]:
        return await self._run(_insert(documents))

    async def get(self, id: Id) -> Document | None:
        return await self._run(_get(id))

    async def find(
        self,
        filter: Json | None = None,
        *,
        sort: Paths = None,
        fields: Paths = None,
        skip: int | None = None,
        limit: int | None = None,
    ) -> list[Document]:
        options = _options(sort, fields=fields, skip=skip, limit=limit)
        return await self._run(_Call("doc", "find", [filter or {}, options], list))

    async def update(self, filter: Json, change: Json, *, upsert: bool = False) -> int:
        return await self._run(_count("update", filter, change, {"upsert": upsert}))

    async def update_one(
        self, filter: Json, change: Json, *, sort: Paths = None, upsert: bool = False, give: Version = "after"
    ) -> Document | None:
        options = _options(sort, upsert=upsert, give=give, limit=1)
        return await self._run(_Call("doc", "update", [filter, change, options], _first))

    async def delete(self, filter: Json) -> int:
        return await self._run(_count("delete", filter))

    async def count(self, filter: Json | None = None) -> int:
        return await self._run(_count("find", filter or {}))

    async def distinct(self, path: str, filter: Json | None = None) -> list[Any]:
        return await self._run(_distinct(path, filter))

    async def aggregate(self, steps: Iterable[Json]) -> list[Document]:
        return await self._run(_Call("doc", "aggregate", [list(steps)], list))

    async def _run(self, call: _Call[T]) -> T:
        source = self._source
        async with source.pool.connection() if isinstance(source, AsyncDatabase) else nullcontext(source) as connection:
            cursor = await AsyncRawCursor(connection, row_factory=scalar_row).execute(*call.statement(self.name))
            return call.result(await cursor.fetchall())


@overload
def collection(source: Database | Connection[Any], name: str) -> Collection: ...
@overload
def collection(source: AsyncDatabase | AsyncConnection[Any], name: str) -> AsyncCollection: ...
def collection(
    source: Database | Connection[Any] | AsyncDatabase | AsyncConnection[Any], name: str
) -> Collection | AsyncCollection:
    """The collection `name` (as SQL writes it), on a database or within a transaction."""
    if isinstance(source, AsyncDatabase | AsyncConnection):
        return AsyncCollection(source, name)
    return Collection(source, name)
