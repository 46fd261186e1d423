//! A blocking `transact` for Diesel's `PgConnection`.
//!
//! libpq finds the leader: `postgresql://app@db1,db2,db3/shop?target_session_attrs=read-write&connect_timeout=5`.
//! Diesel hides the socket, so the deadline cannot end a wait for a server that has fallen silent; libpq's
//! `tcp_user_timeout` and `keepalives_idle` bound that for a machine that is gone.

use std::thread::sleep;
use std::time::Duration;

use diesel::connection::{AnsiTransactionManager, SimpleConnection, TransactionManager};
use diesel::prelude::*;
use diesel::r2d2::ConnectionManager;
use diesel::result::{DatabaseErrorKind, Error as DieselError};

use crate::rules::CONNECTION_LOST;
use crate::run::{COMMIT, LAST_QUESTION, Phase, ROLLBACK, Run, SAVEPOINT, error_at_end};
use crate::{Error, Outcome, Result, TransactOptions};

/// Diesel's usual pool.
pub type Pool = diesel::r2d2::Pool<ConnectionManager<PgConnection>>;

mod functions {
    use diesel::define_sql_function;
    use diesel::sql_types::Text;

    define_sql_function!(#[sql_name = "phantom.transaction_id"] fn transaction_id() -> Text);
    define_sql_function!(#[sql_name = "phantom.transaction_status"] fn transaction_status(id: Text) -> Nullable<Text>);
}

/// As [`Database::transact`](crate::Database::transact), with the default options.
pub fn transact<T>(pool: &Pool, work: impl FnMut(&mut PgConnection) -> Result<T>) -> Result<T> {
    transact_with(pool, TransactOptions::default(), work)
}

/// [`transact`] with a deadline, an isolation level, or read-only.
pub fn transact_with<T>(
    pool: &Pool,
    options: TransactOptions,
    mut work: impl FnMut(&mut PgConnection) -> Result<T>,
) -> Result<T> {
    let mut run = Run::new(options);
    loop {
        let Err(error) = attempt(pool, &mut work, &mut run) else { return Ok(run.into_value()) };
        let step = run.step_after(&error);
        if step.drain {
            drain(pool);
        }
        if step.ask && has_committed(pool, &mut run)? {
            return Ok(run.into_value());
        }
        if !step.again {
            return Err(error);
        }
        sleep(run.pause());
        if run.is_overdue() {
            return Err(Error::DeadlineExceeded(Some(Box::new(error))));
        }
    }
}

/// What became of the transaction that an [`Error::OutcomeUnknown`] names.
pub fn outcome(connection: &mut PgConnection, transaction_id: &str) -> Result<Outcome> {
    let status: Option<String> =
        diesel::select(functions::transaction_status(transaction_id)).get_result(connection)?;
    Ok(Outcome::from_status(status.as_deref()))
}

fn attempt<T>(pool: &Pool, work: impl FnOnce(&mut PgConnection) -> Result<T>, run: &mut Run<T>) -> Result<()> {
    run.phase = Phase::Connecting;
    let connection = &mut *pool.get_timeout(run.time_left()).map_err(|error| Error::Unavailable(error.into()))?;
    run.phase = Phase::Beginning;
    if let Err(error) = begin(connection, run) {
        discard(connection);
        return Err(if is_lost(&error) { Error::Unavailable(error.into()) } else { error });
    }
    run.phase = Phase::Working;
    let Err(error) = work(connection).and_then(|value| run.before_commit(value)) else {
        return end(connection, COMMIT);
    };
    match end(connection, ROLLBACK) {
        Err(failure) if is_lost(&failure) && matches!(error, Error::Diesel(_)) => Err(Error::Unavailable(error.into())),
        rollback => Err(run.after_rollback(error, rollback)),
    }
}

/// Diesel does not name every lost connection as one, but nothing else fails our own statements without a SQLSTATE.
fn is_lost(error: &Error) -> bool {
    matches!(error, Error::Diesel(_)) && error.sqlstate().is_none_or(|code| code == CONNECTION_LOST)
}

fn begin<T>(connection: &mut PgConnection, run: &mut Run<T>) -> Result<()> {
    AnsiTransactionManager::begin_transaction_sql(connection, &format!("{}; {SAVEPOINT}", run.begin_sql()))?;
    if run.needs_id() {
        run.transaction_id = diesel::select(functions::transaction_id()).get_result(connection)?;
    }
    Ok(())
}

/// Diesel takes no SQL of ours to end a transaction, so it is told afterwards that none is open.
fn end(connection: &mut PgConnection, sql: &str) -> Result<()> {
    let result = connection.batch_execute(sql).map_err(error_at_end);
    if result.is_ok() || connection.batch_execute("rollback").is_ok() {
        *AnsiTransactionManager::transaction_manager_status_mut(connection) = Default::default();
    } else {
        discard(connection);
    }
    result
}

fn has_committed<T>(pool: &Pool, run: &mut Run<T>) -> Result<bool> {
    let mut answer = Outcome::InProgress;
    while answer == Outcome::InProgress && !run.is_overdue() {
        answer = ask_once(pool, &run.transaction_id, run.time_left());
        if answer == Outcome::InProgress {
            sleep(run.pause());
        }
    }
    if answer == Outcome::InProgress && !run.sent_commit() {
        answer = ask_once(pool, &run.transaction_id, LAST_QUESTION);
    }
    run.is_committed(answer)
}

fn ask_once(pool: &Pool, transaction_id: &str, limit: Duration) -> Outcome {
    let answer = pool.get_timeout(limit).ok().and_then(|mut connection| outcome(&mut connection, transaction_id).ok());
    answer.unwrap_or_else(|| {
        drain(pool);
        Outcome::InProgress // handed on, the error would read as "nothing was committed"
    })
}

/// Has the pool close the connection when it comes back.
fn discard(connection: &mut PgConnection) {
    AnsiTransactionManager::transaction_manager_status_mut(connection).set_in_error();
}

fn drain(pool: &Pool) {
    let idle: Vec<_> = (0..pool.state().idle_connections).map_while(|_| pool.try_get()).collect();
    for mut connection in idle {
        discard(&mut connection);
    }
}

pub(crate) fn sqlstate_of(error: &DieselError) -> Option<String> {
    match error {
        DieselError::RollbackErrorOnCommit { commit_error, .. } => sqlstate_of(commit_error),
        DieselError::DatabaseError(kind, details) => {
            let is_lost = matches!(kind, DatabaseErrorKind::ClosedConnection | DatabaseErrorKind::UnableToSendCommand);
            details.sqlstate().map(|code| code.to_string()).or(is_lost.then(|| CONNECTION_LOST.into()))
        }
        _ => None,
    }
}
