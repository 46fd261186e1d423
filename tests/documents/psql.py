"""Runs statements through the psql of PostgreSQL 15."""

from __future__ import annotations

import json
import pathlib
import subprocess

PROGRAMS = pathlib.Path("/usr/lib/postgresql/15/bin")


def answers(address: str, statements: list[str]) -> list[list[str]]:
    """The lines that psql prints for each statement, in one session."""
    script = "".join(f"{statement}\n\\echo @@\n" for statement in statements)
    command = [str(PROGRAMS / "psql"), "-XqAt", "-v", "VERBOSITY=verbose", address]
    output = subprocess.run(command, input=script, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False).stdout
    parts = output.split("@@\n")[:-1]
    assert len(parts) == len(statements), (statements[len(parts)], output[-500:])
    noise = ("LINE ", "SCHEMA NAME", "TABLE NAME", "CONSTRAINT NAME", "LOCATION", "^")
    return [[line for line in part.splitlines() if not line.strip().startswith(noise)] for part in parts]


def quoted(value: object) -> str:
    return "'" + json.dumps(value).replace("'", "''") + "'"
