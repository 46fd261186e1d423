//! Collections of documents. Filters and changes are sent as JSON; the server reads them.

use std::marker::PhantomData;

use deadpool_postgres::ClientWrapper;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use tokio_postgres::types::ToSql;

use crate::ddl::{self, IdType};
use crate::json::to_value;
use crate::{Database, Error, Result, Tx};

/// Options of a collection's methods. The server refuses those that do not apply.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct DocumentOptions(Map<String, Value>);

impl DocumentOptions {
    /// No options.
    pub fn new() -> Self {
        Self::default()
    }

    /// Orders by `path`, up (1) or down (-1). Further calls break ties.
    pub fn sort(mut self, path: &str, direction: i8) -> Self {
        if let Value::Array(paths) = self.0.entry("sort").or_insert(json!([])) {
            paths.push(json!({ path: direction }));
        }
        self
    }

    /// Keeps the paths that have a 1, or all but those that have a 0.
    pub fn fields(self, paths: Value) -> Self {
        self.set("fields", paths)
    }

    /// Leaves out the first documents.
    pub fn skip(self, count: u64) -> Self {
        self.set("skip", count)
    }

    /// Takes at most so many documents. Unlike in MongoDB, 0 takes none.
    pub fn limit(self, count: u64) -> Self {
        self.set("limit", count)
    }

    /// Inserts a document if none matches.
    pub fn upsert(self) -> Self {
        self.set("upsert", true)
    }

    /// Gives the array of conditions for the `$[name]` steps of a change's paths.
    pub fn array_filters(self, filters: Value) -> Self {
        self.set("arrayFilters", filters)
    }

    /// Has `update_one` return the document as it was.
    pub fn give_before(self) -> Self {
        self.set("give", "before")
    }

    fn set(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.0.insert(name.into(), value.into());
        self
    }
}

#[derive(Clone, Debug)]
enum Source<'a> {
    Database(Database),
    Transaction(&'a ClientWrapper),
}

/// A table with `_id` and `doc jsonb`, whose documents are `T` by serde.
/// Each read or write is one statement, which only [`Database::transact`] repeats.
#[derive(Clone, Debug)]
pub struct Collection<'a, T = Value> {
    source: Source<'a>,
    name: String,
    document: PhantomData<fn() -> T>,
}

impl Database {
    /// The collection of this name, as SQL writes it.
    pub fn collection<T>(&self, name: &str) -> Collection<'static, T> {
        Collection { source: Source::Database(self.clone()), name: name.into(), document: PhantomData }
    }
}

impl Tx {
    /// The collection of this name, within the transaction.
    pub fn collection<T>(&self, name: &str) -> Collection<'_, T> {
        Collection { source: Source::Transaction(self), name: name.into(), document: PhantomData }
    }
}

impl<T> Collection<'_, T> {
    /// Creates the collection unless it exists. Documents without an `_id` get one of `id_type`.
    pub async fn create(&self, id_type: IdType) -> Result<()> {
        let name = &self.name;
        match &self.source {
            Source::Transaction(client) => ddl::create_collection(client, name, id_type).await,
            Source::Database(database) => {
                database.transact(|tx| async move { ddl::create_collection(&tx, name, id_type).await }).await
            }
        }
    }

    /// Creates an index unless an equal one exists, and returns its name. Each path ascends (1) or descends (-1).
    pub async fn create_index(&self, keys: &[(&str, i8)]) -> Result<String> {
        self.define_index(keys, false).await
    }

    /// Is [`Collection::create_index`] for an index in which no two documents may share a value.
    pub async fn create_unique_index(&self, keys: &[(&str, i8)]) -> Result<String> {
        self.define_index(keys, true).await
    }

    async fn define_index(&self, keys: &[(&str, i8)], unique: bool) -> Result<String> {
        if keys.is_empty() {
            return Err(Error::other("an index needs at least one path"));
        }
        let name = &self.name;
        let keys: &Value = &keys.iter().map(|&(path, direction)| json!({ path: direction })).collect();
        match &self.source {
            Source::Transaction(client) => ddl::create_index(client, name, keys, unique).await,
            Source::Database(database) => {
                database.transact(|tx| async move { ddl::create_index(&tx, name, keys, unique).await }).await
            }
        }
    }
}

impl<T: Serialize + DeserializeOwned> Collection<'_, T> {
    /// Returns the document's `_id`: a string or a number.
    pub async fn insert(&self, document: &T) -> Result<Value> {
        let documents = Value::Array(vec![to_value(document)?]);
        Ok(self.select("to_jsonb(_id)", "insert", &[documents]).await?.pop().unwrap_or_default())
    }

    /// Inserts all or none. Returns their `_id`s, in order.
    pub async fn insert_many(&self, documents: &[T]) -> Result<Vec<Value>> {
        self.select("to_jsonb(_id)", "insert", &[to_value(documents)?]).await
    }

    /// The document with this `_id`.
    pub async fn get(&self, id: impl Serialize) -> Result<Option<T>> {
        Ok(self.find(json!({"_id": {"$eq": to_value(id)?}}), DocumentOptions::new()).await?.pop())
    }

    /// The documents that match.
    pub async fn find(&self, filter: Value, options: DocumentOptions) -> Result<Vec<T>> {
        self.select("doc", "find", &[filter, options.0.into()]).await
    }

    /// Returns the first match.
    pub async fn find_one(&self, filter: Value, options: DocumentOptions) -> Result<Option<T>> {
        Ok(self.find(filter, options.limit(1)).await?.pop())
    }

    /// Changes all that match. Returns how many matched or were inserted.
    pub async fn update(&self, filter: Value, change: impl Serialize, options: DocumentOptions) -> Result<u64> {
        self.count_rows("update", &[filter, to_value(change)?, options.0.into()]).await
    }

    /// Changes the first match, and returns it.
    pub async fn update_one(
        &self,
        filter: Value,
        change: impl Serialize,
        options: DocumentOptions,
    ) -> Result<Option<T>> {
        let mut options = options.limit(1).0;
        options.entry("give").or_insert("after".into());
        Ok(self.select("doc", "update", &[filter, to_value(change)?, options.into()]).await?.pop())
    }

    /// Deletes all that match. Returns how many.
    pub async fn delete(&self, filter: Value) -> Result<u64> {
        self.count_rows("delete", &[filter]).await
    }

    /// Deletes the first match, and returns it.
    pub async fn delete_one(&self, filter: Value, options: DocumentOptions) -> Result<Option<T>> {
        Ok(self.select("doc", "delete", &[filter, options.give_before().limit(1).0.into()]).await?.pop())
    }

    /// How many documents match.
    pub async fn count(&self, filter: Value) -> Result<u64> {
        self.count_rows("find", &[filter]).await
    }

    /// The different values at `path`, sorted. Arrays count by their elements.
    pub async fn distinct<V: DeserializeOwned>(&self, path: &str, filter: Value) -> Result<Vec<V>> {
        let path = format!("${path}");
        let steps = json!([{"$match": filter}, {"$unwind": path}, {"$group": {"_id": path}}, {"$sort": {"_id": 1}}]);
        self.select("doc -> '_id'", "aggregate", &[steps]).await
    }

    /// Runs an array of steps such as `$match`, `$group` and `$sort`.
    pub async fn aggregate<R: DeserializeOwned>(&self, steps: Value) -> Result<Vec<R>> {
        self.select("doc", "aggregate", &[steps]).await
    }

    async fn count_rows(&self, function: &str, arguments: &[Value]) -> Result<u64> {
        Ok(self.select("to_jsonb(count(*))", function, arguments).await?.pop().unwrap_or(0))
    }

    async fn select<V: DeserializeOwned>(&self, column: &str, function: &str, arguments: &[Value]) -> Result<Vec<V>> {
        let places: Vec<_> = (1..=arguments.len()).map(|number| format!("${number}")).collect();
        let name = ddl::literal(&self.name);
        let query = format!("select {column} from phantom.{function}({name}, {})", places.join(", "));
        let pooled;
        let client: &ClientWrapper = match &self.source {
            Source::Transaction(client) => client,
            Source::Database(database) => {
                pooled = database.pool().get().await?;
                &pooled
            }
        };
        let parameters: Vec<_> = arguments.iter().map(|argument| argument as &(dyn ToSql + Sync)).collect();
        let rows = client.query(&client.prepare_cached(&query).await?, &parameters).await?;
        // The version before an upsert is NULL.
        let values = rows.iter().filter_map(|row| row.try_get::<_, Option<Value>>(0).transpose());
        values.map(|value| Ok(serde_json::from_value(value?)?)).collect()
    }
}
