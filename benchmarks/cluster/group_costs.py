#!/usr/bin/env python3
"""Measures what Raft groups cost a cluster of three nodes. docs/benchmarks/scaling.md has the method.

benchmarks/cluster/group_costs.py OLD NEW      folders with phantomd; OLD is of a release without groups
"""

from __future__ import annotations

import argparse
import contextlib
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import shard_nodes
from replication import sql, wait_for
from scaling import SCRIPTS, SETUP

Work = tuple[str, str]  # It has a server's URL and a pgbench script.


def rate_of(work: Work, clients: int) -> float:
    url, script = work
    command = ["pgbench", "-n", "-M", "prepared", "-c", str(clients), "-T", "1", "-f", "-", url]
    report = subprocess.run(command, input=script, capture_output=True, text=True, check=True).stdout
    return float(re.findall(r"tps = ([\d.]+)", report)[0])


def compare(title: str, first: Work, second: Work, clients: int, rounds: int) -> None:
    rates = [(rate_of(first, clients), rate_of(second, clients)) for _ in range(rounds)]
    medians = " | ".join(f"{statistics.median(column):,.0f}" for column in zip(*rates, strict=True))
    print(f"| {title} | {clients} | {medians} | {statistics.median(a / b for a, b in rates):.2f} |", flush=True)


def start(stack: contextlib.ExitStack, build: pathlib.Path, folder: pathlib.Path) -> str:
    """Returns the leader's URL."""
    urls = shard_nodes.start(stack, build.resolve() / "phantomd", folder, "phantomdb.election_timeout=3000")
    sql(urls[0], SETUP["updates"])
    return shard_nodes.leader(urls)


def transfer(keys: list[str]) -> str:
    return "begin;\n" + "".join(f"update t set n = n + 1 where id = {key};\n" for key in keys) + "commit;\n"


def random_transfer(*groups: list[str]) -> str:
    cases = [" ".join(f"when :pick = {i} then {key}" for i, key in enumerate(keys[:100])) for keys in groups]
    return "".join(f"\\set pick random(0, 99)\n\\set k{i} case {case} end\n" for i, case in enumerate(cases)) + transfer([":k0", ":k1"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=pathlib.Path)
    parser.add_argument("new", type=pathlib.Path)
    parser.add_argument("--rounds", type=int, default=11)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(dir=arguments.new) as scratch, contextlib.ExitStack() as stack:
        old, new = (start(stack, getattr(arguments, name), pathlib.Path(scratch, name)) for name in ("old", "new"))
        for clients in 1, 8:
            compare("new against old", (new, SCRIPTS["updates"]), (old, SCRIPTS["updates"]), clients, arguments.rounds)

        sql(new, "select phantom.set_goal('groups', '3')")
        owners = "phantom.shards join phantom.groups using (raft_group)"
        wait_for(new, f"select count(distinct leader) = 3 and bool_and(shards.state = 'settled') from {owners}")
        # Other nodes lead both groups, so that the locks cost the same in both transactions.
        keys = sql(new, f"""select string_agg(id::text, ',') from {owners} join t on shard = phantom.shard_of('t', id)
            where id < 1000 and leader <> (select node from phantom.cluster where self) group by raft_group""")
        first, second = (line.split(",") for line in keys.splitlines())
        for rows, one, two in (
            ("random", random_transfer(first, first[::-1]), random_transfer(first, second)),
            ("the same", transfer(first[:2]), transfer([first[0], second[0]])),
        ):
            compare(f"one group against two, {rows} rows", (new, one), (new, two), 1, arguments.rounds)


if __name__ == "__main__":
    main()
