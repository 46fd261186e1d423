"""Commands, HTTP services and checks that the tests of all applications use."""

from __future__ import annotations

import http.client
import json
import pathlib
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Mapping
from typing import Any

from servers import Server

HOST = "127.0.0.1"
DATABASE = "application"
ROLE = "application"
PASSWORD = "only-for-this-test"
TIMEOUT_S = 600


class Failure(Exception):
    """An application could not be installed, or has not done what the test expects."""


def expect(subject: str, actual: object, expected: object) -> None:
    if actual != expected:
        raise Failure(f"{subject}: expected {expected!r}, but got {actual!r}")


def wait_until(subject: str, is_done: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not is_done():
        if time.monotonic() > deadline:
            raise Failure(f"timed out waiting for {subject}")
        time.sleep(0.5)


def command(*arguments: str | pathlib.Path, cwd: pathlib.Path | None = None, stdin: str = "") -> str:
    """Runs a program and returns its output. Raises Failure if the program is missing or fails."""
    if not shutil.which(arguments[0]):
        raise Failure(f"{arguments[0]} is not installed")
    result = subprocess.run(arguments, cwd=cwd, input=stdin, capture_output=True, text=True)
    if result.returncode:
        raise Failure(f"{' '.join(map(str, arguments))} failed:\n{result.stdout[-2000:]}{result.stderr[-2000:]}")
    return result.stdout


def sql(server: Server, statement: str, database: str = DATABASE) -> list[str]:
    """Runs a statement as the superuser, and returns a line for each row."""
    address = f"host={HOST} port={server.port} user=postgres dbname={database}"
    return command("psql", "-XqAt", "-c", statement, address).splitlines()


class Service(Server):
    """The HTTP server of an application. It is ready on return, and keeps its output in `folder`/log."""

    stop_signal = signal.SIGTERM

    def __init__(self, folder: pathlib.Path, port: int, *arguments: str | pathlib.Path) -> None:
        super().__init__(folder, port, [str(argument) for argument in arguments], cwd=str(folder))
        try:
            self.wait_until_ready(TIMEOUT_S)
        except RuntimeError as problem:
            raise Failure(f"the application does not start:\n{self.log()[-2000:]}") from problem

    def is_ready(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((HOST, self.port)) == 0

    def request(self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None) -> Any:
        """Sends `body` as JSON unless it is a string, and returns the decoded response. Raises Failure unless it is 2xx."""
        content = body if body is None or isinstance(body, str) else json.dumps(body)
        connection = http.client.HTTPConnection(HOST, self.port, timeout=TIMEOUT_S)
        try:
            connection.request(method, path, content, {"Content-Type": "application/json", **(headers or {})})
            response = connection.getresponse()
            text = response.read().decode()
        finally:
            connection.close()
        if response.status >= 300:
            raise Failure(f"{method} {path} returned {response.status}: {text[:2000]}")
        return json.loads(text) if text else None
