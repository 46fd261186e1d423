"""The three errors of `transact` itself, and the kinds of all errors."""

import psycopg
from psycopg_pool import PoolClosed, PoolTimeout, TooManyRequests

from ._rules import CONNECTION_LOST, KINDS, Kind


class Error(Exception):
    """Base of what `transact` raises by itself. The server's errors stay psycopg's."""


class DeadlineExceeded(Error, TimeoutError):
    """Time ran out and nothing was committed. `__cause__` is the last failure."""

    def __str__(self) -> str:
        return "the deadline passed; nothing was committed"


class TransactionEnded(Error):
    """`work` committed or rolled back by itself, or caught an error that had aborted the transaction."""

    def __str__(self) -> str:
        return "work ended the transaction itself, or ignored an error that aborted it"


class OutcomeUnknown(Error):
    """COMMIT was sent, and no server said in time what became of it. Ask `outcome(transaction_id)` later."""

    def __init__(self, transaction_id: str) -> None:
        super().__init__(transaction_id)
        self.transaction_id = transaction_id

    def __str__(self) -> str:
        return f"it is not known whether transaction {self.transaction_id} committed"


def _origin(error: BaseException | None) -> BaseException | None:
    """The first error of ours or psycopg's among the causes: ORMs wrap them."""
    seen = set()
    while error is not None and id(error) not in seen:
        if isinstance(error, Error | psycopg.Error):
            return error
        seen.add(id(error))
        error = error.__cause__
    return None


def sqlstate_of(error: BaseException, may_be_lost: bool = True) -> str | None:
    origin = _origin(error)
    if not isinstance(origin, psycopg.Error) or isinstance(origin, PoolClosed | TooManyRequests):
        return None
    return origin.sqlstate or (
        CONNECTION_LOST if may_be_lost and isinstance(origin, psycopg.OperationalError) else None
    )


def kind(error: BaseException) -> Kind:
    """Sorts an error of this package, of psycopg or of an ORM over it. Anything else is "other"."""
    origin = _origin(error)
    if isinstance(origin, OutcomeUnknown):
        return "unknown_outcome"
    if isinstance(origin, DeadlineExceeded | PoolTimeout):
        return "timeout"
    return KINDS.get(sqlstate_of(error), "other")
