//! `connect`, and what it gives.

use std::time::{Duration, Instant};

use deadpool_postgres::{ConfigConnectImpl, Hook, HookError, Manager, ManagerConfig, Pool, Runtime};
use tokio_postgres::config::{LoadBalanceHosts, TargetSessionAttrs};
use tokio_postgres::tls::{MakeTlsConnect, TlsConnect};
use tokio_postgres::{Config, NoTls, Row, Socket};

use crate::hosts::{EachHost, timeout_for_all};
use crate::{Error, Isolation, Result, TransactOptions, Tx};

/// Options of the pool.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// At most so many connections; 10 by default.
    pub max_size: usize,
    /// An older connection is not used again; an hour by default.
    pub max_lifetime: Duration,
    /// Nor is one that was unused for so long; ten minutes by default.
    pub max_idle: Duration,
}

impl Default for Options {
    fn default() -> Self {
        Self { max_size: 10, max_lifetime: Duration::from_secs(3600), max_idle: Duration::from_secs(600) }
    }
}

/// Opens a pool on `postgresql://user@host1,host2,host3/database`, without TLS. Fails if no host takes a connection.
pub async fn connect(url: &str, options: Options) -> Result<Database> {
    connect_tls(url, options, NoTls).await
}

/// [`connect`] with one of tokio-postgres's TLS connectors.
pub async fn connect_tls<T>(url: &str, options: Options, tls: T) -> Result<Database>
where
    T: MakeTlsConnect<Socket> + Clone + Send + Sync + 'static,
    T::Stream: Send + Sync,
    T::TlsConnect: Send + Sync,
    <T::TlsConnect as TlsConnect<Socket>>::Future: Send,
{
    let mut config: Config = url.parse()?;
    if !url.contains("target_session_attrs") {
        config.target_session_attrs(TargetSessionAttrs::ReadWrite);
    }
    if !url.contains("load_balance_hosts") {
        config.load_balance_hosts(LoadBalanceHosts::Random);
    }
    let create_timeout = timeout_for_all(&config);
    let pool =
        Pool::builder(Manager::from_connect(config, EachHost(ConfigConnectImpl { tls }), ManagerConfig::default()))
            .runtime(Runtime::Tokio1)
            .max_size(options.max_size)
            .create_timeout(Some(create_timeout))
            .pre_recycle(Hook::sync_fn(move |_, metrics| {
                let is_fresh = metrics.age() < options.max_lifetime && metrics.last_used() < options.max_idle;
                if is_fresh { Ok(()) } else { Err(HookError::message("too old")) }
            }))
            .build()
            .map_err(Error::other)?;
    drop(pool.get().await?);
    Ok(Database { pool, options: TransactOptions::default() })
}

/// A pool of connections to whichever node leads, and options for its transactions. Clones share the pool.
#[derive(Clone, Debug)]
pub struct Database {
    pool: Pool,
    pub(crate) options: TransactOptions,
}

/// A member of the cluster.
#[derive(Clone, Debug)]
pub struct Node {
    /// Its number.
    pub id: i64,
    /// `leader`, `follower` or `learner`.
    pub role: String,
    /// Where clients reach it.
    pub address: Option<String>,
    /// Whether the node that answered hears from it.
    pub reachable: bool,
    /// Entries of the log that it lacks.
    pub lag: Option<i64>,
}

/// What [`Database::health`] saw.
#[derive(Debug)]
pub struct Health {
    /// Whether a server answered.
    pub ok: bool,
    /// The number of the node that leads; none for a single server.
    pub leader: Option<i64>,
    /// Empty for a single server.
    pub nodes: Vec<Node>,
    /// Connections that the pool has.
    pub connections: usize,
    /// Those of them that are not in use.
    pub idle: usize,
    /// How long the answer took.
    pub took: Duration,
    /// Why there was none.
    pub error: Option<Error>,
}

impl Database {
    /// The driver's pool, for statements outside of transactions.
    pub fn pool(&self) -> &Pool {
        &self.pool
    }

    /// The same pool with other options.
    #[must_use]
    pub fn with(&self, options: TransactOptions) -> Self {
        Self { pool: self.pool.clone(), options }
    }

    /// The same pool with another deadline.
    #[must_use]
    pub fn within(&self, deadline: Duration) -> Self {
        self.with(TransactOptions { deadline, ..self.options })
    }

    /// The same pool with another isolation level.
    #[must_use]
    pub fn isolation(&self, isolation: Isolation) -> Self {
        self.with(TransactOptions { isolation: Some(isolation), ..self.options })
    }

    /// The same pool, for transactions that cannot write.
    #[must_use]
    pub fn read_only(&self) -> Self {
        self.with(TransactOptions { read_only: true, ..self.options })
    }

    /// Asks a server who is in the cluster, for five seconds at most.
    pub async fn health(&self) -> Health {
        let started = Instant::now();
        let deadline = self.options.deadline.min(Duration::from_secs(5));
        let (nodes, error) = match self.read_only().within(deadline).transact(read_nodes).await {
            Ok(nodes) => (nodes, None),
            Err(error) => (Vec::new(), Some(error)),
        };
        let figures = self.pool.status();
        let leader = nodes.iter().find(|node| node.role == "leader").map(|node| node.id);
        Health {
            ok: error.is_none(),
            leader,
            nodes,
            connections: figures.size,
            idle: figures.available,
            took: started.elapsed(),
            error,
        }
    }
}

async fn read_nodes(tx: Tx) -> Result<Vec<Node>> {
    let query = "select node, role, clients, reachable is true, lag from phantom.cluster order by 1";
    let node = |row: &Row| {
        Ok(Node {
            id: row.try_get(0)?,
            role: row.try_get(1)?,
            address: row.try_get(2)?,
            reachable: row.try_get(3)?,
            lag: row.try_get(4)?,
        })
    };
    tx.query_typed(query, &[]).await?.iter().map(node).collect()
}
