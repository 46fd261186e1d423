"""`transact` for Django, on the backend `phantomdb.django`, or on `django.db.backends.postgresql` with psycopg 3."""

from collections.abc import Callable
from typing import Any

from django.db import DEFAULT_DB_ALIAS, connections, transaction

from .. import _retry
from .._backends import open_transaction, require_finished
from .._errors import TransactionEnded
from .._retry import ASK, DEADLINE, Isolation, Outcome, Run, T, guard_repeat

__all__ = ["transact"]


def transact(
    work: Callable[[], T],
    *,
    using: str = DEFAULT_DB_ALIAS,
    deadline: float = DEADLINE,
    isolation: Isolation | None = None,
    read_only: bool = False,
) -> T:
    """As `Database.transact`, over `atomic(durable=True)`: it needs autocommit, and no atomic block around it.

    The `on_commit` callbacks of the attempt that committed run once, also if the answer to COMMIT was lost.
    """
    connection = connections[using]

    def work_and_callbacks(_: None) -> tuple[T, list[Any]]:
        earlier = len(connection.run_on_commit)  # those of a TestCase's own block
        value = require_finished(work())
        callbacks = connection.run_on_commit[earlier:]
        del connection.run_on_commit[earlier:]
        return value, callbacks

    value, callbacks = _retry.transact(_Backend(using), work_and_callbacks, Run(deadline, isolation, read_only))
    for _, callback, robust in callbacks:
        transaction.on_commit(callback, using, robust)
    return value


class _Backend:
    def __init__(self, using: str) -> None:
        self.connection = connections[using]

    def attempt(self, work: Callable[[None], T], run: Run[T]) -> None:
        self.connection.ensure_connection()
        if not self.connection.get_autocommit() and not self.connection.in_atomic_block:
            raise transaction.TransactionManagementError("transact needs autocommit: without it, atomic never commits")
        driver = self.connection.connection
        with run.using(driver), transaction.atomic(self.connection.alias, durable=True):
            open_transaction(driver, run)
            with guard_repeat(driver):
                value = work(None)
            if self.connection.needs_rollback:
                raise TransactionEnded
            run.before_commit(driver, value)

    def ask(self, tx: None, transaction_id: str) -> Outcome:
        with self.connection.cursor() as cursor:
            cursor.execute(ASK, [transaction_id])
            answer: Outcome = cursor.fetchone()[0]
            return answer

    def drain(self) -> None:
        self.connection.close()
        if pool := getattr(self.connection, "pool", None):
            pool.drain()
