"""Times statements on phantomd and PostgreSQL in turns, by the servers' processor time, and compares their rows.

Import this module after `packages.make_importable(build, packages.PSYCOPG)`.
"""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Sequence

from analytics import report
from analytics.servers import PHANTOMD, POSTGRES, Rows, Server
from analytics.timing import Timing, is_same, ratio


@dataclasses.dataclass
class Comparison:
    """The times of one execution of a statement. `ours.fault` also reports rows that differ from PostgreSQL's."""

    name: str
    ours: Timing
    theirs: Timing

    @property
    def is_good(self) -> bool:
        return self.ours.is_good and self.theirs.is_good

    def cells(self) -> list[str]:
        return [self.name, str(self.ours), str(self.theirs), ratio([{PHANTOMD: self.ours, POSTGRES: self.theirs}], POSTGRES)]


def execute(server: Server, text: str, times: int) -> Rows:
    return [row for _ in range(times) for row in server.ask(text)]


def compare(
    pair: Sequence[Server], name: str, text: str, *, rounds: int = 5, is_ordered: bool = False, executions: int = 0, reset: str = ""
) -> Comparison:
    """Runs a warm-up round and then `rounds` rounds on `pair`, which is phantomd and PostgreSQL in this order.

    A round repeats the statement for a fixed time. One that changes rows needs a fixed number of `executions` instead, so that both
    servers keep the same rows. `reset` runs after each round, and is not timed.
    """
    ours, theirs = Timing(), Timing()
    batch = executions or 1
    for _ in range(rounds + 1):
        for server, timing in zip(pair, (ours, theirs), strict=True):
            timing.add_round(functools.partial(execute, server, text, batch), server.processor_s, repeats=not executions)
            if reset:
                server.ask(reset)
        if ours.is_good and theirs.is_good:
            answers = [rows if is_ordered else sorted(rows, key=repr) for rows in (ours.rows or [], theirs.rows or [])]
            if not is_same(*answers):
                ours.fault = f"not {POSTGRES}'s rows"
    for timing in (ours, theirs):
        timing.samples_s = [sample / batch for sample in timing.samples_s[0 if timing.is_cut_off else 1 :]]
    report.say(f"{name}, ms: {PHANTOMD} {ours}; {POSTGRES} {theirs}")
    return Comparison(name, ours, theirs)


def table(comparisons: Sequence[Comparison]) -> str:
    """Returns the medians and their ratios in Markdown."""
    return report.table(["Statement", f"{PHANTOMD}, ms", f"{POSTGRES}, ms", "Ratio"], [line.cells() for line in comparisons])
