"""Compares the results of a query whose ORDER BY leaves the order of some rows, and so the rows under LIMIT, open.

1. The reference system runs the query twice without its LIMIT, with all output columns as further sort keys: once
   ascending and once descending.
2. The two results differ only in that each group of tied rows is reversed. A group therefore ends wherever both results
   have returned the same rows so far.
3. A valid result has the rows of each group in any order. Of the group that LIMIT cuts, it may have any rows.
"""

from __future__ import annotations

import collections
import re
from collections.abc import Callable, Iterator
from typing import Any

from .servers import Rows
from .timing import is_same


def tie_groups(ascending: Rows, descending: Rows) -> Iterator[Rows]:
    balance: collections.Counter[tuple[Any, ...]] = collections.Counter()
    start = 0
    for end, pair in enumerate(zip(ascending, descending, strict=True), 1):
        for row, change in zip(pair, (1, -1), strict=True):
            balance[row] += change
            if not balance[row]:
                del balance[row]
        if not balance:
            yield ascending[start:end]
            start = end


def is_subset(rows: Rows, group: Rows) -> bool:
    """Returns true if each of `rows` equals a different row of `group`."""
    unmatched = list(group)
    for row in rows:
        position = next((index for index, candidate in enumerate(unmatched) if is_same([row], [candidate])), None)
        if position is None:
            return False
        del unmatched[position]
    return True


def is_valid_result(rows: Rows, expected: Rows, text: str, ask_reference: Callable[[str], Rows]) -> bool:
    """Returns true if `rows` differ from `expected` at most in ties. `text` must end in ORDER BY for any difference to be valid."""
    if is_same(rows, expected):
        return True
    unlimited = re.sub(r"(?i)(\blimit\s+\d+)?\s*;?\s*$", "", text)
    _, *clauses = re.split(r"(?i)\border\s+by\b", unlimited)
    if len(rows) != len(expected) or not clauses or clauses[-1].count("(") != clauses[-1].count(")"):
        return False
    ascending, descending = (
        ask_reference(unlimited + "".join(f", {column} {direction}" for column in range(1, len(expected[0]) + 1)))
        for direction in ("asc nulls last", "desc nulls first")
    )
    start = 0
    for group in tie_groups(ascending, descending):
        if not is_subset(rows[start : start + len(group)], group):
            return False
        start += len(group)
    return start >= len(rows)
