//! The loop of `transact`.
//!
//! 1. An attempt notes in the `Run` how far it got.
//! 2. After a failure the rules say: hand the error on, run again, or ask what became of the COMMIT.
//! 3. After asking, only "aborted" leads to another attempt.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use deadpool_postgres::{ClientWrapper, Object};
use tokio::time::{sleep, timeout};
use tokio_postgres::SimpleQueryMessage;
use tokio_postgres::types::Type;

use crate::rules::Action;
use crate::run::{Phase, Run};
use crate::{Database, Error, Outcome, Result};

/// The connection of a running transaction. Derefs to [`tokio_postgres::Client`]. Do not keep it beyond `work`.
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
    /// Runs `sql`, which names the opening's savepoint and then ends the transaction. The driver hides a connection's
    /// status, so the savepoint is what shows that this is still the same transaction, and alive.
    async fn end(&self, sql: &str) -> Result<()> {
        let result = self.batch_execute(sql).await.map_err(Error::from);
        let reusable = match result.as_ref().err().and_then(Error::sqlstate).as_deref() {
            Some("25P01" | "25P02" | "3B001") => return Err(Error::TransactionEnded),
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
            match step.action {
                Action::Fail => return Err(error),
                Action::Ask if self.has_committed(&mut run).await? => return Ok(run.into_value()),
                _ => sleep(run.pause()).await,
            }
            if !matches!(error, Error::DeadlineExceeded(_)) {
                last_failure = Some(Box::new(error));
            }
        }
        Err(Error::DeadlineExceeded(last_failure))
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
        let opening = format!("{}; {id}savepoint phantomdb_transact", run.begin_sql());
        for message in tx.simple_query(&opening).await? {
            if let SimpleQueryMessage::Row(row) = message {
                run.transaction_id = row.try_get(0)?.unwrap_or_default().into();
            }
        }
        run.phase = Phase::Working;
        match work(Tx(tx.0.clone())).await.and_then(|value| run.before_commit(value)) {
            Ok(()) => tx.end("release phantomdb_transact; commit").await,
            Err(error) => match tx.end("rollback to phantomdb_transact; rollback").await {
                Err(Error::TransactionEnded) => Err(Error::TransactionEnded), // it may have committed: never again
                _ => Err(error),
            },
        }
    }

    async fn has_committed<T>(&self, run: &mut Run<T>) -> Result<bool> {
        let id = run.transaction_id.clone();
        let mut outcome = Outcome::InProgress;
        while outcome == Outcome::InProgress && !run.is_overdue() {
            sleep(run.pause()).await;
            let mut question = Run::new(self.read_only().within(run.time_left()).options);
            match self.timed_attempt(|tx| ask(tx, &id), &mut question).await {
                Ok(()) => outcome = question.into_value(),
                Err(_) => self.drain(), // handed on, the error would read as "nothing was committed"
            }
        }
        run.is_committed(outcome)
    }

    fn drain(&self) {
        self.pool().retain(|_, _| false);
    }
}

async fn ask(tx: Tx, transaction_id: &str) -> Result<Outcome> {
    let row = tx.query_typed_one("select phantom.transaction_status($1)", &[(&transaction_id, Type::TEXT)]).await?;
    Ok(Outcome::from_status(row.try_get(0)?))
}
