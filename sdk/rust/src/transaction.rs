//! The loop of `transact`.
//!
//! 1. An attempt notes in the `Run` how far it got.
//! 2. After a failure the rules say whether to run again or hand the error on, and whether to ask a server first.
//! 3. After asking, only "aborted" leads to another attempt: even before COMMIT, work may have sent its own.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use deadpool_postgres::{ClientWrapper, Object};
use tokio::time::{sleep, timeout};
use tokio_postgres::types::{ToSql, Type};
use tokio_postgres::{Row, SimpleQueryMessage};

use crate::run::{COMMIT, LAST_QUESTION, Phase, ROLLBACK, Run, SAVEPOINT, error_at_end};
use crate::{Database, Error, Outcome, Result};

/// The connection of a running transaction. Derefs to [`tokio_postgres::Client`].
///
/// If it outlives `work`, the attempt is rolled back, and it can write no more.
#[derive(Debug)]
pub struct Tx(Arc<Lease>);

#[derive(Debug)]
struct Lease {
    connection: Option<Object>,
    reusable: AtomicBool,
}

impl Drop for Lease {
    /// A future that is dropped half-way closes its connection, so that the server rolls back.
    fn drop(&mut self) {
        if !*self.reusable.get_mut() {
            drop(self.connection.take().map(Object::take));
        }
    }
}

impl Deref for Tx {
    type Target = ClientWrapper;

    fn deref(&self) -> &ClientWrapper {
        self.0.connection.as_ref().expect("only drop takes the connection")
    }
}

impl Tx {
    /// Rolls back while another task holds the connection. Its statements fall into a transaction that cannot write,
    /// and the connection closes when it lets go.
    async fn revoke(&self) -> Result<()> {
        self.batch_execute(&format!("{ROLLBACK}; begin read only")).await.map_err(error_at_end)
    }

    async fn end(&self, sql: &str) -> Result<()> {
        let result = self.batch_execute(sql).await.map_err(error_at_end);
        let reusable = match result.as_ref().err().and_then(Error::sqlstate).as_deref() {
            Some("40001") => self.batch_execute("rollback").await.is_ok(), // too common to cost a connection
            _ => result.is_ok(),
        };
        self.0.reusable.store(reusable, Ordering::Relaxed);
        result
    }
}

impl Database {
    /// Calls `work` in a transaction, commits at most once, and returns what `work` gave.
    ///
    /// `work` runs again after a conflict or a lost server, and is dropped at the deadline. Dropping the future
    /// rolls back, unless COMMIT is on its way already.
    ///
    /// # Errors
    /// [`Error::DeadlineExceeded`], [`Error::OutcomeUnknown`], [`Error::TransactionEnded`], or, after a rollback,
    /// the error of `work` or COMMIT.
    pub async fn transact<T, F, R>(&self, mut work: F) -> Result<T>
    where
        F: FnMut(Tx) -> R,
        R: Future<Output = Result<T>>,
    {
        let mut run = Run::new(self.options);
        let mut last_failure = None;
        while !run.is_overdue() {
            let Err(error) = self.timed_attempt(&mut work, &mut run).await else { return Ok(run.into_value()) };
            let step = run.step_after(&error);
            if step.drain {
                self.drain();
            }
            if step.ask && self.has_committed(&mut run).await? {
                return Ok(run.into_value());
            }
            if !step.again {
                return Err(error);
            }
            sleep(run.pause()).await;
            if !matches!(error, Error::DeadlineExceeded(_)) {
                last_failure = Some(Box::new(error));
            }
        }
        Err(Error::DeadlineExceeded(last_failure))
    }

    /// Runs one statement in a transaction of its own, with the retries and errors of [`Database::transact`].
    /// Returns the number of rows that it changed or selected.
    pub async fn execute(&self, sql: &str, parameters: &[&(dyn ToSql + Sync)]) -> Result<u64> {
        self.transact(|tx| async move { Ok(tx.execute(sql, parameters).await?) }).await
    }

    /// Runs one statement as [`Database::execute`] does, and returns its rows.
    pub async fn query(&self, sql: &str, parameters: &[&(dyn ToSql + Sync)]) -> Result<Vec<Row>> {
        self.transact(|tx| async move { Ok(tx.query(sql, parameters).await?) }).await
    }

    /// What became of the transaction that an [`Error::OutcomeUnknown`] names.
    pub async fn outcome(&self, transaction_id: &str) -> Result<Outcome> {
        self.read_only().transact(|tx| ask(tx, transaction_id)).await
    }

    async fn timed_attempt<T, R>(&self, work: impl FnOnce(Tx) -> R, run: &mut Run<T>) -> Result<()>
    where
        R: Future<Output = Result<T>>,
    {
        timeout(run.time_left(), self.attempt(work, run)).await.unwrap_or(Err(Error::DeadlineExceeded(None)))
    }

    async fn attempt<T, R>(&self, work: impl FnOnce(Tx) -> R, run: &mut Run<T>) -> Result<()>
    where
        R: Future<Output = Result<T>>,
    {
        run.phase = Phase::Connecting;
        let tx = Tx(Arc::new(Lease { connection: Some(self.pool().get().await?), reusable: AtomicBool::new(false) }));
        run.phase = Phase::Beginning;
        let id = if run.needs_id() { "select phantom.transaction_id(); " } else { "" };
        let opening = format!("{}; {id}{SAVEPOINT}", run.begin_sql());
        for message in tx.simple_query(&opening).await? {
            if let SimpleQueryMessage::Row(row) = message {
                run.transaction_id = row.try_get(0)?.unwrap_or_default().into();
            }
        }
        run.phase = Phase::Working;
        let worked = work(Tx(tx.0.clone())).await;
        if Arc::strong_count(&tx.0) > 1 {
            let error = worked.err().unwrap_or_else(|| Error::other("work has returned, but its Tx is still in use"));
            return Err(run.after_rollback(error, tx.revoke().await));
        }
        match worked.and_then(|value| run.before_commit(value)) {
            Ok(()) => tx.end(COMMIT).await,
            Err(error) => Err(run.after_rollback(error, tx.end(ROLLBACK).await)),
        }
    }

    async fn has_committed<T>(&self, run: &mut Run<T>) -> Result<bool> {
        let mut outcome = Outcome::InProgress;
        while outcome == Outcome::InProgress && !run.is_overdue() {
            outcome = self.ask_once(&run.transaction_id, run.time_left()).await;
            if outcome == Outcome::InProgress {
                sleep(run.pause()).await;
            }
        }
        if outcome == Outcome::InProgress && !run.sent_commit() {
            outcome = self.ask_once(&run.transaction_id, LAST_QUESTION).await;
        }
        run.is_committed(outcome)
    }

    async fn ask_once(&self, transaction_id: &str, limit: Duration) -> Outcome {
        let mut question = Run::new(self.read_only().within(limit).options);
        if self.timed_attempt(|tx| ask(tx, transaction_id), &mut question).await.is_ok() {
            return question.into_value();
        }
        self.drain();
        Outcome::InProgress // handed on, the error would read as "nothing was committed"
    }

    fn drain(&self) {
        self.pool().retain(|_, _| false);
    }
}

async fn ask(tx: Tx, transaction_id: &str) -> Result<Outcome> {
    let row = tx.query_typed_one("select phantom.transaction_status($1)", &[(&transaction_id, Type::TEXT)]).await?;
    Ok(Outcome::from_status(row.try_get(0)?))
}
