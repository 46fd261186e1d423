"""Loopback ports that no other process takes."""

from __future__ import annotations

import contextlib
import random
import socket

reservations: list[socket.socket] = []


def reserve(port: int) -> None:
    """Raises OSError if `port` is taken.

    A node binds its port only seconds later, so the port stays bound until this process ends. That hides it from later calls and
    from other tests. A server can still listen there, because it sets SO_REUSEADDR.
    """
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", port))
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # only now, so that the bind fails on a reserved port
        reservations.append(probe.dup())


def free_port() -> int:
    """Reserves a port below those that the system gives to clients: a server that restarts would find such a port taken."""
    while True:
        port = random.randint(10_000, 32_000)
        with contextlib.suppress(OSError):
            reserve(port)
            return port
