"""PhantomDB servers and clusters."""

from __future__ import annotations

import os
import pathlib
import signal
import subprocess
import time
from collections.abc import Sequence

from .ports import free_port
from .process import Server

# With these options, a node that stalls for a second on a busy machine causes neither an election nor a read that times out.
STEADY = "--set", "phantomdb.election_timeout=2000", "--set", "phantomdb.cluster_timeout=60000"
# Followers refuse writes, as they do by default in clusters that earlier releases have founded.
REDIRECT = "--set", "phantomdb.on_follower=redirect"
NODES = (1, 2, 3)


class Phantomd(Server):
    """Keeps its database in `folder`/data. `wrapper` is a command that runs the program, such as valgrind.

    Without `options` it is ready on return. With them it may need other nodes first, so the caller waits.
    """

    stop_signal = signal.SIGTERM

    def __init__(
        self, program: str | pathlib.Path, folder: pathlib.Path, *options: str, fsync: bool = False, wrapper: Sequence[str] = ()
    ) -> None:
        port = free_port()
        self.port_file = folder / "port"
        command = [*wrapper, str(program), "--data", str(folder / "data"), "--listen", f"127.0.0.1:{port}"]
        command += ["--port-file", str(self.port_file), *([] if fsync else ["--set", "fsync=off"]), *options]
        super().__init__(folder, port, command)
        if not options:
            self.wait_until_ready()

    def launch(self) -> None:
        self.port_file.unlink(missing_ok=True)
        super().launch()

    def is_ready(self) -> bool:
        return self.port_file.exists()


def peers() -> str:
    """The value of --peers for three nodes."""
    return ",".join(f"{number}=127.0.0.1:{free_port()}" for number in NODES)


def cluster(program: str | pathlib.Path, folder: pathlib.Path, *options: str, fsync: bool = False) -> list[Phantomd]:
    """Three nodes in `folder`/node1 to node3, ready for clients. PHANTOMDB_TEST_GROUPS gives them so many Raft groups."""
    shared = "--peers", peers(), *options
    nodes = [Phantomd(program, folder / f"node{number}", "--node-id", str(number), *shared, fsync=fsync) for number in NODES]
    for node in nodes:
        node.wait_until_ready()
    if groups := os.environ.get("PHANTOMDB_TEST_GROUPS"):
        use_groups(nodes[0], int(groups))
    return nodes


def use_groups(node: Phantomd, count: int) -> None:
    """Returns once `count` Raft groups are ready, over which every new table is then hashed. It needs psql."""
    command = ["psql", "-XAtq", f"postgresql://postgres@127.0.0.1:{node.port}/postgres", "-c", "set phantomdb.on_follower = serve"]
    deadline = time.monotonic() + 100
    for query, wanted in (
        (f"select count(*) from phantom.set_goal('groups', '{count}')", 1),
        ("select count(*) from phantom.groups where raft_group > 0 and state = 'ready'", count),
    ):
        while (answer := subprocess.run([*command, "-c", query], capture_output=True, text=True, check=False)).stdout != f"{wanted}\n":
            if time.monotonic() > deadline:
                raise TimeoutError(f"the Raft groups do not become ready: {answer.stdout} {answer.stderr}")
            time.sleep(0.05)
