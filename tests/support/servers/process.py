"""The process of a server, whatever its program."""

from __future__ import annotations

import abc
import contextlib
import math
import os
import pathlib
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

STOP_TIMEOUT_S = 30

running: list[subprocess.Popen[Any]] = []


@contextlib.contextmanager
def ending_all() -> Iterator[None]:
    try:
        yield
    finally:
        for process in running:
            process.kill()
            process.wait()


class Server(abc.ABC):
    """Runs `command` and keeps what it writes in `folder`/log."""

    stop_signal: signal.Signals

    def __init__(self, folder: pathlib.Path, port: int, command: list[str], cwd: str | None = None) -> None:
        self.folder, self.port, self.command, self.cwd = folder, port, command, cwd
        folder.mkdir(exist_ok=True)
        self.launch()

    def launch(self) -> None:
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *self.command], stdout=log, stderr=log, cwd=self.cwd)
        running.append(self.process)

    @abc.abstractmethod
    def is_ready(self) -> bool: ...

    def wait_until_ready(self, timeout_s: float = math.inf) -> None:
        self.wait(self.is_ready, timeout_s)

    def wait(self, is_ready: Callable[[], bool], timeout_s: float = math.inf) -> None:
        deadline = time.monotonic() + timeout_s
        while not is_ready():
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{self.command[0]} does not start: {self.log()}")
            time.sleep(0.01)

    def restart(self) -> None:
        self.process.send_signal(self.stop_signal)
        self.process.wait()
        running.remove(self.process)
        self.launch()
        self.wait_until_ready()

    def pause(self) -> None:
        """Returns when all threads have stopped. On a busy machine they keep answering for a while after SIGSTOP is sent."""
        self.process.send_signal(signal.SIGSTOP)
        if self.process.returncode is None:
            os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def stop(self) -> None:
        """Shuts the server down, and kills it if that takes too long."""
        self.process.send_signal(self.stop_signal)
        try:
            self.process.wait(STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self.kill()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def log(self) -> str:
        return (self.folder / "log").read_text()


def restart_on_request(server: Server) -> int:
    """The port where a client has `server` restarted by connecting."""
    listener = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:  # never ends: what a thread has started dies with it (--pdeathsig)
        while True:
            client, _ = listener.accept()
            with client:
                server.restart()

    threading.Thread(target=serve, daemon=True).start()
    return int(listener.getsockname()[1])
