"""What a supervisor sees of phantomd: notifications, --ping, signals to process 1; and the first password."""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator, Sequence

from commands import PROJECT, Folders, Word, attempt, child_of, refused, run, step, wait_until

sys.path.insert(0, str(PROJECT / "tests" / "support"))

from servers import free_port, peers  # noqa: E402


@contextlib.contextmanager
def started(command: Sequence[Word], log: pathlib.Path, **env: str) -> Iterator[subprocess.Popen[bytes]]:
    with log.open("a") as file:
        process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], env=os.environ | env, stdout=file, stderr=file)
    try:
        yield process
    except BaseException:
        print(log.read_text())
        raise
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def supervisor(name: str) -> Iterator[socket.socket]:
    """Listens where NOTIFY_SOCKET=`name` points."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
        listener.bind("\0" + name[1:] if name.startswith("@") else name)
        listener.settimeout(180)
        yield listener


def receive_until(listener: socket.socket, words: str) -> str:
    said = ""
    while words not in said:
        said += listener.recv(4096).decode() + "\n"
    return said


class Server:
    """The command lines for one directory and its ports."""

    def __init__(self, folders: Folders, name: str) -> None:
        self.port, self.http, self.log = free_port(), f"127.0.0.1:{free_port()}", folders.work / f"{name}.log"
        program = folders.build / "phantomd"
        self.serve: list[Word] = [program, "--data", folders.work / name, "--listen", f"127.0.0.1:{self.port}", "--http", self.http]
        self.ping: list[Word] = [program, "--ping", self.http]
        self.ask: list[Word] = [folders.build / "phantomsql", f"postgresql://postgres@127.0.0.1:{self.port}/postgres", "-At", "-c"]


def notifications(folders: Folders) -> None:
    server = Server(folders, "alone")
    for name in (str(folders.work / "notify"), f"@{folders.work}"):
        step(f"ready and stopping are told to {'an abstract socket' if name.startswith('@') else 'a socket file'}")
        with supervisor(name) as listener, started([*server.serve, "--drain", "3600"], server.log, NOTIFY_SOCKET=name) as process:
            receive_until(listener, "READY=1\n")
            assert run(*server.ask, "select 6 * 7") == "42\n"  # at the first try
            run(*server.ping)
            process.terminate()
            receive_until(listener, "STOPPING=1\n")
            refused("stopping", *server.ping)
            process.terminate()
            assert process.wait() == 0
    refused("no answer from", *server.ping)

    step("a socket that is not there costs a warning")
    with started(server.serve, server.log, NOTIFY_SOCKET=str(folders.work / "nobody")):
        wait_until("it warns", lambda: "could not notify" in server.log.read_text())
        run(*server.ping)


def waiting_node(folders: Folders) -> None:
    step("a node that waits for its cluster says so, and is not ready")
    server, name = Server(folders, "node"), str(folders.work / "notify-node")
    command = [*server.serve, "--node-id", "1", "--peers", peers()]
    first_process = ["unshare", "--map-root-user", "--pid", "--fork", "--kill-child"]
    if attempt(*first_process, "true").returncode:
        print("skipped: signals to process 1: there are no user namespaces")
        first_process = []
    with supervisor(name) as listener, started([*first_process, *command], server.log, NOTIFY_SOCKET=name) as process:
        assert "READY" not in receive_until(listener, "STATUS=waiting")
        refused("waiting", *server.ping)
        if first_process:
            step("as process 1 it ends at SIGTERM all the same")
            node = child_of(process.pid)
            assert node
            os.kill(node, signal.SIGTERM)
            assert process.wait(180) == 128 + signal.SIGTERM


def first_password(folders: Folders) -> None:
    step("the first password counts once, and is in no log")
    server, file, password = Server(folders, "guarded"), folders.work / "password", "it's a $ecret"
    from_file = [*server.serve, "--first-password-file", file, "--set", "log_statement=all"]
    refused("could not read", *from_file)
    file.write_text("\n")
    refused("is empty", *from_file)
    refused("is empty", *server.serve, env={"PHANTOMDB_FIRST_PASSWORD": ""})
    file.write_text(password + "\r\n")
    for command in (from_file, server.serve):
        with started(command, server.log, PHANTOMDB_FIRST_PASSWORD="another"):
            wait_until("it is ready", lambda: attempt(*server.ping).returncode == 0)
            refused("password", *server.ask, "select 1")
            refused("password authentication failed", *server.ask, "select 1", env={"PGPASSWORD": "another"})
            audit = run(*server.ask, "table phantom.audit_log", env={"PGPASSWORD": password})
    log = server.log.read_text()
    assert log.count("first password set") == 1, log
    assert not any(secret in log + audit for secret in ("$ecret", "SCRAM-SHA-256$")), log + audit


def service(folders: Folders) -> None:
    notifications(folders)
    waiting_node(folders)
    first_password(folders)
