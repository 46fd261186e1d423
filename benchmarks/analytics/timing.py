"""Times one statement on one system, round by round, and compares answers."""

from __future__ import annotations

import dataclasses
import math
import statistics
import time
from collections.abc import Callable, Mapping

import psycopg

from .report import say
from .servers import COLUMNAR, PHANTOMD, Rows

ROUND_S = 0.05  # the processor clock of another process is too coarse for one short statement


@dataclasses.dataclass
class Timing:
    samples_s: list[float] = dataclasses.field(default_factory=list)
    rows: Rows | None = None
    is_cut_off: bool = False  # by the timeout: the time is a lower bound
    fault: str = ""

    def add_round(self, action: Callable[[], Rows], clock: Callable[[], float], repeats: bool = True) -> None:
        """Runs `action` for ROUND_S, at least once. Does nothing after a timeout or an error."""
        if self.is_cut_off or self.fault:
            return
        start_s, deadline, runs = clock(), time.monotonic() + ROUND_S, 0
        try:
            while runs == 0 or (repeats and time.monotonic() < deadline):
                self.rows = action()
                runs += 1
            self.samples_s.append((clock() - start_s) / runs)
        except psycopg.errors.QueryCanceled:
            self.samples_s, self.is_cut_off = [clock() - start_s], True
        except psycopg.Error as error:
            if not error.sqlstate:  # the connection is lost
                raise
            say(str(error))
            self.fault = f"error {error.sqlstate}"

    @property
    def median_s(self) -> float:
        return statistics.median(self.samples_s)

    @property
    def is_good(self) -> bool:
        return not (self.fault or self.is_cut_off)

    def __str__(self) -> str:
        if self.fault:
            return self.fault
        milliseconds = self.median_s * 1000
        return ("> " if self.is_cut_off else "") + (f"{milliseconds:,.0f}" if milliseconds >= 100 else f"{milliseconds:.3g}")


Timings = Mapping[str, Timing]  # by the name of the system


def is_same_cell(ours: object, theirs: object) -> bool:
    if isinstance(theirs, float) and ours is not None:  # DuckDB divides in floating point
        return math.isclose(float(str(ours)), theirs, rel_tol=1e-9)
    return ours == theirs


def is_same(ours: Rows, theirs: Rows) -> bool:
    return len(ours) == len(theirs) and all(len(a) == len(b) and all(map(is_same_cell, a, b)) for a, b in zip(ours, theirs, strict=True))


def conclude(name: str, timings: Timings, is_ordered: bool = True) -> None:
    """Marks phantomd's timing as faulty if another system gave other rows, and shows the times as progress."""
    answers = {system: one.rows if is_ordered else sorted(one.rows) for system, one in timings.items() if one.rows is not None}
    for system, rows in answers.items():
        for ours in {PHANTOMD, COLUMNAR} & answers.keys():
            if system not in (PHANTOMD, COLUMNAR) and not is_same(answers[ours], rows):
                timings[ours].fault = f"not {system}'s rows"
    show(name, timings)


def show(name: str, timings: Timings) -> None:
    say(f"{name}, ms: " + "; ".join(f"{system} {timing}" for system, timing in timings.items()))


def ratio(lines: list[Timings], peer: str, subject: str = PHANTOMD) -> str:
    """The geometric mean of the subject's times over those of `peer`; a bound if one side met the timeout."""
    pairs = [(line[subject], line[peer]) for line in lines]
    is_more, is_less = any(ours.is_cut_off for ours, _ in pairs), any(theirs.is_cut_off for _, theirs in pairs)
    if (is_more and is_less) or any(ours.fault or theirs.fault for ours, theirs in pairs):
        return "unknown"
    mean = statistics.geometric_mean(ours.median_s / theirs.median_s for ours, theirs in pairs)
    return f"{'> ' if is_more else '< ' if is_less else ''}{mean:.2f}"
