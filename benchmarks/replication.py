#!/usr/bin/env python3
"""Measures what a feed costs a cluster's writers, and how fast a subscriber applies what they wrote.

    benchmarks/replication.py PHANTOMD [--rounds 5] [--seconds 3]

Three nodes and one subscriber run on this machine, all with fsync. In each round pgbench's 8 clients update single rows by key, in a
plain table and in a published one; then the subscriber, which was disabled meanwhile, catches up. Figures are medians of the rounds.
"""

from __future__ import annotations

import argparse
import contextlib
import pathlib
import re
import statistics
import subprocess
import tempfile
import time

import harness

ROWS = 100_000
TABLES = "create table plain (id int primary key, n int, filler text); create table published (id int primary key, n int, filler text)"


def sql(url: str, text: str) -> str:
    return subprocess.run(["psql", "-XAtq", url, "-c", text], check=True, capture_output=True, text=True).stdout.strip()


def wait_for(url: str, question: str) -> None:
    deadline = time.monotonic() + 300
    while subprocess.run(["psql", "-XAtq", url, "-c", question], check=False, capture_output=True, text=True).stdout != "t\n":
        if time.monotonic() > deadline:
            raise SystemExit(f"no answer to: {question}")
        time.sleep(0.02)


def start_server(stack: contextlib.ExitStack, program: str | pathlib.Path, folder: pathlib.Path) -> str:
    """Returns its host and port. It may not be ready yet."""
    server = harness.Phantomd(program, folder, "--http", "", fsync=True)
    stack.callback(server.kill)
    return f"127.0.0.1:{server.port}"


def start_nodes(stack: contextlib.ExitStack, program: str | pathlib.Path, folder: pathlib.Path, *options: str) -> list[str]:
    """Returns the host and port of each of three nodes."""
    nodes = harness.cluster(program, folder, "--http", "", *options, fsync=True)
    for node in nodes:
        stack.callback(node.kill)
    return [f"127.0.0.1:{node.port}" for node in nodes]


def updates_a_second(url: str, table: str, seconds: int) -> float:
    script = f"\\set id random(1, {ROWS})\nupdate {table} set n = n + 1 where id = :id;\n"
    command = ["pgbench", "-n", "-M", "prepared", "-c", "8", "-T", str(seconds), "-f", "-", url]
    report = subprocess.run(command, input=script, check=True, stdout=subprocess.PIPE, text=True).stdout
    return float(re.findall(r"tps = ([0-9.]+)", report)[0])


def catch_up(cluster: str, subscriber: str) -> float:
    """Seconds from the subscriber's first commit to its last."""
    mark = sql(cluster, "update published set n = n + 1 where id = 0 returning n")
    before = sql(subscriber, "select coalesce(last_commit, '-infinity') from phantom.subscriptions")
    sql(subscriber, "alter subscription s enable")
    wait_for(subscriber, f"select last_commit > '{before}' from phantom.subscriptions")
    started = time.monotonic()
    wait_for(subscriber, f"select n = {mark} from published where id = 0")
    took = time.monotonic() - started
    sql(subscriber, "alter subscription s disable")
    return took


def measure(cluster: str, subscriber: str, rounds: int, seconds: int) -> None:
    for url in cluster, subscriber:
        wait_for(url, "select true")
        sql(url, TABLES)
    for table in "plain", "published":
        sql(cluster, f"insert into {table} select i, 0, repeat('x', 80) from generate_series(0, {ROWS}) i")
    sql(cluster, "create publication p for table published")
    started = time.monotonic()
    sql(subscriber, f"create subscription s connection '{cluster}' publication p")
    wait_for(subscriber, "select state = 'streaming' from phantom.subscriptions")
    print(f"first copy: {ROWS / (time.monotonic() - started):,.0f} rows/s")
    sql(subscriber, "alter subscription s disable")

    total = "select sum(n) from published"
    figures = []
    for number in range(rounds):
        rates = {table: updates_a_second(cluster, table, seconds) for table in ("plain", "published")[:: 1 if number % 2 else -1]}
        behind = int(sql(cluster, total)) - int(sql(subscriber, total))
        applied = behind / catch_up(cluster, subscriber)
        if sql(cluster, total) != sql(subscriber, total):
            raise SystemExit("the subscriber differs from the cluster")
        figures.append((rates["published"] / rates["plain"], applied / rates["published"]))
        print(f"round {number + 1}: plain {rates['plain']:,.0f}/s, published {rates['published']:,.0f}/s, applied {applied:,.0f}/s", flush=True)
    cost, speed = (statistics.median(column) for column in zip(*figures, strict=True))
    print(f"published to plain: {cost:.2f}; applied to published: {speed:.1f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("phantomd")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=3)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        nodes = start_nodes(stack, options.phantomd, folder)
        subscriber = start_server(stack, options.phantomd, folder / "subscriber")
        cluster = f"postgresql://postgres@{','.join(nodes)}/postgres?target_session_attrs=read-write"
        measure(cluster, f"postgresql://postgres@{subscriber}/postgres", options.rounds, options.seconds)


if __name__ == "__main__":
    main()
