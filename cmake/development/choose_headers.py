"""Chooses a precompiled header for each source file. A file gets only a header whose contents it includes anyway.

    choose_headers.py REQUESTS

Each line of REQUESTS has a source file and its candidates, separated by tabs. A candidate has the form NAME=HEADER,HEADER.
The script prints one line for each request: the name of the first candidate that fits, or "none".
"""

from __future__ import annotations

import functools
import pathlib
import re
import sys

PROJECT = pathlib.Path(__file__).resolve().parents[2]
INCLUDE_FOLDERS = [PROJECT / "include", PROJECT / "tests", PROJECT]
INCLUDE = re.compile(r'^#include ([<"])(.*?)[>"]', re.MULTILINE)
MACRO_BEFORE_INCLUDE = re.compile(r"^#define .*^#include ", re.MULTILINE | re.DOTALL)


@functools.cache
def find(name: str, own_folder: pathlib.Path | None = None) -> pathlib.Path | None:
    """Returns the project's file that an include directive names, or None for a system header."""
    folders = [own_folder, *INCLUDE_FOLDERS] if own_folder else INCLUDE_FOLDERS
    return next(((folder / name).resolve() for folder in folders if (folder / name).is_file()), None)


@functools.cache
def included_by(path: pathlib.Path) -> list[pathlib.Path]:
    files = (find(name, path.parent if quote == '"' else None) for quote, name in INCLUDE.findall(path.read_text(encoding="utf-8")))
    return [file for file in files if file]


def include_closure(source: pathlib.Path) -> set[pathlib.Path]:
    closure, pending = {source}, [source]
    while pending:
        unseen = set(included_by(pending.pop())) - closure
        closure |= unseen
        pending += unseen
    return closure


def choose(source: pathlib.Path, candidates: list[str]) -> str:
    if MACRO_BEFORE_INCLUDE.search(source.read_text(encoding="utf-8")):  # The macro may be meant to configure a header.
        return "none"
    closure = include_closure(source)
    for candidate in candidates:
        name, _, headers = candidate.partition("=")
        if all(find(header) in closure for header in headers.split(",")):
            return name
    return "none"


if __name__ == "__main__":
    for request in pathlib.Path(sys.argv[1]).read_text(encoding="utf-8").splitlines():
        file, *choices = request.split("\t")
        print(choose(pathlib.Path(file), choices))
