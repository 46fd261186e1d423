"""Reads the queries of JOB and JOB-Complex: a list of tables, conditions on one table each, and equalities of columns."""

from __future__ import annotations

import dataclasses
import pathlib
import re

from .. import Missing
from .conditions import Condition, Tokens, conjunction, parse_factor, take

TOKEN = re.compile(r"'(?:[^']|'')*'|[\w.]+|[<>=!]+|\S")
COLUMN = re.compile(r"([a-z]\w*)\.\w+")


@dataclasses.dataclass
class Source:
    """A table in a FROM list."""

    table: str
    alias: str
    condition: Condition = dataclasses.field(default_factory=lambda: [[]])
    conjuncts: list[str] = dataclasses.field(default_factory=list)  # the condition as SQL
    classes: dict[str, int] = dataclasses.field(default_factory=dict)  # of joined columns: those of one class are all equal


@dataclasses.dataclass
class Query:
    name: str
    part: str
    text: str
    sources: list[Source]


def parse(text: str) -> list[Source]:
    """Raises ValueError or LookupError for a query of another form."""
    _, tables, where = re.split(r"\s(?:from|where)\s", text, maxsplit=2, flags=re.IGNORECASE)
    sources = {words[-1]: Source(words[0], words[-1]) for words in map(str.split, tables.split(","))}
    classes: list[set[str]] = []
    tokens = Tokens(["and", *TOKEN.findall(where)])
    while take(tokens, "and"):
        if tokens[1] == "=" and COLUMN.fullmatch(tokens[2]):
            pair = {tokens.popleft() for _ in range(3)} - {"="}
            classes = [one for one in classes if not one & pair] + [pair.union(*(one for one in classes if one & pair))]
            continue
        words = list(tokens)
        condition = parse_factor(tokens)
        del words[len(words) - len(tokens) :]
        (alias,) = {match[1] for match in map(COLUMN.fullmatch, words) if match}
        sources[alias].condition = conjunction(sources[alias].condition, condition)
        sources[alias].conjuncts.append(" ".join(words))
    if tokens:
        raise ValueError(f"unexpected {tokens[0]}")
    for number, members in enumerate(classes):
        for member in sorted(members):
            alias, column = member.split(".")
            sources[alias].classes[column] = number
    return list(sources.values())


def read(job: pathlib.Path | None, job_complex: pathlib.Path | None) -> list[Query]:
    """The queries in copies of the two repositories, named 1a to 33c and c01 to c30. Raises Missing."""
    texts = []
    if job:
        files = sorted(job.glob("[0-9]*.sql"), key=lambda file: file.stem.zfill(3))
        if not files:
            raise Missing(f"{job} has no files such as 1a.sql")
        texts += [(file.stem, "job", file.read_text()) for file in files]
    if job_complex:
        file = job_complex / "JOB-Complex.sql"
        if not file.exists():
            raise Missing(f"there is no {file}")
        texts += [(f"c{number:02}", "complex", text) for number, text in enumerate(filter(str.strip, file.read_text().split(";")), 1)]
    queries = []
    for name, part, text in texts:
        statement = text.strip().removesuffix(";")
        try:
            queries.append(Query(name, part, statement, parse(statement)))
        except (ValueError, LookupError) as error:
            raise SystemExit(f"tools/bench: cannot read query {name}: {error}") from None
    return queries
