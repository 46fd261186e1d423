"""A proxy before each server. It notes what clients send, and breaks the wire around chosen COMMITs."""

import io
import re
import socket
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Literal

import wire

ASKS_FOR_ENCRYPTION = (b"\x04\xd2\x16\x2f", b"\x04\xd2\x16\x30")
COMMIT = re.compile(r"(^|; )commit;?$", re.IGNORECASE)
TRANSACTION_ID = re.compile(rb"(?<=['\x20])[0-9a-f]{32}")  # after a quote, or the length of a parameter
ANCIENT_ID = b"1".zfill(32)


@dataclass
class Fault:
    """What happens to one COMMIT.

    cut before   the server never gets it
    cut after    the server's answer is lost
    late         the client is cut off, and the server gets it once the client has been told "in progress"
    pass         nothing, but for `first` and `then`
    """

    wire: Literal["cut before", "cut after", "late", "pass"]
    first: Callable[[], None]  # before the server gets it
    then: Callable[[], None]  # after that, and before the client is cut off


@dataclass
class Traffic:
    """What the proxies of one stage share."""

    faults: dict[int, Fault] = field(default_factory=dict)  # by the number of the COMMIT
    under_way: list[Fault] = field(default_factory=list)
    commits: int = 0  # of transactions that have an id
    round_trips: int = 0
    statements: list[str] = field(default_factory=list)
    muted: bool = False  # whether new connections are stranded
    forgetful: bool = False  # whether questions are changed so that the server answers null
    told_in_progress: threading.Event = field(default_factory=threading.Event)
    lock: threading.Lock = field(default_factory=threading.Lock)

    def fault_of_next_commit(self) -> Fault | None:
        with self.lock:
            self.commits += 1
            return self.faults.pop(self.commits, None)


class Proxy:
    """Listens on `port` for as long as the process lives."""

    def __init__(self, server_port: int, traffic: Traffic) -> None:
        self.server_port, self.traffic = server_port, traffic
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self.listener.getsockname()[1]
        self.links: set[Link] = set()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            threading.Thread(target=self.serve, args=[self.listener.accept()[0]], daemon=True).start()

    def serve(self, client: socket.socket) -> None:
        with suppress(OSError), client, socket.socket() as server:
            if server.connect_ex(("127.0.0.1", self.server_port)):
                turn_away(client)
                return
            link = Link(client, server, self.traffic)
            self.links.add(link)
            link.run()
            self.links.remove(link)

    def strand_all(self) -> None:
        for link in self.links.copy():
            link.stranded = True

    def cut_stranded(self) -> None:
        for link in self.links.copy():
            if link.stranded:
                cut(link.client, link.server)


def read_greeting(client: socket.socket, stream: io.BufferedReader) -> bytes:
    while (greeting := wire.read_sized(stream))[4:8] in ASKS_FOR_ENCRYPTION:
        client.sendall(b"N")
    return greeting


def turn_away(client: socket.socket) -> None:
    """Stands in for a dead server's refusal. After a host that accepts and hangs up, libpq would try no other."""
    with client.makefile("rb") as stream:
        read_greeting(client, stream)
    client.sendall(b"E" + wire.sized(b"SFATAL\0VFATAL\0C57P03\0Mthe server is down\0\0"))


def cut(*ends: socket.socket) -> None:
    for end in ends:
        with suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)


class Link:
    """One connection, with a thread for each direction."""

    def __init__(self, client: socket.socket, server: socket.socket, traffic: Traffic) -> None:
        self.client, self.server, self.traffic = client, server, traffic
        self.prepared: dict[bytes, bytes] = {}
        self.has_id = False
        self.loses_answer = False
        self.stranded = traffic.muted  # nothing passes, and neither side learns that the other has gone
        self.answered = threading.Event()
        for end in (client, server):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def run(self) -> None:
        answers = threading.Thread(target=self.pass_answers, daemon=True)
        answers.start()
        with suppress(OSError), self.client.makefile("rb") as stream:
            self.pass_requests(stream)
        cut(self.client)
        if not self.stranded:
            cut(self.server)
        answers.join()

    def pass_answers(self) -> None:
        with suppress(OSError):
            while (chunk := self.server.recv(1 << 16)) and not self.loses_answer:
                if b"in progress" in chunk:
                    self.traffic.told_in_progress.set()
                if not self.stranded:
                    self.client.sendall(chunk)
        self.answered.set()
        if not self.loses_answer and not self.stranded:
            cut(self.client)

    def pass_requests(self, stream: io.BufferedReader) -> None:
        self.send(read_greeting(self.client, stream))
        for message in wire.messages(stream):
            fault = self.note(message)
            if fault:
                self.traffic.under_way.append(fault)
                try:
                    self.inflict(fault, message)
                finally:
                    self.traffic.under_way.remove(fault)
            else:
                self.send(TRANSACTION_ID.sub(ANCIENT_ID, message) if self.traffic.forgetful else message)

    def send(self, message: bytes) -> None:
        if not self.stranded:
            self.server.sendall(message)

    def statement_of(self, message: bytes) -> str:
        """The SQL that a message runs, if any."""
        texts = message[5:].split(b"\0", 2)
        if message.startswith(b"P"):
            self.prepared[texts[0]] = texts[1]
        if message.startswith(b"B"):
            return self.prepared.get(texts[1], b"").decode()
        return texts[0].decode() if message.startswith(b"Q") else ""

    def note(self, message: bytes) -> Fault | None:
        statement = self.statement_of(message)
        if message[:1] in b"QS" and statement != "-- ping":  # pgx's own, after a second of rest
            self.traffic.round_trips += 1
        if statement:
            self.traffic.statements.append(statement)
        if statement.lower().startswith(("begin", "start transaction")):
            self.has_id = False
        self.has_id |= "phantom.transaction_id" in statement
        return self.traffic.fault_of_next_commit() if self.has_id and COMMIT.search(statement) else None

    def inflict(self, fault: Fault, commit: bytes) -> None:
        fault.first()
        self.loses_answer = fault.wire != "pass"
        if fault.wire == "late":
            self.traffic.told_in_progress.clear()
            cut(self.client)
            self.traffic.told_in_progress.wait(50)
        if fault.wire != "cut before":
            self.send(commit)
            if self.loses_answer:
                self.answered.wait()
        fault.then()
        if self.loses_answer:
            raise ConnectionAbortedError
