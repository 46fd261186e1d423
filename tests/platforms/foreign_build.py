"""Builds the programs for another system, and tests them with the help of this system's test build."""

from __future__ import annotations

import os
import pathlib
import shlex
import subprocess
import sys

import common

NATIVE = common.PROJECT / "build" / "test"


def build(folder: pathlib.Path, options: list[str], targets: list[str]) -> bool:
    """Uses the flags of the preset `test`, which keep all assertions."""
    configure = ["cmake", "--preset", "test", "-B", str(folder), "--log-level=WARNING", "-DPHANTOMDB_BUILD_ONCE=ON", *options]
    jobs = subprocess.check_output([common.PROJECT / "tools" / "build_jobs"], text=True).strip()
    compile_all = ["ninja", "-C", str(folder), "-k0", f"-j{jobs}", *targets]
    return all(subprocess.run(command, cwd=common.PROJECT).returncode == 0 for command in (configure, compile_all))


def write_launchers(folder: pathlib.Path, emulator: list[str], programs: pathlib.Path, suffix: str = "") -> pathlib.Path:
    """Returns `folder`, in which phantomd and phantomsql are then scripts that become the foreign programs."""
    folder.mkdir(exist_ok=True)
    for name in ("phantomd", "phantomsql"):
        common.write(folder / name, f'#!/bin/sh\nexec {shlex.join([*emulator, str(programs / (name + suffix))])} "$@"\n')
        (folder / name).chmod(0o755)
    return folder


def programs_pass(launchers: pathlib.Path) -> bool:
    """Runs smoke.py, foreign_programs.py and the SQL scripts."""
    if not build(NATIVE, [], ["phantomd", "phantomsql", "stalling_disk", "test_sql"]):
        return False
    checks: dict[str, list[str | pathlib.Path]] = {
        "the programs alone": [sys.executable, common.HERE / "smoke.py", launchers],
        "the programs beside native ones": [sys.executable, common.HERE / "foreign_programs.py", NATIVE, launchers],
        "the SQL scripts": [NATIVE / "tests" / "test_sql", "[one_server],[other_settings]"],
    }
    environment = {**os.environ, "PHANTOMDB_TOOLS": str(launchers)}
    return all([common.report(name, subprocess.run(command, env=environment).returncode == 0) for name, command in checks.items()])
