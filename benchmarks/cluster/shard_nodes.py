"""Three nodes on loopback with a table in three shards, and what is measured of them."""

from __future__ import annotations

import contextlib
import dataclasses
import pathlib
from collections.abc import Sequence

from replication import sql, start_nodes, wait_for

NODES = (1, 2, 3)
SETTLED = "select bool_and(state = 'settled') from phantom.shards"


@dataclasses.dataclass
class Figure:
    """A line of the table of tools/bench."""

    what: str
    ours: str
    theirs: str
    ratio: float


def start(stack: contextlib.ExitStack, program: pathlib.Path, folder: pathlib.Path, *settings: str) -> list[str]:
    """Returns the nodes' URLs."""
    folder.mkdir()
    options = [word for setting in ("phantomdb.on_follower=serve", *settings) for word in ("--set", setting)]
    addresses = start_nodes(stack, program, folder, *options)
    urls = [f"postgresql://postgres@{address}/postgres?sslmode=disable&gssencmode=disable" for address in addresses]
    wait_for(urls[0], "select true")
    return urls


def leader(urls: Sequence[str]) -> str:
    return urls[int(sql(urls[0], "select node from phantom.cluster where role = 'leader'")) - 1]


def cut(url: str, table: str, firsts: Sequence[int], copies: int) -> None:
    """Lets a shard begin at each of three keys. Single copies go to one node each."""
    sql(url, f"select phantom.set_goal('copies', '{copies}')")
    wait_for(url, SETTLED)
    sql(url, "select " + ", ".join(f"phantom.split('{table}', {key})" for key in firsts[1:]))
    for node, key in zip(NODES, firsts if copies == 1 else [], strict=False):
        for stop in node % 3 + 1, node:  # a shard that was never moved is not pinned
            move(url, table, key, stop)


def move(url: str, table: str, key: int, node: int) -> None:
    """Of a shard with one copy."""
    shard = f"from phantom.shards where shard = phantom.shard_of('{table}', {key})"
    wait_for(url, SETTLED)
    sql(url, f"select phantom.move_shard(shard, nodes[1], {node}) {shard} and nodes[1] <> {node}")
    wait_for(url, f"select nodes = '{{{node}}}' {shard}")
