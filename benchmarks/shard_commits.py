#!/usr/bin/env python3
"""Commits on three nodes with shards, beside the same nodes without, and beside two PostgreSQL with prepared transactions.

    benchmarks/shard_commits.py build/release/phantomd [--rounds 5] [--seconds 2]

All servers sync. They take turns, and each figure is the median of the rounds. docs/shards.md says what is measured.
"""

from __future__ import annotations

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import random
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING

from analytics import packages
from analytics.report import machine

if TYPE_CHECKING:
    from analytics.servers import Server

ROWS = 100_000  # of a shard
TABLE = f"""create table accounts (id int primary key, balance bigint, filler text);
    insert into accounts select i, 0, repeat('x', 100) from generate_series(0, {3 * ROWS - 1}) i"""
SETTLED = "select bool_and(state = 'settled') from phantom.shards"
Work = Callable[[Sequence["Server"]], object]


def change(shard: int) -> str:
    return f"update accounts set balance = balance + 1 where id = {shard * ROWS + random.randrange(ROWS)}"


def one_row(to: Sequence[Server]) -> object:
    return to[0].ask(change(random.randrange(3)))


def within_a_shard(to: Sequence[Server]) -> object:
    shard = random.randrange(3)
    return to[0].ask(";".join(sorted((change(shard), change(shard)))))


def between_shards(to: Sequence[Server]) -> object:
    return to[0].ask(";".join(change(shard) for shard in sorted(random.sample(range(3), 2))))


def two_phases(to: Sequence[Server]) -> object:
    """Without a log of the coordinator's own, which a real one needs."""
    name = random.getrandbits(60)
    for shard, server in enumerate(to):
        server.ask(f"begin; {change(shard)}; prepare transaction '{name}'")
    return [server.ask(f"commit prepared '{name}'") for server in to]


@contextlib.contextmanager
def connected(port: int) -> Iterator[Server]:
    import psycopg
    from analytics import servers

    with psycopg.connect(f"host=127.0.0.1 port={port} user=postgres sslmode=disable gssencmode=disable", autocommit=True, prepare_threshold=None) as connection:
        yield servers.Server("client", connection, 0)


def latencies(ports: Sequence[int], work: Work, clients: int, goes_on: Callable[[], bool]) -> list[float]:
    """A request that fails ends the program."""

    def client() -> list[float]:
        taken = []
        with contextlib.ExitStack() as stack:
            own = [stack.enter_context(connected(port)) for port in ports]
            while goes_on():
                begun = time.perf_counter()
                work(own)
                taken.append(time.perf_counter() - begun)
        return taken

    with concurrent.futures.ThreadPoolExecutor(clients) as pool:
        return [each for done in [pool.submit(client) for _ in range(clients)] for each in done.result()]


def lasting(seconds: float) -> Callable[[], bool]:
    end = time.monotonic() + seconds
    return lambda: time.monotonic() < end


def await_truth(server: Server, question: str) -> None:
    goes_on = lasting(120)
    while server.ask(question) != [(True,)]:
        if not goes_on():
            raise SystemExit(f"never true: {question}")
        time.sleep(0.1)


def start_cluster(stack: contextlib.ExitStack, program: pathlib.Path, folder: pathlib.Path, copies: int) -> int:
    """Returns the leader's port. With `copies`, the accounts are in three shards."""
    from analytics import servers

    ports = [servers.free_port() for _ in range(6)]
    peers = ",".join(f"{number}=127.0.0.1:{port}" for number, port in enumerate(ports[3:], 1))
    for number, port in enumerate(ports[:3], 1):
        command = [str(program), "--data", str(folder / f"{copies}-{number}"), "--listen", f"127.0.0.1:{port}", "--http", "", "--log-level", "error",
                   "--node-id", str(number), "--peers", peers, "--set", "phantomdb.on_follower=serve"]
        stack.callback(stack.enter_context(subprocess.Popen(command)).kill)
    while subprocess.run(["psql", "-XAtq", f"postgresql://postgres@127.0.0.1:{ports[0]}", "-c", "select"], capture_output=True, check=False).returncode:
        time.sleep(0.1)
    with connected(ports[0]) as first:
        first.ask(TABLE)
        if copies:
            first.ask(f"select phantom.set_goal('copies', '{copies}')")
            await_truth(first, SETTLED)
            first.ask(f"select phantom.split('accounts', {ROWS}), phantom.split('accounts', {2 * ROWS})")
        if copies == 1:
            for shard in range(3):
                move(first, shard, shard + 1)
        return ports[int(first.ask("select node from phantom.cluster where role = 'leader'")[0][0]) - 1]


def move(server: Server, shard: int, node: int) -> None:
    own = f"from phantom.shards where shard = phantom.shard_of('accounts', {shard * ROWS})"
    await_truth(server, SETTLED)
    server.ask(f"select phantom.move_shard(shard, nodes[1], {node}) {own} and nodes[1] <> {node}")
    await_truth(server, f"select nodes = array[{node}::int8] {own}")


def start_postgres(stack: contextlib.ExitStack, folder: pathlib.Path) -> int:
    from analytics import servers

    servers.require_postgres()
    folder.mkdir()
    user = ["--reuid=postgres", "--regid=postgres", "--clear-groups"] if os.geteuid() == 0 else []
    if user:
        shutil.chown(folder, "postgres")
    programs, port = servers.POSTGRES_PROGRAMS, servers.free_port()
    subprocess.run(["setpriv", *user, programs / "initdb", "-U", "postgres", "-A", "trust", "-N", folder / "data"], check=True, capture_output=True, cwd="/")
    command = [*user, str(programs / "postgres"), "-D", str(folder / "data"), "-h", "127.0.0.1", "-p", str(port), "-k", "", "--max_prepared_transactions=16"]
    stack.enter_context(servers.running(servers.POSTGRES, command, port, folder)).ask(f"{TABLE}; commit; checkpoint")
    return port


def slowest_percent_ms(taken: list[float]) -> float:
    return 1000 * statistics.quantiles(taken, n=100)[-1]


def rearrange(port: int, turn: int) -> None:
    """A split, a move there and back, and a drain of a node that does not lead."""
    with connected(port) as server:
        await_truth(server, SETTLED)
        server.ask(f"select phantom.split('accounts', {3 * ROWS - 1 - turn})")
        move(server, 0, 2)
        move(server, 0, 1)
        [(node,)] = server.ask("select max(node) from phantom.cluster where role <> 'leader'")
        server.ask(f"select phantom.drain_node({node})")
        await_truth(server, f"select bool_and({node} <> all (nodes)) from phantom.shards")
        server.ask(f"select phantom.undrain_node({node})")
        for shard in range(3):
            move(server, shard, shard + 1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("phantomd", type=pathlib.Path)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=2, help="of each turn")
    options = parser.parse_args()
    program = options.phantomd.resolve()
    packages.make_importable(program.parent, packages.PSYCOPG)
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o755)
        whole, everywhere, divided = ([start_cluster(stack, program, folder, copies)] for copies in (0, 3, 1))
        lines: dict[str, tuple[list[int], Work]] = {
            "one row, no shards": (whole, one_row),
            "one row, 3 copies": (everywhere, one_row),
            "one row, 1 copy": (divided, one_row),
            "two rows, no shards": (whole, between_shards),
            "rows of two shards, 3 copies": (everywhere, between_shards),
            "two rows of a shard, 1 copy": (divided, within_a_shard),
            "rows of two shards, 1 copy": (divided, between_shards),
            "rows of two PostgreSQL": ([start_postgres(stack, folder / name) for name in "ab"], two_phases),
        }
        rates: dict[tuple[str, int], list[float]] = {}
        for turn in range(options.rounds):
            print(f"round {turn + 1} of {options.rounds}", flush=True)
            for clients in (1, 8):
                for name, (ports, work) in lines.items():
                    rates.setdefault((name, clients), []).append(len(latencies(ports, work, clients, lasting(options.seconds))) / options.seconds)
        print(f"{machine()}\ncommits a second, 1 client and 8: median (least to most)")
        for name in lines:
            cells = (f"{statistics.median(seen):,.0f} ({min(seen):,.0f} to {max(seen):,.0f})" for seen in (rates[name, 1], rates[name, 8]))
            print(f"| {name} | {' | '.join(cells)} |")
        for turn in range(min(options.rounds, 3)):
            at_rest = latencies(divided, between_shards, 4, lasting(2 * options.seconds))
            with concurrent.futures.ThreadPoolExecutor(1) as pool:
                moving = pool.submit(rearrange, divided[0], turn)
                meanwhile = latencies(divided, between_shards, 4, lambda job=moving: not job.done())  # type: ignore[misc]
                moving.result()
            print(f"99th percentile, 4 clients: {slowest_percent_ms(at_rest):.1f} ms at rest, {slowest_percent_ms(meanwhile):.1f} ms "
                  f"amid a split, moves and a drain; none of {len(meanwhile):,} failed")


if __name__ == "__main__":
    main()
