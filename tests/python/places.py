"""Runs one class of tests on each kind of location. The variable PHANTOMD names the server program."""

from __future__ import annotations

import atexit
import functools
import itertools
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest
from typing import Any

import phantomdb
from servers import Phantomd

WORK = pathlib.Path(tempfile.mkdtemp(prefix="phantomdb-python-"))
atexit.register(shutil.rmtree, WORK, ignore_errors=True)
_numbers = itertools.count()


def new_directory() -> pathlib.Path:
    return WORK / f"shop {next(_numbers)}.phantom"


@functools.cache
def _server() -> Phantomd:
    server = Phantomd(os.environ["PHANTOMD"], WORK / "server")
    atexit.register(server.kill)
    return server


def new_url() -> str:
    """Returns the URL of an empty database on a phantomd."""
    base, name = f"postgresql://postgres@127.0.0.1:{_server().port}/", f"shop_{next(_numbers)}"
    with phantomdb.connect(base + "postgres") as database:
        database.execute(f"create database {name}")
    return base + name


def python(program: str, *arguments: object, **options: Any) -> subprocess.Popen[str]:
    command = [sys.executable, "-W", "error", "-c", textwrap.dedent(program), *map(str, arguments)]
    return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, **options)


class Case(unittest.TestCase):
    maxDiff = None

    def output_of(self, program: str, *arguments: object, **options: Any) -> str:
        """Runs a Python program, which must succeed without a word on stderr."""
        process = python(program, *arguments, **options)
        self.addCleanup(process.kill)
        output, complaints = process.communicate(timeout=120)
        self.assertEqual((process.returncode, complaints), (0, ""), output)
        return output


class Anywhere(Case):
    """The tests of a subclass share `db`, and must pass unchanged wherever `new_location` points."""

    db: phantomdb.Database

    @staticmethod
    def new_location() -> str | pathlib.Path:
        raise NotImplementedError

    @classmethod
    def setUpClass(cls) -> None:
        cls.db = phantomdb.connect(cls.new_location())
        cls.addClassCleanup(cls.db.close)


def everywhere(tests: type[Anywhere]) -> None:
    """Replaces the class by three subclasses in its module."""
    for name, new_location in ("Directory", new_directory), ("Memory", lambda: ":memory:"), ("Server", new_url):
        members = {"new_location": staticmethod(new_location), "__module__": tests.__module__}
        setattr(sys.modules[tests.__module__], tests.__name__ + name, type(tests.__name__ + name, (tests,), members))
