//! The runner of the Rust SDK: conform tokio|diesel. See ../README.md.

mod documents;
mod hunt;

use std::io;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::time::Duration;

use diesel::connection::SimpleConnection;
use diesel::r2d2::ConnectionManager;
use diesel::sql_types::Text;
use diesel::{PgConnection, RunQueryDsl};
use phantomdb::diesel::{Pool, transact_with};
use phantomdb::tokio_postgres::types::ToSql;
use phantomdb::{Database, Error, Isolation, Options, Result, TransactOptions, Tx};
use serde_json::{Map, Value, json};
use tokio::sync::{Mutex, Notify};

use crate::documents::documents;

const NAP: Duration = Duration::from_millis(300);

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Request {
    op: String,
    url: String,
    size: u32,
    clients: Vec<Vec<String>>,
    times: usize,
    deadline: f64,
    isolation: Option<String>,
    read_only: bool,
    id: String,
    to: String,
    sql: String,
    parameters: Vec<String>,
    documents: String,
    name: String,
    since: Option<String>,
    arguments: Value,
    options: Map<String, Value>,
    within: Option<String>,
    program: String,
    setup: String,
    seeds: u64,
}

#[derive(Clone)]
enum Backend {
    Tokio(Database),
    Diesel(Pool),
}

#[tokio::main]
async fn main() -> Result<()> {
    let mut backend = None;
    for line in io::stdin().lines() {
        let request = serde_json::from_str(&line.map_err(Error::other)?)?;
        println!("{}", answer(obey(&request, &mut backend).await));
    }
    Ok(())
}

fn answer(result: Result<Value>) -> Value {
    let error = match result {
        Ok(value) => return json!({"value": value}),
        Err(error) => error,
    };
    let mut fields =
        json!({"kind": error.kind(), "sqlstate": error.sqlstate(), "message": format!("{error}: {error:?}")});
    if let Some(server) = error.as_db_error() {
        fields["constraint"] = json!(server.constraint());
        fields["hint"] = json!(server.hint());
    }
    if let Error::OutcomeUnknown { transaction_id } = error {
        fields["transaction_id"] = json!(transaction_id);
    }
    json!({"error": fields})
}

fn thrown() -> Error {
    Error::other(io::Error::new(io::ErrorKind::ConnectionReset, "thrown by work"))
}

async fn obey(request: &Request, backend: &mut Option<Backend>) -> Result<Value> {
    let parameters: Vec<_> = request.parameters.iter().map(|text| text as &(dyn ToSql + Sync)).collect();
    match (request.op.as_str(), &*backend) {
        ("connect", _) => {
            *backend = Some(connect(request).await?);
            Ok(Value::Null)
        }
        ("hunt", _) => hunt::hunt(&request.program, &request.setup, request.seeds).await.map(|()| Value::Null),
        ("transact", Some(backend)) => Ok(transact(request, backend).await),
        ("outcome", Some(Backend::Tokio(db))) => {
            Ok(json!(format!("{:?}", db.outcome(&request.id).await?).to_lowercase()))
        }
        ("health", Some(Backend::Tokio(db))) => {
            let health = db.within(Duration::from_secs_f64(request.deadline)).health().await;
            Ok(json!({"ok": health.ok, "leader": health.leader, "nodes": health.nodes.len(),
                      "connections": health.connections, "idle": health.idle}))
        }
        ("watch", Some(Backend::Tokio(db))) => {
            let mut watch = db.watch(&request.name, request.since.as_deref()).await?;
            let mut changes = Vec::new();
            for _ in 0..request.times {
                let change = watch.next().await?;
                changes.push(json!([change.table, change.operation, change.before, change.after, change.document()]));
            }
            Ok(json!({"changes": changes, "position": watch.position()}))
        }
        ("execute", Some(Backend::Tokio(db))) => Ok(db.execute(&request.sql, &parameters).await?.into()),
        ("select", Some(Backend::Tokio(db))) => {
            Ok(db.query(&request.sql, &parameters).await?.iter().map(|row| row.get::<_, String>(0)).collect())
        }
        ("copy", Some(Backend::Tokio(db))) => {
            let collection = db.collection::<Value>(&request.name);
            let mut document = collection.get(&request.id).await?.unwrap_or_default();
            document["_id"] = json!(request.to);
            collection.insert(&document).await
        }
        ("documents", Some(Backend::Tokio(db))) => {
            let Some(ending) = &request.within else { return documents(request, db.collection(&request.name)).await };
            db.transact(async |tx| {
                let value = documents(request, tx.collection(&request.name)).await?;
                if ending == "throw" { Err(thrown()) } else { Ok(value) }
            })
            .await
        }
        (op, _) => panic!("cannot {op}"),
    }
}

async fn connect(request: &Request) -> Result<Backend> {
    if std::env::args().any(|argument| argument == "diesel") {
        let connections = ConnectionManager::new(format!("{}&target_session_attrs=read-write", request.url));
        let pool = Pool::builder().max_size(request.size).test_on_check_out(false).build(connections);
        return pool.map(Backend::Diesel).map_err(Error::other);
    }
    let options = Options { max_size: request.size as usize, ..Options::default() };
    phantomdb::connect(&request.url, options).await.map(Backend::Tokio)
}

async fn transact(request: &Request, backend: &Backend) -> Value {
    let isolation = request.isolation.as_deref().map(|name| match name {
        "serializable" => Isolation::Serializable,
        "repeatable read" => Isolation::RepeatableRead,
        _ => Isolation::ReadCommitted,
    });
    let options = TransactOptions {
        deadline: Duration::from_secs_f64(request.deadline),
        isolation,
        read_only: request.read_only,
    };
    let mut clients = tokio::task::JoinSet::new();
    for statements in request.clients.clone() {
        let (backend, times) = (backend.clone(), request.times);
        clients.spawn(async move {
            let mut results = Vec::new();
            for _ in 0..times {
                let script = Script { statements: statements.clone(), ..Script::default() };
                let mut result = answer(script.run(&backend, options).await.map(Value::from));
                result["attempts"] = json!(script.attempts.into_inner());
                results.push(result);
            }
            results
        });
    }
    json!(clients.join_all().await)
}

#[derive(Default)]
struct Script {
    statements: Vec<String>,
    attempts: AtomicU32,
    cancelled: Notify,
    kept: Mutex<Option<Tx>>,
}

impl Script {
    async fn run(&self, backend: &Backend, options: TransactOptions) -> Result<String> {
        let db = match backend {
            Backend::Tokio(db) => db.with(options),
            Backend::Diesel(pool) => {
                return tokio::task::block_in_place(|| transact_with(pool, options, |tx| self.play_blocking(tx)));
            }
        };
        tokio::select! {
            result = db.transact(async |tx| self.play_and_keep(tx).await) => result,
            () = self.cancelled.notified() => Err(Error::other("cancelled")),
        }
    }

    async fn play_and_keep(&self, tx: Tx) -> Result<String> {
        let result = self.play(&tx).await;
        if result.is_err() && self.statements.iter().any(|statement| statement.starts_with("stale ")) {
            *self.kept.lock().await = Some(tx);
        }
        result
    }

    async fn play(&self, tx: &Tx) -> Result<String> {
        self.attempts.fetch_add(1, Relaxed);
        let mut value = String::new();
        for statement in &self.statements {
            match statement.split_once(' ').unwrap_or((statement, "")) {
                ("throw", _) => return Err(thrown()),
                ("cancel", _) => {
                    self.cancelled.notify_one();
                    std::future::pending().await
                }
                ("sleep", _) => tokio::time::sleep(NAP).await,
                ("stale", sql) => {
                    if let Some(kept) = self.kept.lock().await.take() {
                        drop(kept.batch_execute(sql).await);
                    }
                }
                ("try", sql) => drop(tx.batch_execute(sql).await),
                ("select", _) => value = tx.query_one(statement, &[]).await?.get(0),
                _ => tx.batch_execute(statement).await?,
            }
        }
        Ok(value)
    }

    fn play_blocking(&self, tx: &mut PgConnection) -> Result<String> {
        self.attempts.fetch_add(1, Relaxed);
        let mut value = String::new();
        for statement in &self.statements {
            match statement.split_once(' ').unwrap_or((statement, "")) {
                ("throw", _) => return Err(thrown()),
                ("sleep", _) => std::thread::sleep(NAP),
                ("try", sql) => drop(tx.batch_execute(sql)),
                ("select", _) => value = diesel::dsl::sql::<Text>(statement).get_result(tx)?,
                _ => tx.batch_execute(statement)?,
            }
        }
        Ok(value)
    }
}
