"""Builds the statements of collections. Filters and changes are sent as JSON, and the server interprets them."""

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from importlib.resources import files
from operator import itemgetter
from typing import Any, Generic, Literal, TypeVar

from psycopg.adapt import AdaptersMap, PyFormat
from psycopg.types.json import Jsonb

from ._document_json import encode

T = TypeVar("T")
Document = dict[str, Any]
Json = Mapping[str, Any]
Order = str | Mapping[str, int] | Sequence[str | tuple[str, int]]
Fields = Mapping[str, int] | Sequence[str]
Version = Literal["before", "after"]
Statement = tuple[str, list[object]]

_DDL = json.loads(files("phantomdb").joinpath("ddl.json").read_bytes())


@dataclass
class Call(Generic[T]):
    """Holds `select column from phantom.function(collection, arguments…)`, and how its values become the result."""

    column: str
    function: str
    arguments: list[object]
    result: Callable[[list[Any]], T]
    to_json: Callable[[Any], str] = encode

    def statement(self, name: str, adapters: AdaptersMap, as_text: bool) -> Statement:
        literal = name.replace("\\", "\\\\").replace("'", "''").replace("%", "%%")
        places = ", %s" * len(self.arguments)
        column = f"({self.column})::text" if as_text else self.column
        convert = Jsonb if _has_custom_dumps(adapters) else self.to_json
        parameters: list[object] = [convert(argument) for argument in self.arguments]
        return f"select {column} from phantom.{self.function}(E'{literal}'{places})", parameters


def _has_custom_dumps(adapters: AdaptersMap) -> bool:
    """Tells whether the program has called psycopg's `set_json_dumps`, globally or for this connection."""
    dumper = adapters.get_dumper(Jsonb, PyFormat.AUTO)(Jsonb)
    return getattr(dumper, "dumps", None) is not json.dumps


def sort_keys(order: Order) -> list[Json]:
    """Returns an object for each path, because jsonb would reorder the keys of a single object."""
    keys = [order] if isinstance(order, str) else order.items() if isinstance(order, Mapping) else order
    pairs = [(key, 1) if isinstance(key, str) else key for key in keys]
    if not all(isinstance(pair, (tuple, list)) and len(pair) == 2 for pair in pairs):
        raise TypeError(f'cannot sort by {order!r}: write [("age", -1), ("name", 1)] or {{"age": -1, "name": 1}}')
    return [{path: direction} for path, direction in pairs]


def options(sort: Order | None = None, fields: Fields | None = None, **others: object) -> Json:
    if fields is not None and not isinstance(fields, Mapping):
        fields = dict.fromkeys([fields] if isinstance(fields, str) else fields or ["_id"], 1)
    given = {"sort": sort_keys(sort) if sort else None, "fields": fields, **others}
    return {name: value for name, value in given.items() if value is not None}


def _first(documents: list[Document]) -> Document | None:
    return documents[0] if documents else None


def insert(document: Json) -> Call[str | int]:
    """The path in an error starts at the document, not at the array around it."""
    return Call("to_jsonb(_id)", "insert", [[document]], itemgetter(0), lambda array: f"[{encode(array[0])}]")


def insert_many(documents: Iterable[Json]) -> Call[list[str | int]]:
    return Call("to_jsonb(_id)", "insert", [list(documents)], list)


def find_one(filter: Json | None, fields: Fields | None, sort: Order | None, skip: int | None) -> Call[Document | None]:
    return Call("doc", "find", [{} if filter is None else filter, options(sort, fields, skip=skip, limit=1)], _first)


def get(id: object) -> Call[Document | None]:
    return Call("doc", "find", [{"_id": {"$eq": id}}], _first)


def update(filter: Json, change: Json, upsert: bool, array_filters: Sequence[Json] | None) -> Call[int]:
    given = options(upsert=upsert, arrayFilters=array_filters)
    return Call("count(*)", "update", [filter, change, given], itemgetter(0))


def update_one(
    filter: Json, change: Json, sort: Order | None, upsert: bool, give: Version, array_filters: Sequence[Json] | None
) -> Call[Document | None]:
    given = options(sort, upsert=upsert, give=give, arrayFilters=array_filters, limit=1)
    return Call("doc", "update", [filter, change, given], _first)


def delete_one(filter: Json, sort: Order | None) -> Call[Document | None]:
    return Call("doc", "delete", [filter, options(sort, give="before", limit=1)], _first)


def count(function: Literal["find", "delete"], filter: Json) -> Call[int]:
    return Call("count(*)", function, [filter], itemgetter(0))


def distinct(path: str, filter: Json | None) -> Call[list[Any]]:
    steps = [{"$match": filter or {}}, {"$unwind": f"${path}"}, {"$group": {"_id": f"${path}"}}, {"$sort": {"_id": 1}}]
    return Call("doc -> '_id'", "aggregate", [steps], list)


def aggregate(steps: Iterable[Json]) -> Call[list[Document]]:
    return Call("doc", "aggregate", [list(steps)], list)


def check(sort: Order | None = None) -> Call[list[Document]]:
    """Reads nothing, but fails unless the table is a collection and the paths are valid."""
    return Call("doc", "find", [{}, options(sort, limit=0)], list)


def ddl_query(kind: Literal["create_collection", "create_index"], name: str, **request: object) -> Statement:
    """Returns the query of ddl.json, whose one row has the DDL to run, if any, and the object's name."""
    return "\n".join(_DDL[kind]).replace("$1", "%s").replace("$2", "%s"), [name, encode(request)]
