#!/usr/bin/env python3
"""Prints how far an edit of a header spreads through the libraries' build. It needs CMake, but no compiler.

    tools/include_graph.py              count the headers that more than half of the libraries' units include
    tools/include_graph.py --list       also list them
    tools/include_graph.py HEADER...    print the units and lines of some headers, such as sql/session/core.hpp

Conditional includes count on every platform.
"""

from __future__ import annotations

import argparse
import re
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

INCLUDE = re.compile(r"^\s*#\s*include\s*<phantomdb/([^>]+)>", re.MULTILINE)


class IncludeGraph:
    """The includes among the files of a folder such as include/phantomdb. Names are relative to that folder."""

    def __init__(self, folder: Path) -> None:
        self.includes: dict[str, list[str]] = {}
        self.lines: dict[str, int] = {}
        for path in folder.rglob("*.[hi]pp"):
            name, text = path.relative_to(folder).as_posix(), path.read_text(encoding="utf-8")
            self.includes[name] = INCLUDE.findall(text)
            self.lines[name] = text.count("\n")

    def closure(self, names: Iterable[str]) -> set[str]:
        """Returns the files that exist among `names`, and all that they include, directly or not."""
        reached: set[str] = set()
        pending = list(names)
        while pending:
            name = pending.pop()
            if name in self.includes and name not in reached:
                reached.add(name)
                pending += self.includes[name]
        return reached

    def lines_behind(self, name: str) -> int:
        """Returns the lines of a file and of all that it includes. Each file counts once."""
        return sum(self.lines[reached] for reached in self.closure([name]))


def library_units(root: Path) -> list[list[str]]:
    """Returns the .ipp files of each unit of the libraries."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["cmake", f"-Dgenerated_folder={folder}", "-P", root / "cmake" / "units.cmake"],
                       check=True, stdout=subprocess.DEVNULL)
        return [INCLUDE.findall(unit.read_text(encoding="utf-8")) for unit in Path(folder).glob("*/*.cpp")]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("headers", nargs="*", metavar="HEADER", help="a path below include/phantomdb")
    parser.add_argument("--list", action="store_true", help="list the headers that more than half of the units include")
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[1], help="another checkout")
    arguments = parser.parse_args()

    graph = IncludeGraph(arguments.root / "include" / "phantomdb")
    for name in arguments.headers:
        if name not in graph.includes:
            parser.error(f"include/phantomdb/{name} does not exist")
    units = library_units(arguments.root)
    reach = Counter(name for unit in units for name in graph.closure(unit))
    widespread = sorted((name for name in reach if 2 * reach[name] > len(units)), key=lambda name: (-reach[name], name))
    for name in [*arguments.headers, *(widespread if arguments.list else [])]:
        print(f"{name}: in {reach[name]} units, {graph.lines_behind(name)} lines with its includes")
    print(f"{len(widespread)} headers are in more than half of the {len(units)} units")


if __name__ == "__main__":
    main()
