"""Gives the benchmarks the package tests/support/servers."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests" / "support"))

from servers import POSTGRES_15, Phantomd, Postgres, Server, cluster, ending_all, free_port  # noqa: E402

__all__ = ["POSTGRES_15", "Phantomd", "Postgres", "Server", "cluster", "ending_all", "free_port"]
