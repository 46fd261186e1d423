"""The two column stores that TPC-H and TPC-DS compare: a phantomd with columnar tables, and DuckDB in this process."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import importlib
import json
import pathlib
import time
from collections.abc import Callable, Iterator, Mapping

from . import packages, servers
from .options import Options
from .report import say
from .servers import COLUMNAR, Rows, Server

DUCKDB = "DuckDB"
LOAD_TIME = "load_time.json"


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


@contextlib.contextmanager
def timed_load(dataset: Dataset, folder: pathlib.Path, clock: Callable[[], float]) -> Iterator[None]:
    """Records the CPU and wall-clock time of the block in `folder`. The CSV files are generated before the clocks start."""
    for table in dataset.tables:
        dataset.csv_file(table)
    start_cpu_s, start_wall_s = clock(), time.monotonic()
    yield
    (folder / LOAD_TIME).write_text(json.dumps({"cpu_s": clock() - start_cpu_s, "wall_s": time.monotonic() - start_wall_s}))


def load_times(parent: pathlib.Path) -> dict[str, dict[str, float]]:
    """Returns `cpu_s` and `wall_s` for each system whose load into `parent` was recorded."""
    files = {COLUMNAR: parent / COLUMNAR / "phantomd" / LOAD_TIME, DUCKDB: parent / "duckdb" / LOAD_TIME}
    return {system: json.loads(file.read_text()) for system, file in files.items() if file.exists()}


@contextlib.contextmanager
def duckdb(options: Options, dataset: Dataset) -> Iterator[Callable[[str], Rows]]:
    """Yields a function that runs a statement in a loaded DuckDB, whose tables have no keys."""
    packages.make_importable(options.build, packages.DUCKDB)
    folder = dataset.folder / "duckdb"
    is_empty = servers.prepare_folder(folder)
    file = folder / f"{dataset.folder.name.partition('-')[0]}.duckdb"
    config = {"threads": 1, "autoinstall_known_extensions": False}
    with importlib.import_module("duckdb").connect(str(file), config=config) as connection:
        if is_empty:
            say(f"loading {dataset.folder.name} into {DUCKDB}")
            with timed_load(dataset, folder, time.process_time):
                for table, columns in dataset.tables.items():
                    keyless = columns.partition(", primary key")[0].replace(" primary key", "")
                    path = str(dataset.csv_file(table)).replace("'", "''")
                    connection.execute(f"create table {table} ({keyless})")
                    connection.execute(f"copy {table} from '{path}' (header true, allow_quoted_nulls false)")
                connection.execute("checkpoint")
            (folder / "loaded").touch()
        yield lambda text: connection.execute(text).fetchall()


@contextlib.contextmanager
def columnar(options: Options, dataset: Dataset, buffers_mb: int) -> Iterator[Server]:
    def load(server: Server) -> None:
        server.ask("set default_table_access_method = columnar")
        with timed_load(dataset, dataset.folder / COLUMNAR / "phantomd", server.processor_s):
            dataset.load(server)
            server.ask("checkpoint")

    with servers.phantomd(options.phantomd, dataset.folder / COLUMNAR, load, buffers_mb) as server:
        yield dataclasses.replace(server, name=COLUMNAR)
