"""Reads rules.json, the table that all SDKs share."""

import json
from importlib.resources import files
from typing import Literal, NamedTuple

Kind = Literal[
    "unique", "foreign_key", "check", "not_null", "conflict", "timeout", "unavailable", "unknown_outcome", "other"
]

CONNECTION_LOST = "08006"

_TABLE = json.loads(files("phantomdb").joinpath("rules.json").read_bytes())
KINDS: dict[str | None, Kind] = {code: kind for kind, codes in _TABLE["kinds"].items() for code in codes}


class Step(NamedTuple):
    again: bool
    ask: bool  # whether a server has to tell the outcome first
    drain: bool  # whether the pool's idle connections are to be closed


def next_step(sqlstate: str | None, *, sent_commit: bool, read_only: bool) -> Step:
    for rule in _TABLE["rules"]:
        if sqlstate in rule["codes"] and (rule["if_read_only"] or not read_only):
            return Step(True, rule["ask"], rule["drain"])
    return Step(False, sent_commit, False)
