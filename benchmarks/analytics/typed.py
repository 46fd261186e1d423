"""Prepares the input of the programs in benchmarks/typed, and runs them."""

from __future__ import annotations

import pathlib
import subprocess
import tempfile

import harness

from . import tpch
from .options import Options


def run(options: Options) -> bool:
    """Returns false if a program found wrong rows."""
    names = options.select({**dict.fromkeys(tpch.NAMES, "tpch"), "tpcc": "tpcc", "remote": "remote"})
    queries = [name for name in names if name in tpch.NAMES]
    commands: list[list[str]] = []
    if queries:
        folder = options.folder / f"tpch-{options.scale:g}"
        folder.mkdir(parents=True, exist_ok=True)
        tpch.csv_file(options.build, folder, options.scale, "lineitem")
        for name, text in tpch.queries(options.build).items():
            (folder / f"{name}.sql").write_text(text)
        chosen = [] if queries == tpch.NAMES else queries  # The program prints the plans of queries that are named.
        commands.append([str(options.build / "typed_tpch"), str(folder), str(options.rounds), *chosen])
    if "tpcc" in names:
        commands.append([str(options.build / "typed_tpcc"), str(options.folder), str(options.rounds)])
    statuses = [subprocess.run(command, check=False).returncode for command in commands]
    if "remote" in names:
        with tempfile.TemporaryDirectory() as scratch, harness.ending_all():
            url = f"postgresql://postgres@127.0.0.1:{harness.Phantomd(options.phantomd, pathlib.Path(scratch)).port}/postgres"
            statuses.append(subprocess.run([str(options.build / "typed_remote"), url, str(options.rounds)], check=False).returncode)
    return not any(statuses)
