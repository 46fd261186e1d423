"""Measures the size of GIN indexes, their builds, and concurrent inserts."""

from __future__ import annotations

import pathlib
import re
import statistics
import subprocess
import tempfile
from collections.abc import Callable, Sequence

import harness
from analytics import report
from analytics.options import Options
from analytics.servers import PHANTOMD, POSTGRES, Server
from psycopg.errors import Diagnostic

from . import workload

CLIENTS, INSERTS_PER_CLIENT = 8, 4000


def page_bytes(server: Server) -> int:
    """Returns the size of all pages in use. The size functions of phantomd count only keys and values, which would flatter it."""
    if server.name == POSTGRES:
        return int(server.ask("select pg_database_size(current_database())")[0][0])
    notices: list[str] = []

    def keep(notice: Diagnostic) -> None:
        notices.append(notice.message_primary or "")

    server.connection.add_notice_handler(keep)
    for _ in range(3):  # A freed page stays in use for as long as a checkpoint refers to it.
        server.ask("drop table if exists small; create table small ()")
        server.ask("checkpoint")
    server.ask("vacuum verbose small")
    server.connection.remove_notice_handler(keep)
    [(total, free)] = re.findall(r"(\d+) now, (\d+) of them free", "".join(notices))
    return int(total) - int(free)


def build(server: Server, name: str) -> dict[str, float]:
    bytes_before = page_bytes(server)
    start_s = server.processor_s()
    server.ask(f"create index measured on {workload.GIN_INDEXES[name]}")
    time_s = server.processor_s() - start_s
    size = page_bytes(server) - bytes_before
    server.ask("drop index measured")
    return {f"{name}: size, MB": size / 1e6, f"{name}: build, ms": time_s * 1000}


def insert(server: Server, scale: float) -> dict[str, float]:
    """Inserts definitions one by one into a copy of the table, with pgbench. These times are on the clock."""
    server.ask("drop table if exists inserted")  # An interrupted run may have left it.
    server.ask("create table inserted (id serial primary key, words tsvector); insert into inserted (words) select words from senses")
    server.ask("create index on inserted using gin (words)")
    server.ask("checkpoint")
    [(last,)] = server.ask("select max(id) from senses")
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        script = f"\\set id random(0, {last})\ninsert into inserted (words) select words from senses where id = :id;\n"
        (folder / "script").write_text(script)
        address = f"host=127.0.0.1 port={server.connection.info.port} user=postgres dbname=postgres sslmode=disable"
        load = f"-c{CLIENTS}", f"-t{max(round(INSERTS_PER_CLIENT * scale), 1)}"
        command = [str(harness.POSTGRES_15 / "pgbench"), "-n", "-Mprepared", "-fscript", "--log", *load, address]
        subprocess.run(command, cwd=folder, check=True, stdout=subprocess.DEVNULL)
        times_us = [int(line.split()[2]) for log in folder.glob("pgbench_log*") for line in log.read_text().splitlines()]
    server.ask("drop table inserted")
    return {f"insert by {CLIENTS} clients: mean, µs": statistics.mean(times_us), "slowest insert, ms": max(times_us) / 1000}


def medians(pair: Sequence[Server], rounds: int, measure: Callable[[Server], dict[str, float]]) -> list[list[str]]:
    samples = [[measure(server) for server in pair] for _ in range(rounds)]
    lines = []
    for name in samples[0][0]:
        ours, theirs = (statistics.median(sample[side][name] for sample in samples) for side in (0, 1))
        lines.append([name, f"{ours:,.1f}", f"{theirs:,.1f}", f"{ours / theirs:.2f}"])
        report.say("; ".join(lines[-1]))
    return lines


def table(pair: Sequence[Server], options: Options) -> str:
    def builds(server: Server) -> dict[str, float]:
        return {name: figure for index in workload.GIN_INDEXES for name, figure in build(server, index).items()}

    lines = medians(pair, options.rounds, builds) + medians(pair, options.rounds, lambda server: insert(server, options.scale))
    return report.table(["GIN", PHANTOMD, POSTGRES, "Ratio"], lines)
