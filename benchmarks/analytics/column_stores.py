"""The two column stores that TPC-H and TPC-DS compare: a phantomd with columnar tables, and DuckDB in this process."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import importlib
import pathlib
from collections.abc import Callable, Iterator, Mapping

from . import packages, servers
from .options import Options
from .report import say
from .servers import COLUMNAR, Rows, Server

DUCKDB = "DuckDB"


@dataclasses.dataclass(frozen=True)
class Dataset:
    folder: pathlib.Path  # holds the databases of all systems
    tables: Mapping[str, str]  # the column definitions and the primary key, by table name
    csv_file: Callable[[str], pathlib.Path]  # returns a table's rows under a header line, and generates them if necessary

    def load(self, server: Server) -> None:
        for table, columns in self.tables.items():
            say(f"  {table}")
            server.ask(f"create table {table} ({columns})")
            with self.csv_file(table).open("rb") as file:
                file.readline()
                server.copy(table, iter(functools.partial(file.read, 1 << 17), b""))


def load_columnar(dataset: Dataset, server: Server) -> None:
    server.ask("set default_table_access_method = columnar")
    dataset.load(server)
    server.ask("checkpoint")


def load_duckdb(dataset: Dataset, ask: Callable[[str], Rows]) -> None:
    """Creates the tables without their keys."""
    for table, columns in dataset.tables.items():
        keyless = columns.partition(", primary key")[0].replace(" primary key", "")
        path = str(dataset.csv_file(table)).replace("'", "''")
        ask(f"create table {table} ({keyless})")
        ask(f"copy {table} from '{path}' (header true, allow_quoted_nulls false)")
    ask("checkpoint")


@contextlib.contextmanager
def open_duckdb(options: Options, file: pathlib.Path) -> Iterator[Callable[[str], Rows]]:
    """Yields a function that runs a statement on one thread."""
    packages.make_importable(options.build, packages.DUCKDB)
    config = {"threads": 1, "autoinstall_known_extensions": False}
    with importlib.import_module("duckdb").connect(str(file), config=config) as connection:
        yield lambda text: connection.execute(text).fetchall()


@contextlib.contextmanager
def duckdb(options: Options, dataset: Dataset) -> Iterator[Callable[[str], Rows]]:
    """Yields a function that runs a statement in a loaded DuckDB."""
    folder = dataset.folder / "duckdb"
    is_empty = servers.prepare_folder(folder)
    with open_duckdb(options, folder / f"{dataset.folder.name.partition('-')[0]}.duckdb") as ask:
        if is_empty:
            say(f"loading {dataset.folder.name} into {DUCKDB}")
            load_duckdb(dataset, ask)
            (folder / "loaded").touch()
        yield ask


@contextlib.contextmanager
def columnar(options: Options, dataset: Dataset, buffers_mb: int) -> Iterator[Server]:
    load = functools.partial(load_columnar, dataset)
    with servers.phantomd(options.phantomd, dataset.folder / COLUMNAR, load, buffers_mb) as server:
        yield dataclasses.replace(server, name=COLUMNAR)
