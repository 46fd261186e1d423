"""The results of `find`. All have PyMongo's `sort`, `skip`, `limit`, `next` and `to_list`."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import islice
from typing import Any, TypeVar

from ._document_calls import Call, Document, Fields, Json, Order, options
from ._document_source import AsyncSource, Source

C = TypeVar("C", bound="_Chaining")


@dataclass(frozen=True)
class Query:
    """Holds the arguments of `find`."""

    filter: Json
    fields: Fields | None
    sort: Order | None
    skip: int | None
    limit: int | None
    batch_size: int | None = None

    def __post_init__(self) -> None:
        if self.batch_size is not None and self.batch_size < 1:
            raise ValueError("batch_size must be at least 1")

    def call(self) -> Call[list[Document]]:
        return Call(
            "doc", "find", [self.filter, options(self.sort, self.fields, skip=self.skip, limit=self.limit)], list
        )


class _Chaining:
    """Changes the query of a cursor. The server sorts, then skips, then limits, whatever the order of the calls."""

    _query: Query
    _is_started = False

    def sort(self: C, order: Order, direction: int | None = None) -> C:
        """Takes `sort("age", -1)` or `sort([("age", -1), ("name", 1)])`."""
        if direction is None:
            return self._change(sort=order)
        if not isinstance(order, str):
            raise TypeError("a direction can only follow a single path")
        return self._change(sort={order: direction})

    def skip(self: C, count: int) -> C:
        return self._change(skip=count)

    def limit(self: C, count: int) -> C:
        """Takes at most `count` documents. Unlike in MongoDB, 0 takes none."""
        return self._change(limit=count)

    def _change(self: C, **changes: Any) -> C:
        if self._is_started:
            raise RuntimeError("sort, skip and limit must come before the first document is read")
        self._query = replace(self._query, **changes)
        return self


class DocumentList(_Chaining, list[Document]):
    """Is the list of all matches, which `find` has already read. Each chained call runs the query again."""

    _source: Source
    _position = 0  # counts the documents that `next` and `to_list` have consumed

    @classmethod
    def read(cls, source: Source, query: Query) -> DocumentList:
        matches = source.run(query.call())
        documents = cls(matches)
        documents._source, documents._query = source, query
        return documents

    def sort(  # type: ignore[override]
        self,
        order: Order | None = None,
        direction: int | None = None,
        *,
        key: Callable[[Document], Any] | None = None,
        reverse: bool = False,
    ) -> DocumentList:
        """With a path or a list of paths, the server sorts. Without one, this is `list.sort`."""
        if order is None:
            list.sort(self, key=key, reverse=reverse)  # type: ignore[arg-type, type-var]
            return self
        if key or reverse:
            raise TypeError("key and reverse cannot be combined with a path")
        return super().sort(order, direction)

    def _change(self, **changes: Any) -> DocumentList:
        super()._change(**changes)
        matches = self._source.run(self._query.call())
        self[:] = matches
        return self

    def to_list(self, length: int | None = None) -> list[Document]:
        """Returns the next `length` documents, or all that remain."""
        documents = self[self._position : None if length is None else self._position + length]
        self._position, self._is_started = self._position + len(documents), True
        return documents

    def next(self) -> Document:
        """Returns the next document. With a `__next__`, pandas would consume the list as an iterator."""
        return next(iter(self.to_list(1)))

    def close(self) -> None:
        """Does nothing, because the list holds no connection."""

    def __iter__(self) -> Iterator[Document]:
        """Starts after the consumed documents. A loop consumes none, so the list can be read again."""
        return islice(super().__iter__(), self._position, None)

    def __enter__(self) -> DocumentList:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __reduce__(self) -> tuple[type[list[Document]], tuple[Iterable[Document]]]:
        """Copies and pickles are plain lists, without the connection."""
        return list, (self[:],)


class DocumentCursor(_Chaining):
    """Reads the matches in batches from one snapshot. The query runs when the first document is needed."""

    def __init__(self, source: Source, query: Query, batch_size: int) -> None:
        self._source, self._query, self._batch_size = source, query, batch_size
        self._documents: Generator[Document, None, None] | None = None

    def to_list(self, length: int | None = None) -> list[Document]:
        """Returns the next `length` documents, or all that remain."""
        return list(islice(self, length))

    def next(self) -> Document:
        return next(self)

    def close(self) -> None:
        """Returns the connection to the pool, as does reading to the end."""
        self._start().close()

    def _start(self) -> Generator[Document, None, None]:
        if self._documents is None:
            self._documents, self._is_started = self._source.stream(self._query.call(), self._batch_size), True
        return self._documents

    def __next__(self) -> Document:
        return next(self._start())

    def __iter__(self) -> DocumentCursor:
        return self

    def __enter__(self) -> DocumentCursor:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


async def _read_async(source: AsyncSource, query: Query) -> AsyncGenerator[Document, None]:
    for document in await source.run(query.call()):
        yield document


class AsyncDocumentCursor(_Chaining, Coroutine[Any, Any, list[Document]]):
    """Runs its query when it is awaited, which returns a list, or when `async for` needs the first document.

    It is a coroutine, so `asyncio.create_task` and `gather` accept it.
    """

    def __init__(self, source: AsyncSource, query: Query) -> None:
        self._source, self._query = source, query
        self._documents: AsyncGenerator[Document, None] | None = None
        self._list: Coroutine[Any, Any, list[Document]] | None = None

    async def to_list(self, length: int | None = None) -> list[Document]:
        """Returns the next `length` documents, or all that remain."""
        documents: list[Document] = []
        while len(documents) != length and (document := await anext(self, None)) is not None:
            documents.append(document)
        return documents

    async def next(self) -> Document:
        return await anext(self)

    async def aclose(self) -> None:
        """Returns the connection to the pool, as does reading to the end."""
        await self._start().aclose()

    def _start(self) -> AsyncGenerator[Document, None]:
        if self._documents is None:
            source, query, self._is_started = self._source, self._query, True
            size = query.batch_size
            self._documents = source.stream(query.call(), size) if size else _read_async(source, query)
        return self._documents

    async def __anext__(self) -> Document:
        return await anext(self._start())

    def __aiter__(self) -> AsyncDocumentCursor:
        return self

    async def __aenter__(self) -> AsyncDocumentCursor:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def _coroutine(self) -> Coroutine[Any, Any, list[Document]]:
        if self._list is None:
            self._list = self.to_list()
        return self._list

    def __await__(self) -> Generator[Any, None, list[Document]]:
        return self._coroutine().__await__()

    def send(self, value: Any) -> Any:
        return self._coroutine().send(value)

    def throw(self, *exception: Any) -> Any:
        return self._coroutine().throw(*exception)

    def close(self) -> None:
        """Belongs to the coroutine protocol. To stop reading, await `aclose`."""
        self._coroutine().close()
