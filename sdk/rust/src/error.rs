//! The crate's error, which holds the driver's unchanged.

use std::error::Error as StdError;
use std::{io, iter};

use deadpool_postgres::PoolError;
use tokio_postgres::error::DbError;

use crate::rules::{self, CONNECTION_LOST, Kind};

/// A result with this crate's [`Error`].
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// What can go wrong. [`Error::kind`] sorts it.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The driver's error.
    #[error(transparent)]
    Database(#[from] tokio_postgres::Error),
    /// Diesel's error.
    #[cfg(feature = "diesel")]
    #[error(transparent)]
    Diesel(#[from] diesel::result::Error),
    /// A document does not fit its type.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    /// No connection was to be had.
    #[error("no host is available")]
    Unavailable(#[source] Box<dyn StdError + Send + Sync>),
    /// Time ran out and nothing was committed. Holds the last failure.
    #[error("the deadline passed; nothing was committed")]
    DeadlineExceeded(#[source] Option<Box<Error>>),
    /// COMMIT was sent, and no server said in time what became of it.
    #[error("it is not known whether transaction {transaction_id} committed")]
    OutcomeUnknown {
        /// For [`Database::outcome`](crate::Database::outcome).
        transaction_id: String,
    },
    /// `work` committed or rolled back by itself, or ignored an error that had aborted the transaction.
    #[error("work ended the transaction itself, or ignored an error that aborted it")]
    TransactionEnded,
    /// Any other error, such as the program's own: see [`Error::other`].
    #[error(transparent)]
    Other(Box<dyn StdError + Send + Sync>),
}

impl Error {
    /// Wraps an error of the program, for `work` to return.
    pub fn other(error: impl Into<Box<dyn StdError + Send + Sync>>) -> Self {
        Self::Other(error.into())
    }

    /// The kind, which is the same in all SDKs.
    pub fn kind(&self) -> Kind {
        match self {
            Self::DeadlineExceeded(_) => Kind::Timeout,
            Self::OutcomeUnknown { .. } => Kind::UnknownOutcome,
            _ => self.sqlstate().map_or(Kind::Other, |code| rules::kind_of(&code)),
        }
    }

    /// What the server said to tokio-postgres: SQLSTATE, constraint, hint.
    pub fn as_db_error(&self) -> Option<&DbError> {
        match self {
            Self::Database(error) => error.as_db_error(),
            _ => None,
        }
    }

    /// The server's SQLSTATE, also from the sources of [`Error::Other`], or 08006 for a lost connection.
    pub fn sqlstate(&self) -> Option<String> {
        match self {
            Self::Database(error) => sqlstate_of(error).map(String::from),
            #[cfg(feature = "diesel")]
            Self::Diesel(error) => crate::diesel::sqlstate_of(error),
            Self::Unavailable(_) => Some(CONNECTION_LOST.into()),
            Self::Other(error) => iter::successors(Some(&**error as &dyn StdError), |&error| error.source())
                .find_map(|error| error.downcast_ref::<DbError>())
                .map(|error| error.code().code().into()),
            _ => None,
        }
    }
}

pub(crate) fn sqlstate_of(error: &tokio_postgres::Error) -> Option<&str> {
    // The driver has io::Errors for what it cannot encode or parse, too.
    let cause = error.source().and_then(|source| source.downcast_ref::<io::Error>()).map(io::Error::kind);
    let of_network = !matches!(cause, None | Some(io::ErrorKind::InvalidInput | io::ErrorKind::InvalidData));
    error.code().map(|code| code.code()).or((error.is_closed() || of_network).then_some(CONNECTION_LOST))
}

impl From<PoolError> for Error {
    fn from(error: PoolError) -> Self {
        match error {
            PoolError::Backend(error) => Self::Database(error),
            PoolError::Timeout(_) => Self::Unavailable(error.into()),
            _ => Self::other(error),
        }
    }
}
