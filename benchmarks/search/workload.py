"""The tables, indexes and queries of the GIN and GiST benchmark."""

from __future__ import annotations

import csv
import io
import json
import random
import re
from collections.abc import Iterable, Iterator, Sequence

from analytics.servers import Server

from . import corpora

TABLES = """create extension pg_trgm; create extension ltree; create extension btree_gist;
    create table senses (id int primary key, word text, body text,
        words tsvector generated always as (to_tsvector('english', body)) stored);
    create table packages (id int primary key, name text, depends text[], doc jsonb, path ltree);
    create table bookings (id int primary key, room int, during int8range, network inet, place point)"""
BOOKINGS = 100_000
GIN_INDEXES = {
    "tsvector": "senses using gin (words)",
    "trigrams": "senses using gin (body gin_trgm_ops)",
    "array": "packages using gin (depends)",
    "jsonb": "packages using gin (doc)",
}
GIST_INDEXES = [
    "senses using gist (word gist_trgm_ops)",
    "packages using gist (path)",
    "bookings using gist (during)",
    "bookings using gist (room, during)",
    "bookings using gist (network inet_ops)",
    "bookings using gist (place)",
]


def matching(query: str) -> str:
    return f"from senses where words @@ to_tsquery('english', '{query}')"


QUERIES = {
    "rare word": f"select id, body {matching('harbour')}",
    "common word, counted": f"select count(*) {matching('use')}",
    "common word, rows read": f"select sum(length(word)) {matching('use')}",
    "two words": f"select id, word {matching('small & tree')}",
    "either word": f"select sum(length(word)) {matching('ship | boat')}",
    "word prefix": f"select sum(length(word)) {matching('electr:*')}",
    "phrase": f"select count(*) {matching('north <-> america')}",
    "LIKE": "select id from senses where body like '%telescop%'",
    "regular expression": "select id from senses where body ~ '(sail|steam)boats?'",
    "similar words": "select id from senses where word % 'harbor'",
    "ten most similar words": "select word <-> 'harbor master' from senses order by 1 limit 10",
    "array contains": "select name from packages where depends @> array['libc6', 'libpq5']",
    "array overlaps": "select sum(length(name)) from packages where depends && array['zlib1g', 'libzstd1']",
    "jsonb contains": """select name from packages where doc @> '{"Section": "database", "Architecture": "all"}'""",
    "jsonb has key": "select name from packages where doc ? 'Essential'",
    "JSON path": """select name from packages where doc @? '$.Tag[*] ? (@ == "works-with::db")'""",
    "ltree descendants": "select name from packages where path <@ 'pool.main.g.glibc'",
    "range contains": "select id from bookings where during @> 5000000::bigint",
    "range overlaps": "select sum(room) from bookings where during && int8range(5000000, 5100000)",
    "room and range": "select id from bookings where room = 7 and during && int8range(5000000, 5500000)",
    "subnets": "select id from bookings where network <<= '10.77.0.0/18'",
    "points in a box": "select id from bookings where place <@ box '(10,40),(20,45)'",
    "ten nearest points": "select id from bookings order by place <-> point(13.4, 52.5) limit 10",
}


def copy(server: Server, table: str, rows: Iterable[Sequence[object]], scale: float) -> None:
    """Numbers the rows, and loads the share `scale` of them."""
    text = io.StringIO()
    csv.writer(text).writerows((number, *row) for number, row in enumerate(rows) if number % 100 < scale * 100)
    server.copy(table, [text.getvalue()])


def packages() -> Iterator[Sequence[object]]:
    for fields in corpora.package_index():
        depends = re.findall(r"(?:^|[,|] )([^ ,:]+)", fields.get("Depends", ""))
        names = "Package", "Version", "Architecture", "Section", "Priority", "Maintainer", "Essential", "Homepage"
        document: dict[str, object] = {name: fields[name] for name in names if name in fields}
        document["Tag"] = fields.get("Tag", "").replace(",", " ").split()
        path = ".".join(re.sub(r"\W", "_", part) for part in fields.get("Filename", "").split("/")[:-1])
        yield fields["Package"], "{" + ",".join(depends) + "}", json.dumps(document), path


def bookings() -> Iterator[Sequence[object]]:
    """These rows are synthetic."""
    rng = random.Random(1)
    for _ in range(BOOKINGS):
        start = rng.randrange(10_000_000)
        during = f"[{start},{start + 1 + int(rng.expovariate(1 / 1000))})"
        address = "10." + ".".join(str(rng.randrange(256)) for _ in range(3))
        yield rng.randrange(200), during, address, f"({rng.uniform(-180, 180)},{rng.uniform(-90, 90)})"


def load(server: Server, scale: float) -> None:
    server.ask(TABLES)
    copy(server, "senses (id, word, body)", corpora.wordnet(), scale)
    copy(server, "packages", packages(), scale)
    copy(server, "bookings", bookings(), scale)
    for index in (*GIN_INDEXES.values(), *GIST_INDEXES):
        server.ask(f"create index on {index}")
