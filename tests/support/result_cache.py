"""Remembers the checks that have passed, by the contents of their inputs. All clones of a user share the cache."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import re
import shutil
import tempfile
import time
from collections.abc import Iterable, Sequence

PROJECT = pathlib.Path(__file__).resolve().parents[2]


def cache_folder() -> pathlib.Path:
    return pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "phantomdb", "checks")


def without_clone(text: str) -> str:
    return text.replace(f"{PROJECT}/", "").replace(f"-I{PROJECT}", "-I.")


def digest(parts: Iterable[bytes]) -> str:
    total = hashlib.sha256()
    for part in parts:
        total.update(hashlib.sha256(part).digest())
    return total.hexdigest()


def prerequisites(depfile: pathlib.Path) -> list[str]:
    """Returns the files that a compiler has listed in the format of make."""
    text = depfile.read_text(encoding="utf-8").replace("\\\n", " ").partition(": ")[2]
    return [word.replace("\\ ", " ") for word in re.findall(r"(?:\\ |\S)+", text)]


class CachedCheck(contextlib.AbstractContextManager["CachedCheck"]):
    """One check by a compiler or linter. Its inputs are the program, the options, `files`, and the files in its depfiles.

    The cache has the list of the files that the check read last, and a marker for each state of those files that passed.
    Failures are never cached. PHANTOMDB_LONG_TESTS makes every check run again.
    """

    def __init__(self, program: str, options: Sequence[str], files: Sequence[pathlib.Path] = ()) -> None:
        executable = pathlib.Path(shutil.which(program) or program).resolve()
        identity = f"{executable} {executable.stat().st_size} {executable.stat().st_mtime_ns}"
        self.key = digest([identity.encode(), *(without_clone(word).encode() for word in options), *(path.read_bytes() for path in files)])
        self.list_file = cache_folder() / f"{self.key}.files"
        self.scratch = tempfile.TemporaryDirectory()
        self.depfiles: list[pathlib.Path] = []
        self.started = time.time()

    def __exit__(self, *_: object) -> None:
        self.scratch.cleanup()

    def new_depfile(self) -> pathlib.Path:
        """Returns a path to which the check writes the list of the files that it reads."""
        self.depfiles.append(pathlib.Path(self.scratch.name, f"{len(self.depfiles)}.d"))
        return self.depfiles[-1]

    def marker(self, names: list[str]) -> pathlib.Path:
        contents = (part for name in names for part in (name.encode(), without_clone((PROJECT / name).read_text("latin-1")).encode()))
        return cache_folder() / f"{self.key}.{digest(contents)}"

    def has_passed(self) -> bool:
        try:
            return "PHANTOMDB_LONG_TESTS" not in os.environ and self.marker(self.list_file.read_text().splitlines()).exists()
        except OSError:
            return False

    def record_pass(self) -> None:
        """Records nothing if a file was edited during the check, or if the cache cannot be written."""
        names = sorted({without_clone(name) for depfile in self.depfiles if depfile.exists() for name in prerequisites(depfile)})
        with contextlib.suppress(OSError):
            marker = self.marker(names)
            if names and all((PROJECT / name).stat().st_mtime < self.started for name in names):
                marker.parent.mkdir(parents=True, exist_ok=True)
                marker.touch()
                self.list_file.write_text("\n".join(names))
