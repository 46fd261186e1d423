#!/usr/bin/env python3
"""Measures what statistics and counters of statements cost a point read over the wire. The aim is at most 1 %.

    benchmarks/monitoring_cost.py --phantomd build/release/phantomd

A machine differs from itself by several percent from second to second. So one connection reads pgbench's accounts in bursts of a few
milliseconds, with phantomdb.track_statements on, off and off again in turns. Client and server share one processor: no time goes into
waking another, which would hide the cost. A line for each protocol: the median cost of on against off, and that of off against off.
"""

from __future__ import annotations

import argparse
import os
import pathlib
import random
import socket
import statistics
import struct
import tempfile
import time
from collections.abc import Callable

from beside import pgbench, server

SETTINGS = ("on", "off", "off")
ACCOUNTS = 100_000
READS_OF_BURST = 256  # a multiple of the batch in which a session hands in its runs
QUERY = "select abalance from pgbench_accounts where aid = "


def message(kind: bytes, body: bytes) -> bytes:
    return kind + struct.pack("!i", len(body) + 4) + body


def simple(text: str) -> bytes:
    return message(b"Q", text.encode() + b"\0")


def simple_read(key: int) -> bytes:
    return simple(f"{QUERY}{key}")


def prepared_read(key: int) -> bytes:
    value = str(key).encode()
    bind = message(b"B", b"\0read\0" + struct.pack("!hhi", 0, 1, len(value)) + value + b"\0\0")
    return bind + message(b"D", b"P\0") + message(b"E", b"\0" * 5) + message(b"S", b"")


def ask(wire: socket.socket, request: bytes) -> bytes:
    """The answers up to ReadyForQuery. No driver: its own time would make the cost look smaller."""
    wire.sendall(request)
    answer = b""
    while not answer.endswith(b"Z\0\0\0\5I"):
        part = wire.recv(4096)
        if not part:
            raise SystemExit(f"the server has closed the connection: {answer!r}")
        answer += part
    return answer


def burst_ns(wire: socket.socket, tracking: str, read: Callable[[int], bytes]) -> float:
    """Nanoseconds a read."""
    requests = [read(random.randint(1, ACCOUNTS)) for _ in range(READS_OF_BURST)]
    switched = ask(wire, simple(f"set phantomdb.track_statements = {tracking}"))
    start = time.perf_counter_ns()
    answers = [ask(wire, request) for request in requests]
    took = time.perf_counter_ns() - start
    if b"SET\0" not in switched or not all(b"SELECT 1\0" in answer for answer in answers):
        raise SystemExit(f"unexpected answers: {switched!r}, {answers[0]!r}")
    return took / READS_OF_BURST


def measure(wire: socket.socket, rounds: int, read: Callable[[int], bytes]) -> str:
    times: list[list[float]] = [[] for _ in SETTINGS]
    for _ in range(rounds):
        for turn in random.sample(range(len(SETTINGS)), len(SETTINGS)):
            times[turn].append(burst_ns(wire, SETTINGS[turn], read))
    on, off, again = times
    cost, noise = (statistics.median(a / b - 1 for a, b in zip(other, off, strict=True)) for other in (on, again))
    return f"{statistics.median(off) / 1000:6.1f} µs a read   cost {cost:+.2%}   noise {noise:+.2%}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomd", type=pathlib.Path, default="build/release/phantomd")
    parser.add_argument("--rounds", type=int, default=1500)
    arguments = parser.parse_args()
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})  # the server inherits it
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        (folder / "phantomd").symlink_to(arguments.phantomd.resolve())
        with server(folder, folder) as (port, _), socket.create_connection(("127.0.0.1", port)) as wire:
            wire.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            ask(wire, message(b"", struct.pack("!hh", 3, 0) + b"user\0postgres\0\0"))
            pgbench(port, "-i", "-q")
            ask(wire, message(b"P", f"read\0{QUERY}$1\0\0\0".encode()) + message(b"S", b""))
            for protocol, read in ("simple", simple_read), ("prepared", prepared_read):
                print(f"{protocol:8}", measure(wire, arguments.rounds, read), flush=True)


if __name__ == "__main__":
    main()
