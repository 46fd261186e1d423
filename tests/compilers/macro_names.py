#!/usr/bin/env python3
"""Checks that no identifier in include/ is one of the macros of programs/foreign_macros.inc. It needs no compiler."""

from __future__ import annotations

import pathlib
import re
import sys
from collections.abc import Iterator

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = HERE.parents[1]
MACROS = frozenset(re.findall(r"^#define (\w+)", (HERE / "programs" / "foreign_macros.inc").read_text(encoding="utf-8"), re.MULTILINE))
TOKEN = re.compile(
    r"""  //[^\n]* | /\*.*?\*/ | \#(?:include|undef)[^\n]*                # comments, file names and removed macros
        | (?:u8|[uUL])?R"(?P<delimiter>[^(\s]*)\(.*?\)(?P=delimiter)"     # raw strings
        | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | \d[\w'.]*               # other literals
        | (?P<identifier>[A-Za-z_]\w*)""",
    re.DOTALL | re.VERBOSE,
)
SAMPLE = """int n = 1'000; char c = '"'; f("emit\\"", R"x(slots")x");  // near\nint small, smaller; /* far */ g('a', None);"""


def collisions(text: str) -> Iterator[tuple[int, str]]:
    """Yields the line number and the name of each identifier that one of the macros would replace."""
    for token in TOKEN.finditer(text):
        if token["identifier"] in MACROS:
            yield text.count("\n", 0, token.start()) + 1, token["identifier"]


def main() -> int:
    assert list(collisions(SAMPLE)) == [(2, "small"), (2, "None")], "The tokenizer misreads its sample."
    paths = sorted(path for path in (PROJECT / "include").rglob("*") if path.suffix in (".h", ".hpp", ".ipp"))
    problems = [
        f"{path.relative_to(PROJECT)}:{line}: `{name}` is a macro in Qt, Windows or X11; choose another name"
        for path in paths
        for line, name in collisions(path.read_text(encoding="utf-8"))
    ]
    print("\n".join(problems) or f"No identifier in {len(paths)} files is one of the {len(MACROS)} macros.")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
