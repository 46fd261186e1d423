"""The short and long forms of tests, and the factor for their time limits."""

from __future__ import annotations

import os
from typing import TypeVar

T = TypeVar("T")

IS_LONG = "PHANTOMDB_LONG_TESTS" in os.environ


def sized(short: T, long: T) -> T:
    """Returns the number of rounds, seeds or rows of this run's form."""
    return long if IS_LONG else short


def long_only(case: T) -> T | None:
    """Decorates a test method or class that only the long form runs."""
    return case if IS_LONG else None


def scaled(seconds: float) -> float:
    """Multiplies a time limit by PHANTOMDB_TIME_FACTOR, which slow machines and sanitizers need."""
    return seconds * int(os.environ.get("PHANTOMDB_TIME_FACTOR", "1"))
