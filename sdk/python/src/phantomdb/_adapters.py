"""psycopg's conversions between Python values and PostgreSQL's formats, without a session on a server."""

import socket
from collections.abc import Callable, Mapping
from functools import cache
from typing import Any

import psycopg
from psycopg import Connection, postgres, pq
from psycopg.adapt import AdaptersMap, Transformer
from psycopg.types.array import register_all_arrays

_FORMAT_SETTINGS = ("TimeZone", "DateStyle", "IntervalStyle")


@cache
def default_adapters() -> AdaptersMap:
    """Returns psycopg's own adapters, without those that the program has registered."""
    adapters = AdaptersMap(types=postgres.types)
    postgres.register_default_adapters(adapters)
    register_all_arrays(adapters)
    return adapters


class _Context(Connection[Any]):
    """A connection whose session has ended. Adapters still read the session's settings from it."""

    def __del__(self, *_: object) -> None:
        pass  # There is no session to warn about, and libpq's own object frees itself.


class Loaders(dict[int, Callable[[bytes], Any]]):
    """The functions that convert the text of values, by type OID, for one combination of settings."""

    def __init__(self, context: Connection[Any]) -> None:
        self.context = context
        self._transformer = Transformer(context)

    def __missing__(self, oid: int) -> Callable[[bytes], Any]:
        self[oid] = load = self._transformer.get_loader(oid, pq.Format.TEXT).load
        return load


class Contexts(dict[str, Loaders]):
    """`Loaders` by the values of TimeZone, DateStyle and IntervalStyle, each of which is followed by a line break."""

    def __init__(self, parameters: Mapping[str, Any]) -> None:
        self._parameters = {**parameters, "client_encoding": "UTF8"}
        self.adapters = AdaptersMap(psycopg.adapters)
        self.initial = self._create({})

    def __missing__(self, formats: str) -> Loaders:
        self[formats] = loaders = self._create(dict(zip(_FORMAT_SETTINGS, formats.splitlines(), strict=True)))
        return loaders

    def _create(self, settings: dict[str, str]) -> Loaders:
        context = _Context.connect(autocommit=True, context=self.adapters, **self._parameters)
        for name, value in settings.items():
            context.execute("select set_config(%s, %s, false)", [name, value])
        with socket.socket(fileno=socket.dup(context.fileno())) as duplicate:
            duplicate.shutdown(socket.SHUT_RDWR)
        formats = "".join(f"{context.info.parameter_status(name)}\n" for name in _FORMAT_SETTINGS)
        self[formats] = loaders = Loaders(context)
        return loaders
