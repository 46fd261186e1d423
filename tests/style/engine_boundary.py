"""Checks that the libraries compile the storage engines in one place, by following the includes of all their source files.

engine_boundary.py [ROOT]      ROOT holds include/phantomdb; the default is this project

It prints a chain of includes for each file that reaches an engine, and then ends with 1. docs/internals/storage.md gives the reason.
"""

from __future__ import annotations

import pathlib
import re
import sys
from collections import deque

ENGINES = (
    "storage/btree/",
    "storage/lsm/",
    "storage/hybrid/",
    "storage/cow_tree.hpp",
    "storage/engines.hpp",
    "storage/hash_store.hpp",
    "storage/memory_store.hpp",
)
SHARED = {"storage/hybrid/routes.hpp"}  # This is the format of engine records, which the layers above read too.
STORE_UNITS = {"storage/database_store.ipp", "storage/write_tree.ipp"}
UMBRELLA = "phantomdb.ipp"
INCLUDE = re.compile(r"^\s*#\s*include\s*<phantomdb/([^>]+)>", re.MULTILINE)


def is_engine(name: str) -> bool:
    return name.startswith(ENGINES) and name not in SHARED


def read_includes(folder: pathlib.Path) -> dict[str, list[str]]:
    files = sorted(path for path in folder.rglob("*") if path.suffix in (".hpp", ".ipp"))
    return {path.relative_to(folder).as_posix(): INCLUDE.findall(path.read_text(encoding="utf-8")) for path in files}


def chain_to_engine(start: str, includes: dict[str, list[str]]) -> list[str] | None:
    """Returns a shortest chain of includes from `start` to a header of an engine, if there is one."""
    chains = deque([[start]])
    seen = {start}
    while chains:
        chain = chains.popleft()
        if is_engine(chain[-1]):
            return chain
        for name in includes.get(chain[-1], []):
            if name not in seen:
                seen.add(name)
                chains.append([*chain, name])
    return None


def main() -> int:
    root = pathlib.Path(sys.argv[1]) if len(sys.argv) > 1 else pathlib.Path(__file__).resolve().parents[2]
    includes = read_includes(root / "include" / "phantomdb")
    # Without this control, the check would pass unnoticed after the engines had moved to other folders.
    problems = [f"{unit} reaches no engine: update this check" for unit in sorted(STORE_UNITS) if not chain_to_engine(unit, includes)]
    for name in includes:
        if not is_engine(name) and name not in STORE_UNITS and name != UMBRELLA and (chain := chain_to_engine(name, includes)):
            problems.append(" -> ".join(chain))
    for problem in sorted(problems, key=lambda line: line.count("->")):  # The shortest chain shows the include to remove.
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
