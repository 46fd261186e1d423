"""Cuts connections at their deadline: psycopg would wait for a silent server forever.

One thread serves the process. It shuts the socket down, which whoever waits on it sees as a lost connection.
"""

import math
import os
import socket
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress


class Watchdog:
    def __init__(self) -> None:
        self._reset()
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._reset)

    def _reset(self) -> None:
        self._changed = threading.Condition()
        self._deadlines: dict[socket.socket, float] = {}
        self._wakes_at = math.inf
        self._thread: threading.Thread | None = None

    @contextmanager
    def watch(self, descriptor: int, deadline: float) -> Iterator[None]:
        """Shuts the socket down if the block has not ended by `deadline`, a `time.monotonic()`."""
        # A duplicate, because libpq may close its descriptor, and another file then gets the number.
        with socket.socket(fileno=socket.dup(descriptor)) as duplicate:
            with self._changed:
                if self._thread is None:
                    self._thread = threading.Thread(target=self._run, name="phantomdb-deadlines", daemon=True)
                    self._thread.start()
                self._deadlines[duplicate] = deadline
                if deadline < self._wakes_at:
                    self._wakes_at = deadline
                    self._changed.notify()
            try:
                yield
            finally:
                with self._changed:
                    self._deadlines.pop(duplicate, None)

    def _run(self) -> None:
        with self._changed:
            while True:
                now = time.monotonic()
                if now >= self._wakes_at:
                    self._cut_overdue(now)
                self._changed.wait(min(self._wakes_at - now, 3600))

    def _cut_overdue(self, now: float) -> None:
        for overdue in [each for each, deadline in self._deadlines.items() if deadline <= now]:
            del self._deadlines[overdue]
            with suppress(OSError):
                overdue.shutdown(socket.SHUT_RDWR)
        self._wakes_at = min(self._deadlines.values(), default=math.inf)


watch = Watchdog().watch
