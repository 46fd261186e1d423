"""The loop behind every `transact`, blocking and async.

1. A backend makes one attempt, and notes in the `Run` how far it got.
2. After a failure the rules say whether to run again or hand the error on, and whether to ask a server first.
3. After asking, only "aborted" leads to another attempt: even before COMMIT, work may have sent its own.
"""

import asyncio
import math
import random
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any, Generic, Literal, Protocol, TypeVar, get_args

from psycopg import BaseConnection
from psycopg.pq import TransactionStatus
from psycopg_pool import PoolClosed

from ._errors import DeadlineExceeded, OutcomeUnknown, TransactionEnded, sqlstate_of
from ._rules import Step, next_step
from ._watchdog import watch

T = TypeVar("T")
Tx = TypeVar("Tx")
Isolation = Literal["read committed", "repeatable read", "serializable"]
Outcome = Literal["committed", "aborted", "in progress", "unknown"]

DEADLINE = 30.0
LAST_QUESTION = 1.0  # seconds past the deadline, to learn whether `work` has committed by itself
ASK = "select coalesce(phantom.transaction_status(%s), 'unknown')"


class Run(Generic[T]):
    """One call of `transact`: its options, and the progress of its latest attempt."""

    value: T  # what `work` gave, once the phase is "committing"

    def __init__(self, deadline: float, isolation: Isolation | None = None, read_only: bool = False) -> None:
        if isolation is not None and isolation not in get_args(Isolation):
            raise ValueError(f"isolation is one of {get_args(Isolation)}, not {isolation!r}")
        self.ends_at = time.monotonic() + min(deadline, 2_000_000)  # the server's timeouts are 32 bits of milliseconds
        self.isolation = isolation
        self.read_only = read_only
        self.phase: Literal["connecting", "beginning", "working", "committing"] = "connecting"
        self.transaction_id = ""
        self.sent_commit = False  # by the attempt that failed last
        self.listener_error: Exception | None = None  # what an ORM raised beside COMMIT
        self._connection_lost = False
        self._longest_pause = 0.005

    def time_left(self) -> float:
        return max(0.0, self.ends_at - time.monotonic())

    def opening(self) -> str:
        """The statements that follow BEGIN. The last result starts with the transaction's id."""
        isolation = f"set transaction isolation level {self.isolation}; " if self.isolation else ""
        start = "set transaction read only; select ''" if self.read_only else "select phantom.transaction_id()"
        timeout_ms = max(1, math.ceil(self.time_left() * 1000))
        return (
            f"{isolation}{start}, set_config('statement_timeout', '{timeout_ms}', true), "
            f"set_config('idle_in_transaction_session_timeout', '{timeout_ms}', true)"
        )

    @contextmanager
    def using(self, connection: BaseConnection[Any]) -> Iterator[None]:
        """Surrounds an attempt from BEGIN to its end, and holds it to the deadline."""
        self.phase = "beginning"
        try:
            with watch(connection.fileno(), self.ends_at):
                yield
        finally:
            self._connection_lost = connection.closed

    def begun(self, row: tuple[Any, ...] | None) -> None:
        assert row is not None
        self.transaction_id, self.phase, self.listener_error = row[0], "working", None

    def before_commit(self, connection: BaseConnection[Any], value: T) -> None:
        status = connection.info.transaction_status
        if not self.time_left() and status != TransactionStatus.IDLE:
            raise DeadlineExceeded
        if status != TransactionStatus.INTRANS:
            raise TransactionEnded
        self.value, self.phase = value, "committing"

    def failed(self, error: Exception) -> Step:
        """Ends the attempt, and says what follows."""
        phase, self.phase = self.phase, "connecting"
        # In `work` only the connection's own state counts: the same error may come of misuse, or of another connection.
        sqlstate = sqlstate_of(error, may_be_lost=phase != "working" or self._connection_lost)
        self.sent_commit = phase == "committing"
        step = next_step(sqlstate, sent_commit=self.sent_commit, read_only=self.read_only)
        if self.read_only or phase in ("connecting", "beginning") or isinstance(error, TransactionEnded):
            step = step._replace(ask=False)
        elif phase == "working" and (self._connection_lost or not self.time_left()):
            step = step._replace(ask=True)
        if phase in ("connecting", "working") and not self.time_left():
            return step._replace(drain=False)  # slow work and a busy pool say nothing against the server
        return step

    def pause(self) -> float:
        self._longest_pause = min(1.0, 2 * self._longest_pause)
        return min(random.uniform(0, self._longest_pause), self.time_left())


@contextmanager
def guard_repeat(connection: BaseConnection[Any]) -> Iterator[None]:
    """Surrounds `work`: one that fails after it has committed by itself must not run again."""
    try:
        yield
    except Exception as error:
        if connection.info.transaction_status == TransactionStatus.IDLE:
            raise TransactionEnded from error
        raise


class Backend(Protocol[Tx]):
    """A driver or an ORM, whose `work` takes a `Tx`."""

    def attempt(self, work: Callable[[Tx], T], run: Run[T]) -> None:
        """Begins, calls `work` and commits. Leaves no transaction open."""

    def ask(self, tx: Tx, transaction_id: str) -> Outcome:
        """Runs `ASK`."""

    def drain(self) -> None:
        """Closes the idle connections."""


def transact(backend: Backend[Tx], work: Callable[[Tx], T], run: Run[T]) -> T:
    while True:
        try:
            backend.attempt(work, run)
            return run.value
        except Exception as error:
            step = run.failed(error)
            if step.drain:
                backend.drain()
            if step.ask and _has_committed(backend, run):
                return run.value
            if not step.again:
                raise
            time.sleep(run.pause())
            if not run.time_left():
                raise DeadlineExceeded from error


def outcome(backend: Backend[Tx], transaction_id: str, deadline: float) -> Outcome:
    return transact(backend, lambda tx: backend.ask(tx, transaction_id), Run[Outcome](deadline, read_only=True))


def _has_committed(backend: Backend[Tx], run: Run[T]) -> bool:
    answer: Outcome = "in progress"
    while answer == "in progress" and run.time_left():
        try:
            answer = outcome(backend, run.transaction_id, run.time_left())
        except PoolClosed:  # No server can be asked any more.
            break
        except Exception:  # handed on, it would read as "nothing was committed"
            backend.drain()
        if answer == "in progress":
            time.sleep(run.pause())
    if answer == "in progress" and not run.sent_commit:
        with suppress(Exception):
            answer = outcome(backend, run.transaction_id, LAST_QUESTION)
    return _is_committed(answer, run)


def _is_committed(answer: Outcome, run: Run[T]) -> bool:
    if answer == "committed" and not run.sent_commit:
        raise TransactionEnded
    if answer == "unknown" or (answer == "in progress" and run.sent_commit):
        raise OutcomeUnknown(run.transaction_id)
    return answer == "committed"


class AsyncBackend(Protocol[Tx]):
    async def attempt(self, work: Callable[[Tx], Awaitable[T]], run: Run[T]) -> None: ...
    async def ask(self, tx: Tx, transaction_id: str) -> Outcome: ...
    async def drain(self) -> None: ...


async def transact_async(backend: AsyncBackend[Tx], work: Callable[[Tx], Awaitable[T]], run: Run[T]) -> T:
    while True:
        try:
            await backend.attempt(work, run)
            return run.value
        except Exception as error:
            step = run.failed(error)
            if step.drain:
                await backend.drain()
            if step.ask and await _has_committed_async(backend, run):
                return run.value
            if not step.again:
                raise
            await asyncio.sleep(run.pause())
            if not run.time_left():
                raise DeadlineExceeded from error


async def outcome_async(backend: AsyncBackend[Tx], transaction_id: str, deadline: float) -> Outcome:
    run = Run[Outcome](deadline, read_only=True)
    return await transact_async(backend, lambda tx: backend.ask(tx, transaction_id), run)


async def _has_committed_async(backend: AsyncBackend[Tx], run: Run[T]) -> bool:
    answer: Outcome = "in progress"
    while answer == "in progress" and run.time_left():
        try:
            answer = await outcome_async(backend, run.transaction_id, run.time_left())
        except PoolClosed:  # No server can be asked any more.
            break
        except Exception:  # handed on, it would read as "nothing was committed"
            await backend.drain()
        if answer == "in progress":
            await asyncio.sleep(run.pause())
    if answer == "in progress" and not run.sent_commit:
        with suppress(Exception):
            answer = await outcome_async(backend, run.transaction_id, LAST_QUESTION)
    return _is_committed(answer, run)
