//! A blocking `transact` for Diesel's `PgConnection`.
//!
//! libpq finds the leader: `postgresql://app@db1,db2,db3/shop?target_session_attrs=read-write&connect_timeout=5`.
//! Diesel hides the socket, so the deadline cannot end a wait for a server that has fallen silent; libpq's
//! `tcp_user_timeout` and `keepalives_idle` bound that for a machine that is gone.

use std::thread::sleep;

use diesel::connection::{AnsiTransactionManager, TransactionManager};
use diesel::prelude::*;
use diesel::r2d2::{ConnectionManager, PooledConnection};
use diesel::result::{DatabaseErrorKind, Error as DieselError};

use crate::rules::{Action, CONNECTION_LOST};
use crate::run::{Phase, Run};
use crate::{Error, Outcome, Result, TransactOptions};

/// Diesel's usual pool.
pub type Pool = diesel::r2d2::Pool<ConnectionManager<PgConnection>>;

mod functions {
    use diesel::define_sql_function;
    use diesel::sql_types::{Bool, Text};

    define_sql_function!(#[sql_name = "phantom.transaction_id"] fn transaction_id() -> Text);
    define_sql_function!(#[sql_name = "phantom.transaction_status"] fn transaction_status(id: Text) -> Nullable<Text>);
    define_sql_function!(fn current_setting(name: Text, missing_ok: Bool) -> Nullable<Text>);
}

/// A setting that lasts as long as the transaction that `transact` began.
const MARK: &str = "transact.is_open";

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
        match step.action {
            Action::Fail => return Err(error),
            Action::Ask if has_committed(pool, &mut run)? => return Ok(run.into_value()),
            _ => sleep(run.pause()),
        }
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

fn acquire<T>(pool: &Pool, run: &Run<T>) -> Result<PooledConnection<ConnectionManager<PgConnection>>> {
    pool.get_timeout(run.time_left()).map_err(|error| Error::Unavailable(error.into()))
}

fn attempt<T>(pool: &Pool, work: impl FnOnce(&mut PgConnection) -> Result<T>, run: &mut Run<T>) -> Result<()> {
    run.phase = Phase::Connecting;
    let connection = &mut *acquire(pool, run)?;
    run.phase = Phase::Beginning;
    let begin = format!("{}; set local {MARK} = 'yes'", run.begin_sql());
    AnsiTransactionManager::begin_transaction_sql(connection, &begin).inspect_err(|_| discard(connection))?;
    run.phase = Phase::Working;
    let worked = work(connection);
    // The id is asked for last, so that the same round trip shows whether the transaction is still alive.
    let ready = match (worked, identify(connection, run.needs_id())) {
        (Ok(value), Ok(id)) => {
            run.transaction_id = id;
            run.before_commit(value)
        }
        (_, Err(Error::TransactionEnded)) => Err(Error::TransactionEnded),
        (Ok(_), Err(error)) if error.sqlstate().as_deref() == Some("25P02") => Err(Error::TransactionEnded),
        // Diesel does not name every lost connection as one, but then the second query has failed without a SQLSTATE.
        (Ok(_) | Err(Error::Diesel(_)), Err(error)) if error.sqlstate().is_none_or(|code| code == CONNECTION_LOST) => {
            Err(Error::Unavailable(error.into()))
        }
        (Err(error), _) | (_, Err(error)) => Err(error),
    };
    if ready.is_err() && AnsiTransactionManager::rollback_transaction(connection).is_err() {
        discard(connection);
    }
    ready?;
    Ok(AnsiTransactionManager::commit_transaction(connection)?)
}

fn identify(connection: &mut PgConnection, needs_id: bool) -> Result<String> {
    let mark = functions::current_setting(MARK, true);
    let (mark, id): (Option<String>, String) = if needs_id {
        diesel::select((mark, functions::transaction_id())).get_result(connection)?
    } else {
        (diesel::select(mark).get_result(connection)?, String::new())
    };
    if mark.as_deref() == Some("yes") { Ok(id) } else { Err(Error::TransactionEnded) }
}

fn has_committed<T>(pool: &Pool, run: &mut Run<T>) -> Result<bool> {
    let mut answer = Outcome::InProgress;
    while answer == Outcome::InProgress && !run.is_overdue() {
        sleep(run.pause());
        match acquire(pool, run).and_then(|mut connection| outcome(&mut connection, &run.transaction_id)) {
            Ok(outcome) => answer = outcome,
            Err(_) => drain(pool), // handed on, the error would read as "nothing was committed"
        }
    }
    run.is_committed(answer)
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
