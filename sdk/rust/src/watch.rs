//! `watch`: the changes of tables and collections, as they are committed.

use std::collections::VecDeque;
use std::time::SystemTime;

use serde_json::Value;
use tokio_postgres::Row;
use tokio_postgres::types::Type;

use crate::{Database, Isolation, Result, Tx};

// The subquery fails now if the first read would.
const START: &str = "select coalesce($2, phantom.change_position()), (select count(*) from phantom.changes($1, $2, 0))";
const AWAIT: &str = "select phantom.await_changes($1, $2, '1 s')";
const READ: &str =
    "select position, committed_at, relation::text, operation, old_row, new_row from phantom.changes($1, $2, 500)";

/// One changed row, with its columns as `to_jsonb` gives them. A truncate has neither `before` nor `after`.
#[derive(Clone, Debug)]
pub struct Change {
    /// Give it to [`Database::watch`] to go on behind this change.
    pub position: String,
    /// The same for all changes of a transaction.
    pub committed_at: SystemTime,
    /// As SQL writes it.
    pub table: String,
    /// `insert`, `update`, `delete` or `truncate`.
    pub operation: String,
    /// The row as it was.
    pub before: Option<Value>,
    /// The row as it is now.
    pub after: Option<Value>,
}

impl Change {
    /// Of a collection: the document as it is now, or as it was when it was deleted.
    pub fn document(&self) -> Option<Value> {
        let row = self.after.as_ref().or(self.before.as_ref())?;
        let mut document = row.get("doc")?.as_object()?.clone();
        document.insert("_id".into(), row.get("_id")?.clone());
        Some(document.into())
    }

    fn of(row: &Row) -> Result<Self> {
        Ok(Self {
            position: row.try_get(0)?,
            committed_at: row.try_get(1)?,
            table: row.try_get(2)?,
            operation: row.try_get(3)?,
            before: row.try_get(4)?,
            after: row.try_get(5)?,
        })
    }
}

/// Gives each change once, in the order of the commits, also across changes of the leader.
#[derive(Debug)]
pub struct Watch {
    database: Database,
    tables: String,
    position: String,
    waiting: VecDeque<Change>,
}

impl Database {
    /// Watches tables or collections, named as SQL writes them and divided by commas. They have to keep changes.
    /// `since` is a position, or `oldest`; without it, from now on. Once changes are gone, the error is 72000.
    pub async fn watch(&self, tables: &str, since: Option<&str>) -> Result<Watch> {
        let database = self.read_only().isolation(Isolation::ReadCommitted);
        let position = database.transact(|tx| start(tx, tables, since)).await?;
        Ok(Watch { database, tables: tables.into(), position, waiting: VecDeque::new() })
    }
}

impl Watch {
    /// Waits for the next change. Dropping the future loses none.
    pub async fn next(&mut self) -> Result<Change> {
        loop {
            if let Some(change) = self.waiting.pop_front() {
                self.position.clone_from(&change.position);
                return Ok(change);
            }
            self.waiting = self.database.transact(|tx| read(tx, &self.tables, &self.position)).await?;
        }
    }

    /// Behind the last change that was given out.
    pub fn position(&self) -> &str {
        &self.position
    }
}

async fn start(tx: Tx, tables: &str, since: Option<&str>) -> Result<String> {
    Ok(tx.query_typed_one(START, &[(&tables, Type::TEXT), (&since, Type::TEXT)]).await?.try_get(0)?)
}

async fn read(tx: Tx, tables: &str, since: &str) -> Result<VecDeque<Change>> {
    tx.query_typed(AWAIT, &[(&tables, Type::TEXT), (&since, Type::TEXT)]).await?;
    tx.query_typed(READ, &[(&tables, Type::TEXT), (&since, Type::TEXT)]).await?.iter().map(Change::of).collect()
}
