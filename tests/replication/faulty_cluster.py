"""Clusters with Raft groups whose links and clocks a test controls, through tests/support/faulty_host."""

from __future__ import annotations

import itertools
import struct
import time

import stage
from stage import PHANTOMD, psql, scaled, servers

TABLE = "create table if not exists t (id int primary key, n int); insert into t select generate_series(1, 400), 0 on conflict do nothing"
KEYS = "from generate_series(1, 400) id join phantom.shards on shard = phantom.shard_of('t', id) join phantom.groups g using (raft_group)"


class FaultyCluster(stage.Stage):
    def found(self, size: int, *options: str) -> None:
        """Starts `size` nodes with as many groups, and fills the table t. `{}` in an option is the node's number."""
        self.peer_ports = {number: servers.free_port() for number in range(1, size + 1)}
        self.http_ports = {number: servers.free_port() for number in self.peer_ports}
        peers = ",".join(f"{number}=127.0.0.1:{port}" for number, port in self.peer_ports.items())
        self.nodes: dict[int, servers.Phantomd] = {}
        for number in self.peer_ports:
            faults = self.folder / f"faults{number}"
            faults.write_bytes(bytes(128))
            wrapper = ["env", f"LD_PRELOAD={PHANTOMD.parent / 'tests/libfaulty_host.so'}", f"PHANTOMDB_HOST_FAULTS={faults}"]
            own = ["--node-id", str(number), "--peers", peers, "--http", f"127.0.0.1:{self.http_ports[number]}"]
            own += [option.format(number) for option in options]
            self.nodes[number] = servers.Phantomd(PHANTOMD, self.folder / f"node{number}", *own, wrapper=wrapper)
        for node in self.nodes.values():
            node.wait_until_ready()
        servers.use_groups(self.nodes[1], size)
        self.retry(1, TABLE)

    def retry(self, number: int, text: str) -> list[str]:
        """Runs `text` until it succeeds, so it must be idempotent."""
        deadline = time.monotonic() + scaled(100)
        while (result := psql(self.nodes[number], text)).returncode != 0:
            self.assertLess(time.monotonic(), deadline, result.stderr)
            time.sleep(0.1)
        return result.stdout.splitlines()

    def root_leader(self) -> int:
        leader = self.leader_of(self.nodes.values())
        return next(number for number, node in self.nodes.items() if node is leader)

    def keys_by_leader(self) -> dict[int, int]:
        """Returns a key of t for each node, once every node leads a group."""
        spread = "select count(distinct leader) from phantom.groups where leader = preferred_leader"
        self.eventually(self.nodes[1], spread, [str(len(self.nodes))])
        rows = self.retry(1, f"select preferred_leader, min(id) {KEYS} group by 1")
        return {int(leader): int(key) for leader, key in (row.split("|") for row in rows)}

    def write_faults(self, number: int, first: int, *values: int) -> None:
        with (self.folder / f"faults{number}").open("r+b") as file:
            file.seek(8 * first)
            file.write(struct.pack(f"{len(values)}q", *values))

    def set_clock(self, number: int, offset_s: int) -> None:
        self.write_faults(number, 0, offset_s)

    def cut(self, *sides: list[int]) -> None:
        """Cuts all links between different sides, and repairs all other links."""
        links = [link for one, other in itertools.permutations(sides, 2) for link in itertools.product(one, other)]
        for number in self.peer_ports:
            ports = [self.peer_ports[target] for source, target in links if source == number]
            self.write_faults(number, 1, *ports, *[0] * (15 - len(ports)))
