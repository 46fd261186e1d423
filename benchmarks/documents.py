#!/usr/bin/env python3
"""Measures collections: a path index beside an index on a column, and insert, find and update beside PostgreSQL's jsonb with a GIN index.

    benchmarks/documents.py --phantomd build/release/phantomd

One client sends prepared statements with JSON as parameters, through libpq. Neither server syncs. The contestants take turns; each figure is
the median of the rounds, on the clock and in processor time of the server. The collection has an index on each of the three paths that are
searched; PostgreSQL has one with jsonb_path_ops, and is vacuumed before it searches. Ends with 1 if a target is missed on the clock.
"""

from __future__ import annotations

import argparse
import collections
import dataclasses
import json
import pathlib
import random
import statistics
import sys
import tempfile
import time
from typing import TYPE_CHECKING

from analytics import packages

if TYPE_CHECKING:
    from analytics.servers import Server

BATCH = 1000
TABLE = "drop table if exists people; create table people (_id bigserial primary key, doc jsonb not null);"
PATH_INDEXES = "".join(f"create index on people (phantom.path(doc, '{path}'));" for path in ("mail", "address.city", "tags"))
GIN_INDEX = "create index on people using gin (doc jsonb_path_ops)"
COLUMNS = """drop table if exists plain; create table plain (_id bigint primary key, doc jsonb not null, mail text, city text);
    insert into plain select _id, doc, doc ->> 'mail', doc #>> '{address,city}' from people;
    create index on plain (mail); create index on plain (city)"""
INSERT = "select _id from phantom.insert('people', $1)"
FIND = "select _id, doc from phantom.find('people', $1)"
UPDATE = "select count(*) from phantom.update('people', $1, $2)"
THEIR_FIND = "select _id, doc from people where doc @> $1"
THEIR_UPDATE = "update people set doc = jsonb_set(doc, '{visits}', to_jsonb((doc -> 'visits')::int + 1))"


@dataclasses.dataclass
class Work:
    server: Server
    statement: str
    calls: list[list[object]]  # what is no string is sent as JSON

    def run(self) -> tuple[float, float, int]:
        """Microseconds a call on the clock and in the server, and the number of documents touched."""
        wire = self.server.connection.pgconn
        calls = [[(one if isinstance(one, str) else json.dumps(one)).encode() for one in call] for call in self.calls]
        wire.prepare(b"", self.statement.encode())
        processor, clock = self.server.processor_s(), time.perf_counter()
        results = [wire.exec_prepared(b"", call) for call in calls]
        clock, processor = time.perf_counter() - clock, self.server.processor_s() - processor
        if problem := next((result.error_message for result in results if result.error_message), None):
            raise SystemExit(f"{self.statement}: {problem.decode()}")
        counts = (result.get_value(0, 0) if self.statement == UPDATE else result.command_tuples for result in results)
        return clock / len(calls) * 1e6, processor / len(calls) * 1e6, sum(int(count or 0) for count in counts)


class Contest:
    def __init__(self) -> None:
        self.samples: dict[tuple[str, float], list[tuple[float, ...]]] = collections.defaultdict(list)

    def add(self, name: str, ours: Work, theirs: Work, target: float = 1) -> None:
        rounds = self.samples[name, target]
        if len(rounds) % 2:
            other, own = theirs.run(), ours.run()
        else:
            own, other = ours.run(), theirs.run()
        if own[2] != other[2] or not own[2]:
            raise SystemExit(f"{name}: {own[2]} documents against {other[2]}")
        rounds.append((own[0], other[0], own[0] / other[0], own[1] / other[1]))

    def report(self) -> bool:
        """Prints a table. Returns true if all targets are met."""
        print("| a call | collection, µs | other, µs | time to the other's | in the server | target |\n|---|---|---|---|---|---|")
        is_met = True
        for (name, target), rounds in self.samples.items():
            own, other, ratio, in_server = map(statistics.median, zip(*rounds, strict=True))
            is_met &= ratio < target
            verdict = f"< {target}" + ("" if ratio < target else ", missed")
            print(f"| {name} | {own:,.1f} | {other:,.1f} | {ratio:.2f} | {in_server:.2f} | {verdict} |")
        return is_met


def person(number: int, count: int) -> dict[str, object]:
    """About ten people share a city, and ten a tag."""
    return {
        "name": f"Person {number}",
        "mail": f"{number}@example.org",
        "age": number % 80,
        "visits": 0,
        "tags": [f"tag {number * factor % (count // 5)}" for factor in (7, 13)],
        "address": {"city": f"city {number % (count // 10)}", "street": f"{number % 300} High Street"},
    }


def one_round(contest: Contest, ours: Server, theirs: Server, count: int, chance: random.Random) -> None:
    ours.ask(TABLE + PATH_INDEXES)
    theirs.ask(TABLE + GIN_INDEX)
    people = [person(number, count) for number in chance.sample(range(count), count)]
    calls = count // 20
    singles: list[list[object]] = [[one] for one in people[:calls]]
    batches: list[list[object]] = [[people[at : at + BATCH]] for at in range(calls, count, BATCH)]
    for name, documents, rows in ((BATCH, batches, "select jsonb_array_elements($1)"), (1, singles, "values ($1)")):
        their_insert = f"insert into people (doc) {rows} returning _id"
        contest.add(f"insert {name}: PostgreSQL", Work(ours, INSERT, documents), Work(theirs, their_insert, documents))
    ours.ask(COLUMNS)
    for server in (ours, theirs):
        server.ask("vacuum analyze")

    mails = [f"{chance.randrange(count)}@example.org" for _ in range(calls)]
    cities = [f"city {chance.randrange(count // 10)}" for _ in range(calls)]
    tags = [f"tag {chance.randrange(count // 5)}" for _ in range(calls)]
    by_mail = Work(ours, FIND, [[{"mail": mail}] for mail in mails])
    by_city = Work(ours, FIND, [[{"address.city": city}] for city in cities])
    by_tag = Work(ours, FIND, [[{"tags": tag}] for tag in tags])
    for size, work, column, values in ((1, by_mail, "mail", mails), (10, by_city, "city", cities)):
        by_column = Work(ours, f"select _id, doc from plain where {column} = $1", [[value] for value in values])
        contest.add(f"find {size}: by a column", work, by_column, 1.5)
    contest.add("find 1: PostgreSQL", by_mail, Work(theirs, THEIR_FIND, by_mail.calls))
    contest.add("find 10: PostgreSQL", by_city, Work(theirs, THEIR_FIND, [[{"address": {"city": city}}] for city in cities]))
    contest.add("find 10 in arrays: PostgreSQL", by_tag, Work(theirs, THEIR_FIND, [[{"tags": [tag]}] for tag in tags]))

    visit = {"$inc": {"visits": 1}}
    one_each = Work(ours, UPDATE, [[*call, visit] for call in by_mail.calls])
    contest.add("update 1: PostgreSQL", one_each, Work(theirs, THEIR_UPDATE + " where doc @> $1", by_mail.calls))
    contest.add("update all: PostgreSQL", Work(ours, UPDATE, [[{}, visit]]), Work(theirs, THEIR_UPDATE, [[]]))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--phantomd", type=pathlib.Path, required=True)
    parser.add_argument("--documents", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    program = options.phantomd.resolve()
    packages.make_importable(program.parent, packages.PSYCOPG)
    from analytics import servers

    contest = Contest()
    with tempfile.TemporaryDirectory() as scratch:
        pathlib.Path(scratch).chmod(0o755)  # for PostgreSQL's user
        with servers.both(program, pathlib.Path(scratch), lambda _: None, 512) as (ours, theirs):
            for number in range(options.rounds):
                one_round(contest, ours, theirs, options.documents, random.Random(number))
    return 0 if contest.report() else 1


if __name__ == "__main__":
    sys.exit(main())
