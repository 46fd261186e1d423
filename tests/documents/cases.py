"""Runs batches of calls on phantomd, for comparison with MongoDB.

A batch has the documents of the collections `local` and `foreign`, and its `cases`. A case has the name of a `function` and its JSON
`arguments`. Its outcome is `{"documents": [...]}` or `{"error": message}`; the documents of an update are those that it changed.
"""

from __future__ import annotations

import json
from typing import Any

from psql import answers, quoted

Json = Any

PATHS = ["n", "l", "o.n", "r.n", "r.l"]
# The SQLSTATEs of a refused call: an invalid argument, a division by zero, and an unsupported feature.
REFUSALS = ("ERROR:  22023", "ERROR:  22012", "ERROR:  0A000")


def normalized(value: Json, key: str = "") -> Json:
    """Rounds numbers to what a double holds, and sorts the members named `set`, which $addToSet computes in any order."""
    if isinstance(value, dict):
        return {name: normalized(value[name], name) for name in sorted(value)}
    if isinstance(value, list):
        elements = [normalized(element) for element in value]
        return sorted(elements, key=json.dumps) if key == "set" else elements
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        return value
    rounded = float(f"{value:.12g}")
    return int(rounded) if rounded.is_integer() else rounded


def outcome_of(case: Json, batch: Json, documents: list[Json]) -> Json:
    result = [normalized(document) for document in documents]
    if case["function"] == "update":
        before = {json.dumps(normalized(document)) for document in batch["local"]}
        result = [document for document in result if json.dumps(document) not in before]
    return {"documents": result if case.get("ordered") else sorted(result, key=json.dumps)}


def agree(one: Json, other: Json) -> bool:
    """It compares JSON text, because Python takes True for 1."""
    return json.dumps(one.get("documents")) == json.dumps(other.get("documents"))


def setup(batch: Json, schema: str, indexed: bool) -> str:
    statements = [f"set client_min_messages = warning; drop schema if exists {schema} cascade; create schema {schema};"]
    for name in "local", "foreign":
        table = f'{schema}."{name}"'
        statements.append(f"create table {table} (_id bigint primary key, doc jsonb not null);")
        statements.append(f"create index on {table} using gin (to_tsvector('english', phantom.values_at(doc, '{{t}}')));")
        if indexed:
            statements += [f"create index on {table} (phantom.path(doc, '{path}'));" for path in PATHS]
            statements.append(f"create index on {table} using gin (doc);")
        statements.append(f"select from phantom.insert('{table}', {quoted(batch[name])}) limit 0;")
    for function, parameters in ("find", "$1, $2"), ("aggregate", "$1"), ("update", "$1, $2, $3"):
        statements.append(f"prepare {schema}_{function} as select doc from phantom.{function}('{schema}.local', {parameters});")
    return " ".join(statements)


def statement(case: Json, schema: str, prepared: bool) -> str:
    arguments = ", ".join(map(quoted, case["arguments"]))
    function = case["function"]
    call = f"execute {schema}_{function}({arguments});" if prepared else f"select doc from phantom.{function}('{schema}.local', {arguments});"
    if function != "update":
        return call
    return f"begin; {call} select doc from phantom.find('{schema}.local'); rollback;"


def run_on_phantomd(address: str, batch: Json) -> list[Json]:
    """Runs each case with and without indexes, and with parameters and constants. All four must have the same outcome."""
    variants = [(schema, prepared) for schema in ("plain", "indexed") for prepared in (False, True)]
    statements = [statement(case, *variant) for case in batch["cases"] for variant in variants]
    plain, indexed, *results = answers(address, [setup(batch, "plain", False), setup(batch, "indexed", True), *statements])
    assert not plain and not indexed, (plain, indexed)
    outcomes = []
    for number, case in enumerate(batch["cases"]):
        seen = []
        for lines in results[number * len(variants) : (number + 1) * len(variants)]:
            errors = [line for line in lines if line.startswith("ERROR")]
            assert not errors or errors[0].startswith(REFUSALS), (case, lines)
            documents = [json.loads(line) for line in lines if line.startswith("{")]
            seen.append({"error": errors[0]} if errors else outcome_of(case, batch, documents))
        assert all(agree(seen[0], other) for other in seen), (case, seen, batch["local"], batch["foreign"])
        outcomes.append(seen[0])
    return outcomes
