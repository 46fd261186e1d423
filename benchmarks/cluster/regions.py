#!/usr/bin/env python3
"""Commits in a home region, beside the same nodes without regions. Prints a table; docs/operations/regions.md says what is measured.

    benchmarks/cluster/regions.py build/release [--rounds 5] [--seconds 5] [--delay-ms 50]
"""

import argparse
import asyncio
import contextlib
import dataclasses
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import harness  # noqa: E402

CLIENTS = (1, 8)
WRITE = "\\set k random(1, 1000000)\ninsert into kv values (:k, repeat('v', 100)) on conflict (k) do update set v = excluded.v;\n"


@dataclasses.dataclass(frozen=True)
class Layout:
    name: str
    places: tuple[str, ...]
    survive: str = ""


LAYOUTS = (
    Layout("3 nodes, no regions", ("",) * 3),
    Layout("5 nodes, no regions", ("",) * 5),
    Layout("3 at home and 2 far, survive = zone", ("eu/a", "eu/b", "eu/c", "us/a", "ap/a"), "zone"),
    Layout("2 at home and 3 far, survive = region", ("eu/a", "eu/b", "us/a", "us/b", "ap/a"), "region"),
)


class Relays:
    """Ports that pass bytes on, both ways, each after the same delay."""

    def __init__(self, delay_s: float) -> None:
        self.delay_s, self.loop = delay_s, asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def to(self, port: int) -> int:
        async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with contextlib.suppress(OSError), contextlib.closing(writer):
                answers, questions = await asyncio.open_connection("127.0.0.1", port)
                with contextlib.closing(questions):
                    await asyncio.gather(self.copy(reader, questions), self.copy(answers, writer))

        server = asyncio.run_coroutine_threadsafe(asyncio.start_server(serve, "127.0.0.1", 0), self.loop).result()
        return int(server.sockets[0].getsockname()[1])

    async def copy(self, source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
        def deliver(piece: bytes) -> None:
            if not target.is_closing():
                target.write(piece)

        while piece := await source.read(1 << 18):
            self.loop.call_later(self.delay_s, deliver, piece)
        target.close()


def ask(ports: list[int], text: str) -> str:
    """On whoever leads; empty where that fails."""
    address = f"postgresql://postgres@{','.join(f'127.0.0.1:{port}' for port in ports)}/postgres?target_session_attrs=read-write"
    return subprocess.run(["psql", "-XAtq", address, "-c", text], capture_output=True, text=True, check=False).stdout.strip()


def await_answer(ports: list[int], text: str, wanted: str) -> None:
    deadline = time.monotonic() + 60
    while ask(ports, text) != wanted:
        if time.monotonic() > deadline:
            sys.exit(f"the cluster does not answer {wanted} to: {text}")
        time.sleep(0.1)


def end(node: harness.Phantomd) -> None:
    """Kills `node`, and shows the errors that it has logged."""
    node.kill()
    sys.stderr.write(node.log())


@contextlib.contextmanager
def running(phantomd: pathlib.Path, layout: Layout, relays: Relays, folder: pathlib.Path) -> Iterator[int]:
    """Gives the leader's port once the goals are met."""
    count, regions = len(layout.places), [place.partition("/")[0] for place in layout.places]
    clients, direct = [], [harness.free_port() for _ in range(count)]
    relayed = [relays.to(port) for port in direct]
    with contextlib.ExitStack() as nodes:
        for own, place in enumerate(layout.places):
            ways = (direct[other] if regions[other] == regions[own] else relayed[other] for other in range(count))
            peers = ",".join(f"{number}=127.0.0.1:{port}" for number, port in enumerate(ways, 1))
            options = ["--http", "", "--place", place, "--log-level", "error", "--node-id", str(own + 1), "--peers", peers]
            node = harness.Phantomd(phantomd, folder / f"node{own}", *options, "--cluster-advertise", "none", fsync=True)
            nodes.callback(end, node)
            clients.append(node.port)
        goals = f"select from phantom.set_goal('home_region', 'eu'), phantom.set_goal('survive', '{layout.survive}') s;" if layout.survive else ""
        await_answer(clients, f"create table if not exists kv (k int primary key, v text); {goals} select 1", "1")
        learners = "2" if layout.survive == "zone" else "0"
        await_answer(clients, "select count(*) filter (where role = 'learner') from phantom.cluster having (select bool_and(met) from phantom.goals)", learners)
        yield int(ask(clients, "show port"))


def commits_per_second(port: int, clients: int, seconds: int) -> float:
    command = ["pgbench", "-n", "-M", "prepared", "-f", "-", "-c", str(clients), "-T", str(seconds), f"postgresql://postgres@127.0.0.1:{port}/postgres"]
    done = subprocess.run(command, input=WRITE, capture_output=True, text=True, check=False)
    rate = re.search(r"tps = ([0-9.]+)", done.stdout)
    if done.returncode != 0 or not rate:
        sys.exit(f"{done.stdout}{done.stderr}pgbench failed")
    return float(rate.group(1))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path, help="the folder that has phantomd")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=5, help="of each run of pgbench")
    parser.add_argument("--delay-ms", type=int, default=50, help="between regions, each way")
    options = parser.parse_args()
    print(f"{os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}; commits a second: median (least to most) of {options.rounds} rounds\n")
    relays = Relays(options.delay_ms / 1000)
    rates: dict[tuple[Layout, int], list[float]] = {}
    for _ in range(options.rounds):
        for layout in LAYOUTS:
            with tempfile.TemporaryDirectory() as folder, running(options.build / "phantomd", layout, relays, pathlib.Path(folder)) as port:
                for clients in CLIENTS:
                    rates.setdefault((layout, clients), []).append(commits_per_second(port, clients, options.seconds))
    print("| cluster | " + " | ".join(f"clients: {clients}" for clients in CLIENTS) + " |\n|---|" + "---|" * len(CLIENTS))
    for layout in LAYOUTS:
        runs = (rates[layout, clients] for clients in CLIENTS)
        print(f"| {layout.name} | " + " | ".join(f"{statistics.median(run):,.0f} ({min(run):,.0f} to {max(run):,.0f})" for run in runs) + " |")


if __name__ == "__main__":
    main()
