"""Installs packages from PyPI into virtual environments in a build folder, where they stay for the next run."""

from __future__ import annotations

import importlib
import pathlib
import subprocess
import sys
import venv

from . import Missing
from .report import say

PSYCOPG = "psycopg[binary]==3.3.10"
NUMPY = "numpy==2.3.4"
DUCKDB = "duckdb==2.0.1"
TANTIVY = "tantivy==0.27.0"
MODELS = ("huggingface_hub==0.36.0", "onnxruntime==1.32.0", "tokenizers==0.22.1", "treelite==4.8.1", "xgboost-cpu==3.2.0")
TPCH_ROWS = "tpchgen-cli==4.0.0"
TPCH_QUERIES = "duckdb==1.1.3"  # has the texts built in; DuckDB 2.0 would download an extension
TPCDS = ("duckdb==1.5.5", "duckdb-extension-tpcds==1.5.5")  # generates the rows and has the query texts


def install(build: pathlib.Path, *requirements: str, name: str = "venv") -> pathlib.Path:
    """Returns the folder of the environment `name`, with `requirements` in it. Raises Missing."""
    folder = build / "analytics" / name
    if not (folder / "pyvenv.cfg").exists():
        venv.create(folder, symlinks=True)
    stamp = folder / "installed"
    installed = stamp.read_text().split() if stamp.exists() else []
    if absent := [requirement for requirement in requirements if requirement not in installed]:
        say(f"installing {', '.join(absent)}")
        pip = [sys.executable, "-m", "pip", "--python", str(folder / "bin/python")]
        outcome = subprocess.run([*pip, "install", "--no-compile", "--only-binary=:all:", *absent], capture_output=True, text=True)
        if outcome.returncode:
            raise Missing(f"pip cannot install {', '.join(absent)}: {outcome.stderr.strip()}")
        stamp.write_text("\n".join(installed + absent))
    return folder


def make_importable(build: pathlib.Path, *requirements: str) -> None:
    """Lets this process import `requirements`. Raises Missing."""
    sys.path[:0] = map(str, install(build, *requirements).glob("lib/*/site-packages"))
    importlib.invalidate_caches()
