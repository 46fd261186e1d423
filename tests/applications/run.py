#!/usr/bin/env python3
"""Checks that real applications install, save and search on phantomd.

Each application is unmodified, gets a new server, and connects as the owner of its database, which is no superuser.
It also fails if the server logs a failed statement that PostgreSQL would not, or if the integrity check finds a problem.
Only the installation uses the network. The module of each application names the programs that it requires.
"""

from __future__ import annotations

import argparse
import os
import pathlib
import re
import shutil
import sys
import tempfile
import time
from typing import Protocol

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS), str(TESTS / "support")]

from applications import mediawiki, miniflux, synapse  # noqa: E402
from applications.harness import DATABASE, PASSWORD, ROLE, Failure, expect, sql  # noqa: E402
from servers import POSTGRES_15, Phantomd, Postgres, Server, ending_all  # noqa: E402


class Application(Protocol):
    """The module of an application."""

    VERSION: str
    DATABASE_OPTIONS: str  # The application's manual requires these options of CREATE DATABASE.
    EXPECTED_ERRORS: list[str]  # The application causes and handles errors with these messages on PostgreSQL too.

    def install(self, target: pathlib.Path) -> None:
        """Installs the application's package into the empty folder `target`."""

    def check(self, installation: pathlib.Path, folder: pathlib.Path, database: Server) -> None:
        """Sets the application up in the empty `folder`, and uses it. Raises Failure if it misbehaves."""


APPLICATIONS: dict[str, Application] = {"mediawiki": mediawiki, "miniflux": miniflux, "synapse": synapse}
# This matches both phantomd's log and PostgreSQL's.
LOGGED_ERROR = re.compile(r'event="statement failed"| ERROR:  ')


def install(application: Application, target: pathlib.Path) -> None:
    stamp = target / "installed"
    if not stamp.exists():
        shutil.rmtree(target, ignore_errors=True)
        target.mkdir(parents=True)
        application.install(target)
        stamp.touch()


def unexpected_errors(application: Application, server: Server) -> list[str]:
    errors = filter(LOGGED_ERROR.search, server.log().replace('\\"', '"').splitlines())
    return [line for line in errors if not any(message in line for message in application.EXPECTED_ERRORS)]


def check(application: Application, installation: pathlib.Path, folder: pathlib.Path, server: Server) -> list[str]:
    """Returns the problems."""
    try:
        install(application, installation)
        sql(server, f"create role {ROLE} login password '{PASSWORD}'", "postgres")
        sql(server, f"create database {DATABASE} owner {ROLE} {application.DATABASE_OPTIONS}", "postgres")
        folder.mkdir()
        application.check(installation, folder, server)
        if isinstance(server, Phantomd):
            expect("the integrity check", sql(server, "select * from phantomdb_check()"), [])
    except Failure as failure:
        return [str(failure), *unexpected_errors(application, server)]
    return unexpected_errors(application, server)


def passes(name: str, options: argparse.Namespace) -> bool:
    application, start = APPLICATIONS[name], time.monotonic()
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"phantomdb-{name}-"))
    folder.chmod(0o711)  # PostgreSQL may run as another user.
    with ending_all():
        server: Server
        if options.postgres:
            server = Postgres(folder / "server", programs=POSTGRES_15)
        else:
            server = Phantomd(options.build.resolve() / "phantomd", folder / "server")
        problems = check(application, options.cache.resolve() / f"{name}-{application.VERSION}", folder / name, server)
        server.stop()
    outcome = "FAILED" if problems else "passed"
    print(f"{name} {application.VERSION}: {outcome} in {time.monotonic() - start:.0f} s", *problems, sep="\n", flush=True)
    if problems or options.keep:
        print(f"The logs and data are in {folder}.", flush=True)
    else:
        shutil.rmtree(folder)
    return not problems


def main() -> int:
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "phantomdb" / "applications"
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", metavar="BUILD", type=pathlib.Path, help="the folder that contains phantomd")
    parser.add_argument("names", metavar="NAME", nargs="*", default=[], help=f"{', '.join(APPLICATIONS)} (default: all)")
    parser.add_argument("--postgres", action="store_true", help="run on PostgreSQL 15 instead, as a control")
    parser.add_argument("--cache", type=pathlib.Path, default=cache, help="where to install (default: %(default)s)")
    parser.add_argument("--keep", action="store_true", help="also keep the logs and data of an application that passes")
    options = parser.parse_intermixed_args()
    for name in options.names:
        if name not in APPLICATIONS:
            parser.error(f"unknown application {name}; choose from {', '.join(APPLICATIONS)}")
    if not options.postgres and not (options.build / "phantomd").is_file():
        parser.error(f"{options.build} contains no phantomd")
    results = [passes(name, options) for name in options.names or APPLICATIONS]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
