"""What the user tells every measurement."""

from __future__ import annotations

import dataclasses
import fnmatch
import pathlib
from collections.abc import Mapping


@dataclasses.dataclass(frozen=True)
class Options:
    phantomd: pathlib.Path
    build: pathlib.Path  # packages are installed below it
    folder: pathlib.Path  # for loaded databases and true row counts; what is there already is used
    only: list[str]
    rounds: int
    scale: float
    timeout_s: float

    def select(self, parts: Mapping[str, str]) -> list[str]:
        """The names that `only` asks for. `parts` maps each name to the part it belongs to."""
        selection: set[str] = set()
        for pattern in self.only or ["*"]:
            matches = {name for name, part in parts.items() if pattern == part or fnmatch.fnmatchcase(name, pattern)}
            if not matches:
                raise SystemExit(f"tools/bench: --only {pattern} is none of: {' '.join(dict.fromkeys([*parts.values(), *parts]))}")
            selection |= matches
        return [name for name in parts if name in selection]
