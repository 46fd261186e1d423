"""Conditions on one table, as the benchmarks write them: parsed, tested on a row, and turned into values that satisfy them."""

from __future__ import annotations

import collections
import dataclasses
import operator
import random
import re
from typing import Any

Row = dict[str, Any]
Tokens = collections.deque[str]
COMPARISONS = {"!=": operator.ne, "<>": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


@dataclasses.dataclass(frozen=True)
class Test:
    column: str
    verb: str
    constants: tuple[Any, ...]

    def accepts(self, value: Any) -> bool:
        if value is None or self.verb.startswith("is"):
            return self.verb == ("is null" if value is None else "is not null")
        if self.verb in ("=", "in"):
            return value in self.constants
        if self.verb == "between":
            return bool(self.constants[0] <= value <= self.constants[1])
        if self.verb.endswith("like"):
            pattern = re.escape(self.constants[0]).replace("%", ".*").replace("_", ".")
            return bool(re.fullmatch(pattern, value)) == (self.verb == "like")
        return bool(COMPARISONS[self.verb](value, self.constants[0]))


Condition = list[list[Test]]  # holds if all tests of one of the lists do


def conjunction(left: Condition, right: Condition) -> Condition:
    return [first + second for first in left for second in right]


def take(tokens: Tokens, word: str) -> bool:
    return bool(tokens and tokens[0].lower() == word and tokens.popleft())


def parse_constant(tokens: Tokens) -> int | str:
    token = tokens.popleft()
    return token[1:-1].replace("''", "'") if token.startswith("'") else int(token)


def parse_factor(tokens: Tokens) -> Condition:
    """Takes one test, or a condition in brackets, from `tokens`. Raises ValueError for other SQL."""
    if take(tokens, "("):
        branches: Condition = []
        branch = parse_factor(tokens)
        while not take(tokens, ")"):
            if take(tokens, "or"):
                branches, branch = branches + branch, parse_factor(tokens)
            elif take(tokens, "and"):
                branch = conjunction(branch, parse_factor(tokens))
            else:
                raise ValueError(f"unexpected {tokens[0]}")
        return branches + branch
    _, column = tokens.popleft().split(".")
    verb = tokens.popleft().lower()
    while verb in ("is", "not", "is not"):
        verb += " " + tokens.popleft().lower()
    constants = []
    if verb == "in":
        while tokens.popleft() != ")":
            constants.append(parse_constant(tokens))
    elif verb in ("=", "like", "not like", "between", *COMPARISONS):
        constants.append(parse_constant(tokens))
        if verb == "between" and take(tokens, "and"):
            constants.append(parse_constant(tokens))
    elif verb not in ("is null", "is not null"):
        raise ValueError(f"unexpected {verb}")
    return [[Test(column, verb, tuple(constants))]]


def holds(condition: Condition, row: Row) -> bool:
    return any(all(test.accepts(row[test.column]) for test in branch) for branch in condition)


def satisfy(condition: Condition, row: Row, dice: random.Random) -> None:
    """Changes the columns of `row` that fail a random branch of `condition`, as far as its constants suggest a value."""
    branch = dice.choice(condition)
    for column in dict.fromkeys(test.column for test in branch):
        tests = [test for test in branch if test.column == column]
        constants = [constant for test in tests if not test.verb.endswith("like") for constant in test.constants]
        dice.shuffle(constants)
        patterns = sorted((test.constants[0] for test in tests if test.verb == "like"), key=lambda pattern: pattern.startswith("%"))
        match = re.sub("%", lambda _: str(dice.randrange(30)), "".join(patterns) or "%")
        above = [value + 1 if isinstance(value, int) else value + "1" for value in constants]
        below = [value - 1 if isinstance(value, int) else value[:-1] for value in constants]
        candidates = [row[column], *constants, *above, *below, None, match]
        row[column] = next((value for value in candidates if all(test.accepts(value) for test in tests)), row[column])
