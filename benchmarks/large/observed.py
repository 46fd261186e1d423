"""Runs statements on a server with a memory limit, while a second session measures how long it has to wait."""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import itertools
import os
import pathlib
import tempfile
import threading
import time
from collections.abc import Iterator, Sequence

import psycopg
from analytics.servers import Server

LIMIT_MB = 256
LIMITED = ("--set", f"phantomdb.query_memory={LIMIT_MB}")
HEADER = "| Step | Seconds | Processor seconds | Peak resident MB | Longest wait, s | Slowest bare sync, s |\n|---|--:|--:|--:|--:|--:|"


def peak_mb(pid: int) -> int:
    lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith("VmHWM")) // 1024


def sync_times_s(folder: pathlib.Path) -> Iterator[float]:
    """Syncs one byte of a file again and again, which shows the stalls of the machine itself."""
    with tempfile.TemporaryFile(dir=folder) as probe:
        while True:
            start = time.monotonic()
            os.pwrite(probe.fileno(), b"x", 0)
            os.fdatasync(probe.fileno())
            yield time.monotonic() - start
            time.sleep(0.02)


def await_idle_disk(folder: pathlib.Path) -> None:
    """Returns after five seconds without a slow sync, or after a minute. The system may still be busy with the last step."""
    start = idle_since = time.monotonic()
    for seconds in sync_times_s(folder):
        if seconds > 0.05:
            idle_since = time.monotonic()
        if time.monotonic() > min(idle_since + 5, start + 60):
            return


def slowest_sync_s(folder: pathlib.Path, done: threading.Event) -> float:
    return max(itertools.takewhile(lambda _: not done.is_set(), sync_times_s(folder)), default=0)


def longest_wait_s(address: str, done: threading.Event) -> float:
    longest = 0.0
    with psycopg.connect(address, autocommit=True) as connection:
        while not done.wait(0.02):
            for statement in ("update bystander set n = n + 1", "select n from bystander"):
                start = time.monotonic()
                connection.execute(statement)
                longest = max(longest, time.monotonic() - start)
    return longest


@dataclasses.dataclass
class Observer:
    """`pids` are the processes whose memory counts, and `folder` is on their disk."""

    server: Server
    pids: Sequence[int]
    folder: pathlib.Path

    def __post_init__(self) -> None:
        self.server.ask("create table if not exists bystander as select 0 as n")

    @contextlib.contextmanager
    def step(self, name: str) -> Iterator[None]:
        """Prints a row of the table that HEADER begins."""
        await_idle_disk(self.folder)
        for pid in self.pids:
            pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")  # This resets the peak.
        done = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            waits = pool.submit(longest_wait_s, self.server.connection.info.dsn, done)
            syncs = pool.submit(slowest_sync_s, self.folder, done)
            start, processor_start = time.monotonic(), self.server.processor_s()
            try:
                yield
            finally:
                done.set()
        times = f"{time.monotonic() - start:.1f} | {self.server.processor_s() - processor_start:.1f}"
        print(f"| {name} | {times} | {max(map(peak_mb, self.pids))} | {waits.result():.2f} | {syncs.result():.2f} |", flush=True)
