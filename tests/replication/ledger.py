"""A ledger of what clients were told about their writes, which a test checks against the rows.

A write that succeeded is applied exactly once. After 08007 or a lost connection it is applied at most once, and after
any other error never (docs/guides/transactions.md). Sums cannot show this, because a repeated transfer keeps them.
"""

from __future__ import annotations

import collections
import re
import subprocess
import threading
from collections.abc import Callable, Iterable, Mapping

SUCCESS = "success"
NO_ANSWER = "no answer"
UNKNOWN = "08007", NO_ANSWER
SAFE_TO_RETRY = "40001", "40P01", "25006", "57P03"

Session = Callable[[str], list[str]]


def answer_in(lines: list[str]) -> str:
    """Returns the first SQLSTATE in the output of a `stage.Client`, or SUCCESS. No row may look like a SQLSTATE."""
    return next((line for line in lines if re.fullmatch(r"[0-9A-Z]{5}", line)), SUCCESS)


def answer_of(run: subprocess.CompletedProcess[str]) -> str:
    """Returns the SQLSTATE that ended a run of `stage.psql`, SUCCESS or NO_ANSWER."""
    if run.returncode == 0:
        return SUCCESS
    error = re.search(r"ERROR:  ([0-9A-Z]{5})", run.stderr)
    return error[1] if error else NO_ANSWER


def counts(rows: Iterable[str]) -> dict[str, int]:
    """Parses rows of a key and a count."""
    return {key: int(count) for key, count in (row.split("|") for row in rows)}


class Ledger:
    """Counts the answers for each key. Any thread may call it.

    A key, compared as text, names the effect of a write: an inserted row, or a counter that several writes increment.
    Prefer a key for each write, because an unknown outcome can hide a wrong one under the same key.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._answers: collections.Counter[tuple[str, str]] = collections.Counter()
        self.commits = 0

    def record(self, key: object, answer: str, replaces: str | None = None) -> None:
        with self._lock:
            self._answers[str(key), answer] += 1
            if replaces:
                self._answers[str(key), replaces] -= 1
            self.commits += answer == SUCCESS

    def commit(self, session: Session, key: object, statement: str = "commit") -> list[str]:
        """Runs an autocommit statement, or the COMMIT of a transaction that has not failed. Returns its output."""
        self.record(key, NO_ANSWER)
        lines = session(statement)
        self.record(key, answer_in(lines), replaces=NO_ANSWER)
        return lines

    def transact(self, session: Session, key: object, statements: str) -> list[str]:
        """Runs statements that return no rows in a transaction block. Returns the errors."""
        # If BEGIN failed, each of the statements would commit by itself.
        if errors := session("begin") or session(statements):
            self.record(key, f"{errors[0]} before COMMIT")
            session("rollback")
            return errors
        return self.commit(session, key)

    def keys_with(self, *answers: str) -> set[str]:
        return {key for key, answer in self._snapshot() if answer in answers}

    def check(self, read: Callable[[], Iterable[str] | Mapping[str, int]]) -> None:
        """Raises AssertionError unless the rows agree with the answers. `commit` and `transact` may run meanwhile.

        `read` returns each key as often as its write was applied, or a count for each key.
        """
        before = self._snapshot()
        applied = collections.Counter(read())
        after = self._snapshot()
        wrong = [
            key
            for key in sorted({key for key, _ in after} | set(applied))
            if not before[key, SUCCESS] <= applied[key] <= sum(after[key, answer] for answer in (SUCCESS, *UNKNOWN))
        ]
        if wrong:
            lines = [f"the rows contradict the answers for {len(wrong)} of the keys:"]
            for key in wrong[:20]:
                answers = {answer: count for (other, answer), count in after.items() if other == key}
                lines.append(f"{key} has the count {applied[key]} after the answers {answers}")
            raise AssertionError("\n".join(lines))

    def _snapshot(self) -> collections.Counter[tuple[str, str]]:
        with self._lock:
            return +self._answers
