"""Runs programs for the checks of this folder, and says what they said where they fail."""

from __future__ import annotations

import dataclasses
import os
import pathlib
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable, Mapping

PROJECT = pathlib.Path(__file__).resolve().parents[2]
Word = str | pathlib.Path


class Missing(Exception):
    """The machine lacks what a check needs, which is then skipped."""


@dataclasses.dataclass(frozen=True)
class Folders:
    build: pathlib.Path  # under test
    work: pathlib.Path  # the check's own, empty, outside of the checkout
    shared: pathlib.Path  # what the checks of one run make for each other

    def cached(self, name: str) -> str:
        """The value of a variable in the build's cache."""
        lines = (self.build / "CMakeCache.txt").read_text().splitlines()
        return next(line.partition("=")[2] for line in lines if line.startswith(name + ":"))


def attempt(*command: Word, cwd: pathlib.Path | None = None, env: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    """`env` is added to this process's variables."""
    return subprocess.run(command, cwd=cwd, env={**os.environ, **(env or {})}, stdin=subprocess.DEVNULL, capture_output=True, text=True)


def run(*command: Word, cwd: pathlib.Path | None = None, env: Mapping[str, str] | None = None) -> str:
    """The standard output of a command that has to succeed."""
    done = attempt(*command, cwd=cwd, env=env)
    assert done.returncode == 0, f"{shlex.join(map(str, command))} ended with {done.returncode}:\n{done.stdout[-6000:]}{done.stderr[-6000:]}"
    return done.stdout


def refused(words: str, *command: Word, cwd: pathlib.Path | None = None, env: Mapping[str, str] | None = None) -> None:
    """The command has to fail, and to say `words`."""
    done = attempt(*command, cwd=cwd, env=env)
    said = " ".join((done.stdout + done.stderr).split())
    assert done.returncode != 0, f"{command} should have failed: {said}"
    assert words in said, f"{command} should have said '{words}': {said}"


def need(*programs: str) -> None:
    for program in programs:
        if not shutil.which(program):
            raise Missing(f"{program} is not installed")


def step(words: str) -> None:
    print(f"   {words}", flush=True)


def wait_until(what: str, holds: Callable[[], object]) -> None:
    """The limit is there to name what hangs; it is far above what a busy machine takes."""
    limit = time.monotonic() + 180
    while not holds():
        assert time.monotonic() < limit, f"it does not happen that {what}"
        time.sleep(0.1)


def child_of(parent: int) -> int | None:
    """What a wrapper such as `unshare --fork` has started."""
    for status in pathlib.Path("/proc").glob("[0-9]*/status"):
        try:
            if f"\nPPid:\t{parent}\n" in status.read_text():
                return int(status.parent.name)
        except OSError:  # it has ended meanwhile
            continue
    return None
