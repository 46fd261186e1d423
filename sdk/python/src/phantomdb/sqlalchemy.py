"""Engines on any location, and `transact` for SQLAlchemy's sessions, on `postgresql+psycopg://`."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import psycopg
import sqlalchemy
from sqlalchemy import Engine, event
from sqlalchemy.engine import ExceptionContext
from sqlalchemy.orm import Session

from . import _retry
from ._backends import open_transaction, require_finished
from ._database import AsyncDatabase, Database
from ._errors import TransactionEnded
from ._location import Location
from ._pool import connection_defaults
from ._retry import ASK, DEADLINE, Isolation, Outcome, Run, T
from ._site import Site

__all__ = ["create_engine", "follow", "transact"]

_IS_QUESTION = "phantomdb.is_question"


def create_engine(location: Location | Database | AsyncDatabase, **options: Any) -> Engine:
    """Returns an engine on a directory, `":memory:"`, a server's URL, or a database that is already open.

    `options` are those of SQLAlchemy's `create_engine`. A directory stays open as long as the engine is referenced.
    """
    site = location._site if isinstance(location, Database | AsyncDatabase) else Site.open(location)
    engine = sqlalchemy.create_engine("postgresql+psycopg://", **options)

    @event.listens_for(engine, "do_connect")
    def locate(_dialect: object, _record: object, _arguments: object, parameters: dict[str, Any]) -> None:
        parameters.update(site.parameters | parameters)

    return follow(engine)


def follow(engine: Engine) -> Engine:
    """Makes `engine` connect to the node that leads, and drop its connections to one that refuses writes."""

    @event.listens_for(engine, "do_connect")
    def find_leader(_dialect: object, _record: object, _arguments: object, parameters: dict[str, Any]) -> None:
        parameters.update(connection_defaults() | parameters)

    @event.listens_for(engine, "handle_error")
    def leave_follower(context: ExceptionContext) -> None:
        if isinstance(context.original_exception, psycopg.errors.ReadOnlySqlTransaction):
            context.is_disconnect = True

    return engine


def transact(
    sessions: Callable[[], Session],
    work: Callable[[Session], T],
    *,
    deadline: float = DEADLINE,
    isolation: Isolation | None = None,
    read_only: bool = False,
) -> T:
    """As `Database.transact`, with a new session of the sessionmaker for each attempt.

    The session is closed afterwards, so `work` should return plain values rather than mapped objects.
    The error of an `after_commit` listener is handed on, and the transaction stays committed.
    """
    run = Run[T](deadline, isolation, read_only)
    value = _retry.transact(_Backend(sessions), work, run)
    if run.listener_error:
        raise run.listener_error
    return value


def _refuse_commit(_: object) -> None:
    raise TransactionEnded


@dataclass
class _Backend:
    sessions: Callable[[], Session]

    def attempt(self, work: Callable[[Session], T], run: Run[T]) -> None:
        with self.sessions() as session:
            connection = session.connection()
            driver = connection.connection.driver_connection
            if not isinstance(driver, psycopg.Connection):
                raise TypeError("transact needs an engine on postgresql+psycopg://")
            with run.using(driver):
                try:
                    open_transaction(driver, run)
                except psycopg.Error:
                    connection.invalidate()  # SQLAlchemy has not seen the error
                    raise
                # A failed flush rolls back by itself, so a commit of `work` could not be told afterwards.
                event.listen(connection, "commit", _refuse_commit)

                def refuse_later_commit(_: Session) -> None:
                    if connection.closed:  # `work` has rolled back, and has begun another transaction.
                        raise TransactionEnded

                event.listen(session, "before_commit", refuse_later_commit)
                try:
                    value = require_finished(work(session))
                    if connection.closed or not session.is_active:
                        raise TransactionEnded
                    session.flush()
                    run.before_commit(driver, value)
                except BaseException:
                    if not connection.closed:
                        self._roll_back(session, driver)
                    raise
                finally:
                    event.remove(connection, "commit", _refuse_commit)
                    event.remove(session, "before_commit", refuse_later_commit)
                if session.info.pop(_IS_QUESTION, False):
                    driver.commit()  # past the session's listeners, which may be what has failed
                    return
                try:
                    session.commit()
                except Exception as error:
                    if connection.get_transaction() is None:  # a failed COMMIT would have left it there
                        run.listener_error = error
                    raise

    @staticmethod
    def _roll_back(session: Session, driver: psycopg.Connection[Any]) -> None:
        """Keeps the failure of a rollback from hiding the error that led to it."""
        try:
            driver.rollback()
        except psycopg.Error:
            session.invalidate()

    def ask(self, tx: Session, transaction_id: str) -> Outcome:
        answer: Outcome = tx.connection().exec_driver_sql(ASK, (transaction_id,)).scalar_one()
        tx.info[_IS_QUESTION] = True
        return answer

    def drain(self) -> None:
        with self.sessions() as session:
            session.get_bind().engine.dispose()
