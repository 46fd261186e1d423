"""Django's PostgreSQL backend on any location.

    DATABASES = {"default": {"ENGINE": "phantomdb.django", "LOCATION": BASE_DIR / "shop.phantom"}}

A directory opens with the first connection, so the reloader of `runserver` leaves it to the process that serves.
"""

import os
import threading
from collections.abc import Iterable
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.db.backends.postgresql import base, client

from .._location import Location, parse_address, server_address
from .._pool import connection_defaults
from .._site import Site

_SETTINGS = {"host": "HOST", "port": "PORT", "user": "USER", "password": "PASSWORD", "dbname": "NAME"}

_sites: dict[str, Site] = {}  # Django has a wrapper for each thread. They share these until Python exits.
_opening = threading.Lock()


def _open(location: Location) -> Site:
    with _opening:
        if (key := os.fspath(location)) not in _sites:
            _sites[key] = Site.open(location)
        return _sites[key]


def _fill(settings: dict[str, Any], parameters: dict[str, Any]) -> None:
    """Adds libpq's `parameters` to the settings that the project has left empty."""
    for name, value in parameters.items():
        if name not in _SETTINGS:
            settings["OPTIONS"].setdefault(name, value)
        elif settings[_SETTINGS[name]] == "":
            settings[_SETTINGS[name]] = value


def _locate(settings: dict[str, Any]) -> None:
    _fill(settings, _open(settings["LOCATION"]).parameters)


class DatabaseClient(client.DatabaseClient):
    def runshell(self, parameters: Iterable[str]) -> None:
        _locate(self.connection.settings_dict)
        super().runshell(parameters)


class DatabaseWrapper(base.DatabaseWrapper):
    client_class = DatabaseClient

    def __init__(self, settings_dict: dict[str, Any], *arguments: Any, **options: Any) -> None:
        if not settings_dict.get("LOCATION"):
            raise ImproperlyConfigured('phantomdb.django needs a LOCATION: a directory, ":memory:" or a URL')
        address = server_address(settings_dict["LOCATION"]) or ""
        _fill(settings_dict, {"dbname": "postgres", **connection_defaults(), **parse_address(address)})
        super().__init__(settings_dict, *arguments, **options)

    def get_connection_params(self) -> dict[str, Any]:
        _locate(self.settings_dict)
        return super().get_connection_params()
