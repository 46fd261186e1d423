"""Everyday statements, most of which ask a large table for a few rows, on phantomd and PostgreSQL."""

from __future__ import annotations

import dataclasses
import datetime
import functools
import socket
import struct
from collections.abc import Sequence

import psycopg

from . import servers
from .options import Options
from .servers import Rows, Server
from .timing import Timing, Timings, conclude

SETUP = """
create table customers (id int primary key, name text not null, region int not null)
create table orders (id int primary key, cid int not null, placed timestamp not null, amount numeric(10, 2) not null, note text)
create table words (id int primary key, word text not null)
insert into customers select i, 'customer ' || i, i % 2000 from generate_series(1, {customers}) i
insert into orders select i, 1 + i * 7919 % {customers}, timestamp '2020-01-01' + i * 7907 % {orders} * interval '1 minute', \
    i * 31 % 997, md5(i::text) from generate_series(1, {orders}::bigint) i
insert into words select i, md5(i::text) from generate_series(1, {words}) i
create index on orders (cid)
create index on orders (placed, id)
create view totals as select cid, count(*) as orders, sum(amount) as amount from orders group by cid
"""


@dataclasses.dataclass(frozen=True)
class Case:
    title: str
    text: str
    parameters: Sequence[object] | None = None
    row_limit: int = 0  # of the protocol's Execute message
    preparation: str = ""  # runs before each run, and is not timed
    check: str = ""  # its rows stand for the answer of a statement that has none


def sizes(scale: float) -> dict[str, int]:
    return {table: max(10, round(rows * scale)) for table, rows in (("customers", 20_000), ("orders", 200_000), ("words", 1_000_000))}


def cases(scale: float) -> dict[str, Case]:
    def where(condition: str, parameters: Sequence[object] | None = None) -> Case:
        return Case(f"`{condition}`", f"select * from orders where {condition}", parameters)

    def parameter_list(count: int) -> Case:
        marks = ", ".join(f"${number + 1}" for number in range(count))
        return Case(f"`id in ($1, … ${count})`", f"select sum(amount) from orders where id in ({marks})", range(3, 3 * count + 1, 3))

    def sort(rows: int) -> Case:
        return Case(f"{rows:,} rows sorted by text", f"select word from words where id <= {rows} order by word offset {rows - 1}")

    words = sizes(scale)["words"]
    customer = "(select id from customers where name = 'customer 77')"
    pairs = "select a.cid - b.cid from orders a join orders b on a.cid = b.cid"  # the same rows in any order
    return {
        "list": where("id in (5, 10, 15)"),
        "any": where("id = any (array[5, 10, 15])"),
        "any_parameter": where("id = any ($1)", ["{5,10,15}"]),
        "delete_list": Case("three rows by key, rolled back", "begin; delete from orders where id in (5, 10, 15) returning id; rollback"),
        "parameters": parameter_list(20),
        "many_parameters": parameter_list(max(20, round(50_000 * min(scale, 1)))),
        "or": where("cid = 5 or cid = 6"),
        "keyset": where(
            "(placed, id) > ($1, $2) order by placed, id limit 10", [datetime.datetime(2020, 1, 1) + datetime.timedelta(60 * scale), 500]
        ),
        "equal_subquery": Case("`cid = (select id … where name = …)`", f"select * from orders where cid = {customer}"),
        "in_subquery": Case("`cid in (select id … where name = …)`", f"select * from orders where cid in {customer}"),
        "max": Case("`max(id)`", "select max(id) from orders"),
        "min": Case("`min(placed)`", "select min(placed) from orders"),
        "window": Case(
            "a window in a subquery, filter outside",
            "select * from (select id, cid, rank() over (partition by cid order by placed) from orders) s where cid = 5",
        ),
        "view": Case("groups in a view, filter outside", "select * from totals where cid = 5"),
        "cte": Case(
            "groups in a CTE, filter outside", "with t as (select cid, sum(amount) from orders group by cid) select * from t where cid = 5"
        ),
        "join_limit": Case(
            "a join, `order by placed desc limit 10`",
            "select o.id, c.name from orders o join customers c on c.id = o.cid order by o.placed desc limit 10",
        ),
        "join_range": Case(
            "101 customers by key, joined to orders",
            "select count(*), sum(o.amount) from customers c join orders o on o.cid = c.id where c.id between 100 and 200",
        ),
        "cursor": Case("10 rows of a large join", f"begin; declare pairs cursor for {pairs}; fetch 10 from pairs; rollback"),
        "portal": Case("the same by a portal's row limit", pairs, row_limit=10),
        "lateral": Case(
            "a join through `lateral (values …)`",
            "select count(*) from customers a, orders b join lateral (values (a.id)) s(x) on b.cid = s.x",
        ),
        "nested_exists": Case(
            "`exists (… not exists (…))`",
            "select count(*) from customers c where exists (select from orders o where o.cid = c.id"
            " and not exists (select from customers d where d.id = o.id and d.region = c.region))",
        ),
        "sort_small": sort(words // 10),
        "sort_large": sort(words),
        "delete_half": Case(
            f"half of {words:,} rows, committed",
            "delete from copies where id % 2 = 0",
            preparation="drop table if exists copies; create table copies (id int primary key, word text); insert into copies table words",
            check="select count(*), sum(id) from copies; drop table copies",
        ),
    }


def first_rows(server: Server, text: str, limit: int) -> Rows:
    """The first DataRow messages of a portal. libpq cannot send a row limit, so this borrows its idle socket."""
    messages = [(b"P", b"\0" + text.encode() + bytes(3)), (b"B", bytes(8)), (b"E", struct.pack("!xi", limit)), (b"S", b"")]
    replies: list[tuple[bytes, bytes]] = []
    with socket.fromfd(server.connection.fileno(), socket.AF_INET, socket.SOCK_STREAM) as wire, wire.makefile("rb") as stream:
        wire.settimeout(3600)  # with a timeout Python waits, and leaves the socket non-blocking as libpq needs it
        wire.sendall(b"".join(kind + struct.pack("!i", len(body) + 4) + body for kind, body in messages))
        while not replies or replies[-1][0] != b"Z":
            kind, size = struct.unpack("!ci", stream.read(5))
            replies.append((kind, stream.read(size - 4)))
    for kind, body in replies:
        if kind == b"E":
            fields = {field[:1]: field[1:] for field in body.decode().split("\0")}
            raise psycopg.errors.lookup(fields["C"])(fields["M"])
    return [(body,) for kind, body in replies if kind == b"D"]


def answer(server: Server, case: Case) -> Rows:
    return first_rows(server, case.text, case.row_limit) if case.row_limit else server.ask(case.text, case.parameters)


def add_round(timing: Timing, server: Server, case: Case, timeout_s: float) -> None:
    if case.preparation:
        server.ask(case.preparation)
        server.ask("checkpoint")
    server.set_timeout(timeout_s)
    timing.add_round(functools.partial(answer, server, case), server.processor_s, repeats=not case.preparation)
    server.connection.rollback()  # of a transaction that failed half-way
    server.set_timeout(0)
    if case.check and timing.is_good:
        timing.rows = server.ask(case.check)


def measure(options: Options, names: list[str]) -> dict[str, Timings]:
    def load(server: Server) -> None:
        for statement in SETUP.format(**sizes(options.scale)).strip().splitlines():
            server.ask(statement)

    lines: dict[str, Timings] = {}
    all_cases = cases(options.scale)
    with servers.both(options.phantomd, options.folder / f"speed-{options.scale:g}", load, max(128, round(1024 * options.scale))) as pair:
        pair[0].ask("select max(name) from customers; select max(note) from orders; select max(word) from words")  # fills the cache
        for name in names:
            case = all_cases[name]
            timings = lines[f"{name}: {case.title}"] = {server.name: Timing() for server in pair}
            for _ in range(options.rounds):
                for server in pair:
                    add_round(timings[server.name], server, case, options.timeout_s)
            conclude(name, timings, is_ordered=" limit " in case.text)
    return lines
