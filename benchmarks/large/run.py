"""The steps of `tools/bench large`. Each starts its own servers, and deletes its files."""

from __future__ import annotations

import contextlib
import os
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

import harness
from analytics import Missing, servers, tpch
from analytics.options import Options
from analytics.servers import Rows, Server

from .observed import HEADER, LIMITED, Observer

INDEXES = ("lineitem (l_partkey, l_suppkey)", "lineitem (l_shipdate)", "orders (o_custkey)")
TOTALS = "select count(*), sum(l_quantity) from lineitem"
BIG = "create table big (id int primary key, k int, t text)"


class WrongAnswerError(Exception):
    pass


def require(what: str, actual: object, expected: object) -> None:
    if actual != expected:
        raise WrongAnswerError(f"{what}: {actual!r:.200} instead of {expected!r:.200}")


def started(options: Options, folder: pathlib.Path, *arguments: str) -> contextlib.AbstractContextManager[Server]:
    return servers.connected(servers.PHANTOMD, harness.Phantomd(options.phantomd, folder, *arguments, fsync=True))


def timed(server: Server, text: str) -> tuple[float, Rows]:
    start = server.processor_s()
    rows = server.ask(text)
    return server.processor_s() - start, rows


def restore(options: Options, backup: pathlib.Path, target: pathlib.Path) -> None:
    start = time.monotonic()
    with subprocess.Popen([options.phantomd, "--restore", backup, "--data", target], stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    require("the exit status of the restore", status, 0)
    print(f"| Restore | {time.monotonic() - start:.1f} | {usage.ru_utime + usage.ru_stime:.1f} | {usage.ru_maxrss // 1024} | | |")
    backup.unlink()


def compare_queries(options: Options, limited: Observer, ample: Server) -> str:
    """Runs each query on both servers in turns, and returns the ratios of their processor times."""
    times = {}
    with limited.step("22 queries, in turns with another server"):
        for name, text in tpch.queries(options.build).items():
            expected = ample.ask(text)  # This fills its cache.
            rounds = [(timed(limited.server, text), timed(ample, text)) for _ in range(options.rounds)]
            require(name, rounds[0][0][1], expected)
            times[name] = [statistics.median(seconds for seconds, _ in runs) for runs in zip(*rounds, strict=True)]
    ours, theirs = map(sum, zip(*times.values(), strict=True))
    ratios = ", ".join(f"{name} {spilling / resident:.1f}" for name, (spilling, resident) in times.items())
    return f"Queries: {ours:.1f} s against {theirs:.1f} s with ample memory, {ours / theirs:.2f} times. {ratios}"


def run_tpch(options: Options, folder: pathlib.Path) -> None:
    scale = 3 * options.scale
    tpch.csv_file(options.build, folder, scale, "lineitem")
    os.sync()
    print(HEADER)
    with started(options, folder / "limited", *LIMITED) as server:
        observer = Observer(server, [server.pid], folder)
        with observer.step(f"COPY of scale {scale:g}"):
            tpch.load(options.build, folder, scale, server)
        with observer.step("Three indexes and ANALYZE"):
            for index in INDEXES:
                server.ask(f"create index on {index}")
            server.ask("analyze")
        ((rows, quantity),) = server.ask(TOTALS)
        with observer.step("Backup"):
            server.ask("select phantomdb_backup($1)", [str(folder / "backup")])
        restore(options, folder / "backup", folder / "ample/data")
        with started(options, folder / "ample", "--set", f"shared_buffers={tpch.buffers_mb(scale)}MB") as ample:
            ample.ask("analyze")
            summary = compare_queries(options, observer, ample)
        for name, statement, totals in (
            ("UPDATE of all `lineitem`", "update lineitem set l_quantity = l_quantity + 1", (rows, quantity + rows)),
            ("ALTER TABLE rewrite", "alter table lineitem alter l_quantity type int", (rows, quantity + rows)),
            ("DELETE of all `lineitem`", "delete from lineitem", (0, None)),
        ):
            with observer.step(name):
                server.ask(statement)
            require(name, server.ask(TOTALS), [totals])
    print(f"\n{summary}")


def copy_gigabytes(observer: Observer, name: str, gigabytes: float) -> None:
    blocks, text = round(gigabytes * 1000), "x" * 988
    observer.server.ask(BIG)
    print(HEADER)
    with observer.step(f"One COPY of {gigabytes:g} GB {name}"):
        observer.server.copy("big", ("".join(f"{block * 1000 + k},{k},{text}\n" for k in range(1000)) for block in range(blocks)))
    require("the rows", observer.server.ask("select count(*) from big"), [(blocks * 1000,)])


def run_copy(options: Options, folder: pathlib.Path) -> None:
    with started(options, folder, *LIMITED) as server:
        copy_gigabytes(Observer(server, [server.pid], folder), "on one server", 6 * options.scale)


def run_cluster(options: Options, folder: pathlib.Path) -> None:
    with contextlib.ExitStack() as stack:
        processes = harness.cluster(options.phantomd, folder, *LIMITED, fsync=True)
        nodes = [stack.enter_context(servers.connected(servers.PHANTOMD, process)) for process in processes]
        leader = next(node for node in nodes if node.ask("select pg_is_in_recovery()") == [(False,)])
        copy_gigabytes(Observer(leader, [node.pid for node in nodes], folder), "on three nodes", 2 * options.scale)


def growth_times(server: Server, rows: int) -> Iterator[tuple[str, float]]:
    server.ask(BIG)
    for name, text in (
        ("Load", f"insert into big select g, g % 1000, repeat(md5(g::text), 3) from generate_series(1, {rows}) g"),
        ("Sort", "select * from (select * from big order by t offset 0) s offset 1000000000"),
        ("Hash join", "select count(*) from big a join big b using (t)"),
        ("CREATE INDEX", "create index on big (t)"),
    ):
        yield name, timed(server, text)[0]
    server.ask("drop table big")


def print_ratios(first: str, second: str, rounds: list[list[dict[str, float]]]) -> None:
    print(f"| Processor seconds | {first} | {second} | Ratio |\n|---|--:|--:|--:|")
    for name in rounds[0][0]:
        left, right = (statistics.median(pair[side][name] for pair in rounds) for side in (0, 1))
        print(f"| {name} | {left:.2f} | {right:.2f} | {left / right:.2f} |")


def run_growth(options: Options, folder: pathlib.Path) -> None:
    few = round(300_000 * options.scale)
    with started(options, folder, *LIMITED) as server:
        rounds = [[dict(growth_times(server, rows)) for rows in (10 * few, few)] for _ in range(options.rounds)]
    print_ratios(f"{10 * few:,} rows", f"{few:,} rows", rounds)


def bulk_times(server: Server, source: pathlib.Path) -> Iterator[tuple[str, float]]:
    server.ask(f"create table lineitem ({tpch.TABLES['lineitem']}); create table wide (id int primary key, flag bool, body text)")
    server.ask("insert into wide select g, true, string_agg(md5((g * h)::text), '') from generate_series(1, 2000) g, generate_series(1, 600) h group by g")
    start = server.processor_s()
    with source.open("rb") as file:
        file.readline()
        server.copy("lineitem", iter(lambda: file.read(1 << 17), b""))
    yield "COPY of `lineitem`", server.processor_s() - start
    for name, text in (
        ("CREATE TABLE AS", "create table twin as table lineitem"),
        ("CREATE INDEX", "create index on twin (l_comment)"),
        ("DELETE of half", "delete from lineitem where l_orderkey % 2 = 0"),
        ("UPDATE beside 19 kB", "update wide set flag = not flag"),
    ):
        yield name, timed(server, text)[0]
    server.ask("drop table lineitem, twin, wide")


def run_postgres(options: Options, folder: pathlib.Path) -> None:
    source = tpch.csv_file(options.build, folder, 0.3 * options.scale, "lineitem")
    with started(options, folder / "phantomd", *LIMITED) as ours, servers.postgres(folder, lambda _: None, 128) as theirs:
        theirs.ask("set max_parallel_maintenance_workers = 0")
        rounds = [[dict(bulk_times(server, source)) for server in (ours, theirs)] for _ in range(options.rounds)]
    print_ratios("PhantomDB", "PostgreSQL", rounds)


STEPS: dict[str, Callable[[Options, pathlib.Path], None]] = {
    "tpch": run_tpch,
    "copy": run_copy,
    "cluster": run_cluster,
    "growth": run_growth,
    "postgres": run_postgres,
}


def run(options: Options) -> bool:
    """Returns whether all answers were right."""
    if unknown := set(options.only) - set(STEPS):
        raise Missing(f"there is no step {unknown.pop()}; choose from {', '.join(STEPS)}")
    options.folder.mkdir(parents=True, exist_ok=True)
    for name in options.only or STEPS:
        with tempfile.TemporaryDirectory(dir=options.folder) as folder:
            os.chmod(folder, 0o755)  # PostgreSQL may run as another user.
            try:
                STEPS[name](options, pathlib.Path(folder))
            except WrongAnswerError as problem:
                print(f"wrong answer in {name}: {problem}")
                return False
        print(flush=True)
    return True
