"""Installs the Python packages that check the shell's files and screens, or ends the test with a skip."""

from __future__ import annotations

import fcntl
import pathlib
import sys

from programs import BUILD

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "drivers"))

import toolchains  # noqa: E402


def install() -> None:
    work = BUILD / "phantomsql_oracles"
    work.mkdir(exist_ok=True)
    with (work / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # Several tests share the folder.
        (work / "requirements.txt").write_bytes((HERE / "oracles.txt").read_bytes())
        try:
            _, environment = toolchains.python(work, "requirements.txt")
        except toolchains.Missing as problem:
            print(f"skipped: {problem}")
            sys.exit(77)
    sys.path.insert(0, environment["PYTHONPATH"])
