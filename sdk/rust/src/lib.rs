//! PhantomDB over tokio-postgres: transactions that follow the leader and apply once, and documents.
//!
//! Queries, rows and the server's errors are the driver's own. Start with [`connect`] and [`Database::transact`].

mod collection;
mod database;
mod ddl;
#[cfg(feature = "diesel")]
pub mod diesel;
mod error;
mod hosts;
mod json;
mod rules;
mod run;
pub mod testing;
pub mod timestamp;
mod transaction;
mod watch;

pub use collection::{Collection, DocumentOptions};
pub use database::{Database, Health, Node, Options, connect, connect_tls};
pub use ddl::IdType;
pub use error::{Error, Result};
pub use rules::Kind;
pub use run::{Isolation, Outcome, TransactOptions};
pub use timestamp::Timestamp;
pub use transaction::Tx;
pub use watch::{Change, Watch};
pub use {deadpool_postgres, serde_json::json, tokio_postgres};
