"""One server or a cluster of three on loopback, each behind a proxy, and what can befall them."""

import signal
import socket
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypeVar

import servers
import wire
from proxy import Fault, Proxy, Traffic

T = TypeVar("T")
Json = dict[str, Any]

# With these, the samples run on PostgreSQL.
OUTCOMES_FOR_POSTGRES = """
create schema phantom;
create function phantom.transaction_id() returns text return pg_current_xact_id()::text;
create function phantom.transaction_status(id text) returns text return pg_xact_status(id::xid8);
"""


def eventually(what: str, probe: Callable[[], T | None]) -> T:
    """Waits until `probe` gives something true. Servers may refuse meanwhile."""
    end, failure = time.monotonic() + 30, None
    while time.monotonic() < end:
        try:
            if result := probe():
                return result
        except (OSError, wire.ServerError) as error:
            failure = error
        time.sleep(0.03)
    raise AssertionError(f"waited in vain until {what} ({failure})")


class Stage:
    """`name` is "server", "cluster" or "postgres". Whoever makes one ends its servers, with `servers.ending_all`."""

    def __init__(self, name: str, phantomd: Path, folder: Path) -> None:
        self.name = name
        if name == "cluster":
            self.nodes: list[Any] = servers.cluster(phantomd, folder)
        else:
            self.nodes = [servers.Postgres(folder) if name == "postgres" else servers.Phantomd(phantomd, folder)]
        self.traffic = Traffic()
        self.proxies = [Proxy(node.port, self.traffic) for node in self.nodes]
        self.mute_host = socket.create_server(("127.0.0.1", 0))  # the system accepts, and nobody answers
        self.dead_host = socket.socket()
        self.dead_host.bind(("127.0.0.1", 0))
        # One thread that stays: a server dies with the thread that has started it.
        self.stagehand = ThreadPoolExecutor(1)
        self.events: list[Future[None]] = []
        if name == "postgres":
            self.query(OUTCOMES_FOR_POSTGRES)

    def url(self, first_host: str | None = None, database: str = "postgres") -> str:
        """All hosts. With `first_host` ("dead", "mute" or "follower") they are tried in order, the leader last."""
        ports, parameters = [proxy.port for proxy in self.proxies], "connect_timeout=2"
        if first_host:
            ports.append(ports.pop(self.nodes.index(self.leader())))
            parameters += "&load_balance_hosts=disable"
        if first_host in ("dead", "mute"):
            ports.insert(0, (self.dead_host if first_host == "dead" else self.mute_host).getsockname()[1])
        return f"postgresql://postgres@{','.join(f'127.0.0.1:{port}' for port in ports)}/{database}?{parameters}"

    def leader(self, other_than: object = None) -> Any:
        def find() -> Any:
            alive = [node for node in self.nodes if node is not other_than and node.process.poll() is None]
            return next(
                (node for node in alive if wire.query(node.port, "show transaction_read_only") == [["off"]]), None
            )

        return eventually("a node leads", find) if len(self.nodes) > 1 else self.nodes[0]

    def query(self, sql: str) -> wire.Rows:
        """Past the proxies. A busy machine may cause an election at any time, so on a cluster `sql` may run twice."""
        if len(self.nodes) == 1:
            return wire.query(self.nodes[0].port, sql)
        return eventually("the leader answers", lambda: [wire.query(self.leader().port, sql)])[0]

    def reset(self, *statements: str) -> None:
        """Healthy servers with nothing but what `statements` make."""
        self.traffic.faults.clear()
        self.heal()
        self.query("; ".join(["drop schema public cascade", "create schema public", *statements]))
        self.traffic.statements.clear()

    def arm(self, step: Json) -> None:
        """Plans a fault for the COMMITs `at_commits`, counted from now."""
        fault = Fault(
            step.get("wire", "pass"), lambda: self.cause(step.get("first")), lambda: self.cause(step.get("then"))
        )
        for number in step["at_commits"]:
            self.traffic.faults[self.traffic.commits + number] = fault

    def cause(self, event: str | None) -> None:
        """Runs the method of this name, and waits for it. `heal` reports its failure."""
        if event:
            self.schedule(getattr(self, event.replace(" ", "_"))).exception()

    def schedule(self, action: Callable[[], None]) -> Future[None]:
        future = self.stagehand.submit(action)
        self.events.append(future)
        return future

    def heal(self) -> None:
        while self.events:
            self.events.pop(0).result()
        self.unmute()
        self.traffic.forgetful = False
        for node in self.nodes:
            if node.process.poll() is not None:
                node.launch()
                node.wait_until_ready()
        assert not self.traffic.faults, "a planned fault has not happened"

    # Events.

    def strand_connections(self) -> None:
        for proxy in self.proxies:
            proxy.strand_all()

    def mute(self) -> None:
        self.traffic.muted = True
        self.strand_connections()

    def unmute(self) -> None:
        self.traffic.muted = False
        for proxy in self.proxies:
            proxy.cut_stranded()

    def forget_outcomes(self) -> None:
        self.traffic.forgetful = True

    def end_sessions(self) -> None:
        self.query(
            "select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid() and usesysid > 0"
        )

    def restart(self) -> None:
        self.leader().restart()

    def kill_leader(self) -> None:
        process = self.leader().process
        process.kill()
        process.wait()

    def pause_leader(self) -> None:
        leader = self.leader()
        self.pause([leader], until=lambda: self.leader(other_than=leader))

    def pause_followers(self) -> None:
        leader = self.leader()

        def has_stepped_down() -> bool:
            return wire.query(leader.port, "show transaction_read_only") == [["on"]]

        followers = [node for node in self.nodes if node is not leader]
        self.pause(followers, until=lambda: eventually("the leader steps down", has_stepped_down))

    def pause(self, nodes: list[Any], until: Callable[[], object]) -> None:
        def resume() -> None:
            try:
                until()
            finally:
                for node in nodes:
                    node.process.send_signal(signal.SIGCONT)

        for node in nodes:
            node.pause()
        self.schedule(resume)

    def hand_over(self) -> None:
        leader = self.leader()
        successor = (self.nodes.index(leader) + 1) % len(self.nodes) + 1

        def has_moved() -> bool:
            if self.leader() is leader:
                wire.query(leader.port, f"select phantom.transfer_leadership({successor})")
            return self.leader() is not leader

        eventually("another node leads", has_moved)
