//! Creates collections and indexes with the queries of ddl.json, which all SDKs share.

use std::sync::LazyLock;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio_postgres::Client;
use tokio_postgres::types::Type;

use crate::Result;

/// The type of a collection's `_id`.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum IdType {
    /// Any string. A document without one gets a time-ordered UUID.
    #[default]
    Text,
    /// An integer. A document without one gets the next number.
    Bigint,
    /// A UUID. A document without one gets a time-ordered one.
    Uuid,
}

#[derive(Deserialize)]
struct Queries {
    create_collection: Vec<String>,
    create_index: Vec<String>,
}

static QUERIES: LazyLock<Queries> =
    LazyLock::new(|| serde_json::from_str(include_str!("ddl.json")).expect("ddl.json is part of the crate"));

/// Quotes text as a SQL string.
pub(crate) fn literal(text: &str) -> String {
    format!("E'{}'", text.replace('\\', "\\\\").replace('\'', "''"))
}

pub(crate) async fn create_collection(client: &Client, name: &str, id_type: IdType) -> Result<()> {
    define(client, &QUERIES.create_collection, name, json!({"id_type": id_type})).await?;
    check(client, name, &Value::Null).await
}

/// Returns the name of the index.
pub(crate) async fn create_index(client: &Client, name: &str, keys: &Value, unique: bool) -> Result<String> {
    check(client, name, keys).await?;
    define(client, &QUERIES.create_index, name, json!({"keys": keys, "unique": unique})).await
}

/// Reads nothing, but fails unless the table is a collection and the paths are valid.
async fn check(client: &Client, name: &str, keys: &Value) -> Result<()> {
    let query = format!("select doc from phantom.find({}, '{{}}', $1)", literal(name));
    client.query_typed(&query, &[(&json!({"sort": keys, "limit": 0}), Type::JSONB)]).await?;
    Ok(())
}

/// Runs the DDL that the query returns, if any. Returns the object's name.
async fn define(client: &Client, query: &[String], name: &str, request: Value) -> Result<String> {
    let row =
        client.query_typed_one(&query.join("\n"), &[(&name, Type::TEXT), (&request.to_string(), Type::TEXT)]).await?;
    if let Some(statement) = row.try_get(0)? {
        client.batch_execute(statement).await?;
    }
    Ok(row.try_get(1)?)
}
