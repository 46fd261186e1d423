//! What the async and the blocking `transact` share: options, the progress of an attempt, pauses.

use std::time::{Duration, Instant};

use crate::rules::{self, CONNECTION_LOST, Step};
use crate::{Error, Result};

/// The time past the deadline to learn whether `work` has committed by itself.
pub(crate) const LAST_QUESTION: Duration = Duration::from_secs(1);

// The drivers hide a connection's status, so a savepoint shows that the transaction is still the same, and alive.
pub(crate) const SAVEPOINT: &str = "savepoint phantomdb_transact";
pub(crate) const COMMIT: &str = "release phantomdb_transact; commit";
pub(crate) const ROLLBACK: &str = "rollback to phantomdb_transact; rollback";

/// What a failure of [`COMMIT`] or [`ROLLBACK`] means.
pub(crate) fn error_at_end(error: impl Into<Error>) -> Error {
    let error = error.into();
    if matches!(error.sqlstate().as_deref(), Some("25P01" | "25P02" | "3B001")) {
        Error::TransactionEnded
    } else {
        error
    }
}

/// The isolation level of a transaction.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Isolation {
    /// Each statement has a snapshot of its own.
    ReadCommitted,
    /// All statements share one snapshot.
    RepeatableRead,
    /// As if transactions ran one after another.
    Serializable,
}

/// How `transact` runs.
#[derive(Clone, Copy, Debug)]
pub struct TransactOptions {
    /// For all attempts together; 30 seconds by default.
    pub deadline: Duration,
    /// By default the session's.
    pub isolation: Option<Isolation>,
    /// A transaction that cannot write, and so may always run again.
    pub read_only: bool,
}

impl Default for TransactOptions {
    fn default() -> Self {
        Self { deadline: Duration::from_secs(30), isolation: None, read_only: false }
    }
}

/// What became of a transaction.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Outcome {
    /// It was applied.
    Committed,
    /// It was not applied, and never will be.
    Aborted,
    /// It has not ended yet.
    InProgress,
    /// It is too long ago: servers remember for a day.
    Unknown,
}

impl Outcome {
    pub(crate) fn from_status(status: Option<&str>) -> Self {
        match status {
            Some("committed") => Self::Committed,
            Some("aborted") => Self::Aborted,
            Some("in progress") => Self::InProgress,
            _ => Self::Unknown,
        }
    }
}

/// How far an attempt got. The last phase holds what `work` gave.
pub(crate) enum Phase<T> {
    Connecting,
    Beginning,
    Working,
    RolledBack,
    Committing(T),
}

/// One call of `transact`.
pub(crate) struct Run<T> {
    pub phase: Phase<T>,
    pub transaction_id: String,
    options: TransactOptions,
    started: Instant,
    longest_pause: Duration,
}

impl<T> Run<T> {
    pub fn new(options: TransactOptions) -> Self {
        Self {
            phase: Phase::Connecting,
            transaction_id: String::new(),
            options,
            started: Instant::now(),
            longest_pause: Duration::from_millis(5),
        }
    }

    pub fn time_left(&self) -> Duration {
        // The server's timeouts are 32 bits of milliseconds.
        self.options.deadline.saturating_sub(self.started.elapsed()).min(Duration::from_secs(2_000_000))
    }

    pub fn is_overdue(&self) -> bool {
        self.time_left().is_zero()
    }

    pub fn begin_sql(&self) -> String {
        let isolation = match self.options.isolation {
            Some(Isolation::ReadCommitted) => " isolation level read committed",
            Some(Isolation::RepeatableRead) => " isolation level repeatable read",
            Some(Isolation::Serializable) => " isolation level serializable",
            None => "",
        };
        let access = if self.options.read_only { " read only" } else { "" };
        let timeout_ms = self.time_left().as_millis() + 1;
        format!(
            "begin{isolation}{access}; set local statement_timeout = {timeout_ms}; \
             set local idle_in_transaction_session_timeout = {timeout_ms}"
        )
    }

    pub fn needs_id(&self) -> bool {
        !self.options.read_only
    }

    pub fn before_commit(&mut self, value: T) -> Result<()> {
        if self.is_overdue() {
            return Err(Error::DeadlineExceeded(None));
        }
        self.phase = Phase::Committing(value);
        Ok(())
    }

    /// The attempt's error, from that of `work` and the answer to [`ROLLBACK`].
    pub fn after_rollback(&mut self, error: Error, rollback: Result<()>) -> Error {
        match rollback {
            Ok(()) => self.phase = Phase::RolledBack,
            Err(Error::TransactionEnded) => return Error::TransactionEnded, // it may have committed: never again
            Err(_) => {}
        }
        error
    }

    pub fn sent_commit(&self) -> bool {
        matches!(self.phase, Phase::Committing(_))
    }

    pub fn step_after(&self, error: &Error) -> Step {
        let sent_commit = self.sent_commit();
        let sqlstate = match error {
            Error::TransactionEnded => None,
            Error::DeadlineExceeded(_) if self.is_overdue() => Some(CONNECTION_LOST.into()),
            _ => error.sqlstate().or(sent_commit.then(|| CONNECTION_LOST.into())),
        };
        let mut step = rules::next_step(&sqlstate.unwrap_or_default(), sent_commit, self.options.read_only);
        let is_in_doubt = matches!(self.phase, Phase::Working) || (sent_commit && step.ask);
        step.ask = is_in_doubt && self.needs_id() && !matches!(error, Error::TransactionEnded);
        // Slow work and a busy pool say nothing against the server.
        step.drain &=
            !(self.is_overdue() && matches!(self.phase, Phase::Connecting | Phase::Working | Phase::RolledBack));
        step
    }

    /// The next pause, which tends to be longer than the last.
    pub fn pause(&mut self) -> Duration {
        self.longest_pause = (2 * self.longest_pause).min(Duration::from_secs(1));
        self.longest_pause.mul_f64(fastrand::f64()).min(self.time_left())
    }

    pub fn is_committed(&self, outcome: Outcome) -> Result<bool> {
        match outcome {
            Outcome::Committed if !self.sent_commit() => Err(Error::TransactionEnded),
            Outcome::InProgress if !self.sent_commit() => Ok(false), // the deadline has passed
            Outcome::Committed => Ok(true),
            Outcome::Aborted => Ok(false),
            _ => Err(Error::OutcomeUnknown { transaction_id: self.transaction_id.clone() }),
        }
    }

    pub fn into_value(self) -> T {
        let Phase::Committing(value) = self.phase else { unreachable!("nothing commits before work has returned") };
        value
    }
}
