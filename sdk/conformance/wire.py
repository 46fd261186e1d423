"""As much of PostgreSQL's protocol as the stage needs, so that judging one SDK needs no driver of another."""

import io
import socket
import struct
from collections.abc import Iterator

Rows = list[list[str | None]]


class ServerError(Exception):
    pass


def read_sized(stream: io.BufferedReader) -> bytes:
    """A length and what it counts, both."""
    length = stream.read(4)
    if len(length) < 4:
        raise ConnectionError("the connection has ended")
    return length + stream.read(int.from_bytes(length, "big") - 4)


def messages(stream: io.BufferedReader) -> Iterator[bytes]:
    """Whole messages: a letter, four bytes of length, the body. Ends with a ConnectionError."""
    while True:
        yield stream.read(1) + read_sized(stream)


def sized(body: bytes) -> bytes:
    return struct.pack("!i", len(body) + 4) + body


def query(port: int, sql: str) -> Rows:
    """Runs `sql` on a connection of its own, and returns the rows as text."""
    with socket.create_connection(("127.0.0.1", port), timeout=60) as server, server.makefile("rb") as stream:
        server.sendall(sized(b"\0\3\0\0user\0postgres\0\0"))
        read_answer(stream)
        server.sendall(b"Q" + sized(sql.encode() + b"\0"))
        return read_answer(stream)


def read_answer(stream: io.BufferedReader) -> Rows:
    rows = []
    for message in messages(stream):
        if message.startswith(b"E"):
            raise ServerError(message[5:].replace(b"\0", b" ").decode())
        if message.startswith(b"D"):
            rows.append(list(read_fields(io.BytesIO(message[7:]))))
        if message.startswith(b"Z"):
            break
    return rows


def read_fields(row: io.BytesIO) -> Iterator[str | None]:
    while head := row.read(4):
        length = int.from_bytes(head, "big", signed=True)
        yield None if length < 0 else row.read(length).decode()
