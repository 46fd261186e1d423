//! Runs a test over many seeds, against a `phantomd --faults` of its own.
//!
//! ```no_run
//! # async fn pay(db: phantomdb::Database) -> phantomdb::Result<()> { Ok(()) }
//! # async fn test() -> phantomdb::Result<()> {
//! phantomdb::testing::for_seeds(200, async |world| {
//!     world.batch_execute("create table accounts (money int); insert into accounts values (100)").await?;
//!     world.run(2, async |db, _| pay(db).await).await?; // side by side, under faults
//!     assert_eq!(world.query_one("select money from accounts", &[]).await?.get::<_, i32>(0), 80);
//!     Ok(())
//! })
//! .await
//! # }
//! ```
//!
//! The server is the program that the variable `PHANTOMD` names, or else `phantomd` in `PATH`. `PHANTOMDB_SEED` runs
//! that seed alone; `PHANTOMDB_SEEDS` replaces the count.

use std::ops::{Deref, RangeInclusive};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::task::Poll;
use std::time::{Duration, Instant};
use std::{env, fmt, fs, future, thread};

use tokio_postgres::{Client, NoTls};

use crate::{Database, Error, Kind, Options, Result, connect};

const STORY_LINES: usize = 80;

/// Something that the server does on purpose.
#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// A statement waits for some milliseconds.
    LateAnswer,
    /// The connection ends before a statement runs.
    DroppedConnection,
    /// A statement or COMMIT fails with 40001.
    Conflict,
    /// The connection ends after a commit, before its answer.
    LostAnswer,
}

/// A run has gone wrong; [`Error::Other`] holds it. Its text has the command that runs this seed again.
pub struct Failure {
    /// Of the run.
    pub seed: u64,
    /// What the scenario returned.
    pub cause: Error,
    /// The last statements and faults that the server saw.
    pub story: Vec<String>,
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, cause, story } = self;
        writeln!(out, "seed {seed}: {cause:?}\n  {}", story.join("\n  "))?;
        // A test's thread has the test's name.
        let command = match thread::current().name() {
            Some(test) if test != "main" && env::var_os("CARGO").is_some() => format!("cargo test {test}"),
            _ => env::args().collect::<Vec<_>>().join(" "),
        };
        write!(out, "Replay it: PHANTOMDB_SEED={seed} {command}")
    }
}

/// As `Display`: this is what a test that returns an error prints.
impl fmt::Debug for Failure {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}

impl std::error::Error for Failure {}

/// One run: an empty database. Derefs to a connection without faults.
pub struct World {
    seed: u64,
    base_url: String,
    story: PathBuf,
    clients: AtomicU64,
    connection: Client,
}

impl World {
    /// Of this run.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Reaches the database without faults.
    pub fn url(&self) -> String {
        format!("{}off", self.base_url)
    }

    /// The URL of one more client that meets faults: for Diesel, a task of your own, or another process.
    pub fn client_url(&self) -> String {
        format!("{}{}.{}", self.base_url, self.seed, self.clients.fetch_add(1, Relaxed) + 1)
    }

    /// Calls `client(db, number)` for the numbers below `count`, side by side, each with a database of its own that
    /// meets faults. Gives for each the error that it gave up with, if faults cause such errors. Fails with any other.
    pub async fn run(
        &self,
        count: usize,
        client: impl AsyncFn(Database, usize) -> Result<()>,
    ) -> Result<Vec<Option<Error>>> {
        let mut clients = Vec::new();
        for number in 0..count {
            let db = connect(&self.client_url(), Options::default()).await?;
            clients.push((Box::pin(client(db, number)), Poll::Pending));
        }
        future::poll_fn(|context| {
            for (work, result) in clients.iter_mut().filter(|(_, result)| result.is_pending()) {
                *result = work.as_mut().poll(context);
            }
            if clients.iter().any(|(_, result)| result.is_pending()) { Poll::Pending } else { Poll::Ready(()) }
        })
        .await;
        let sort = |(_, result): (_, Poll<Result<()>>)| match result {
            Poll::Ready(Err(error)) => match error.kind() {
                Kind::Conflict | Kind::Unavailable | Kind::UnknownOutcome => Ok(Some(error)),
                _ => Err(error),
            },
            _ => Ok(None),
        };
        clients.into_iter().map(sort).collect()
    }

    fn failure(&self, cause: Error) -> Failure {
        let text = fs::read(&self.story).unwrap_or_default();
        let mut story: Vec<_> = String::from_utf8_lossy(&text).lines().map(String::from).collect();
        story.drain(..story.len().saturating_sub(STORY_LINES));
        Failure { seed: self.seed, cause, story }
    }
}

impl Deref for World {
    type Target = Client;

    fn deref(&self) -> &Client {
        &self.connection
    }
}

impl Drop for World {
    fn drop(&mut self) {
        if thread::panicking() {
            eprintln!("{}", self.failure(Error::other("the scenario has panicked")));
        }
    }
}

/// A `phantomd --faults` on a free port and a temporary directory. It ends when it is dropped, or with this process.
pub struct Server {
    folder: PathBuf,
    process: Child,
    port: String,
    runs: u64,
}

impl Server {
    /// Starts a server that makes the given faults, or all if there are none.
    pub async fn start(faults: &[Fault]) -> Result<Self> {
        let folder = env::temp_dir().join(format!("phantomdb-faults-{:016x}", fastrand::u64(..)));
        fs::create_dir(&folder).map_err(Error::other)?;
        let mut command = Command::new(variable("PHANTOMD").unwrap_or("phantomd".into()));
        command.arg("--data").arg(folder.join("data")).arg("--port-file").arg(folder.join("port"));
        command.args(["--faults=0", "--stop-at-eof", "--listen=127.0.0.1:0", "--http", "", "--set=fsync=off"]);
        command.args(faults.iter().map(|fault| match fault {
            Fault::LateAnswer => "--fault-kinds=late_answer",
            Fault::DroppedConnection => "--fault-kinds=dropped_connection",
            Fault::Conflict => "--fault-kinds=conflict",
            Fault::LostAnswer => "--fault-kinds=lost_answer",
        }));
        let started =
            fs::File::create(folder.join("log")).and_then(|log| command.stdin(Stdio::piped()).stderr(log).spawn());
        let process = started.map_err(|error| {
            drop(fs::remove_dir_all(&folder));
            Error::other(format!("cannot start phantomd: {error}. Put it in PATH, or name it in PHANTOMD"))
        })?;
        let mut server = Self { folder, process, port: String::new(), runs: 0 };
        let deadline = Instant::now() + Duration::from_secs(60);
        while matches!(server.process.try_wait(), Ok(None)) && Instant::now() < deadline {
            if let Ok(port) = fs::read_to_string(server.folder.join("port")) {
                server.port = port.trim().into();
                return Ok(server);
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        let complaint = fs::read_to_string(server.folder.join("log")).unwrap_or_default();
        Err(Error::other(format!("phantomd does not start: {complaint}")))
    }

    /// Calls `scenario` for the seeds 1 to `count`. The first run that returns an error ends it with a [`Failure`].
    /// If a run panics, the same text goes to standard error.
    pub async fn for_seeds(&mut self, count: u64, mut scenario: impl AsyncFnMut(&World) -> Result<()>) -> Result<()> {
        let keeper = connect_calmly(&self.base_url("postgres")).await?;
        for seed in seeds(count)? {
            self.runs += 1;
            let name = format!("run_{}", self.runs);
            keeper.batch_execute(&format!("create database {name}")).await?;
            let (base_url, story) = (self.base_url(&name), self.folder.join("data/phantomdb.faults"));
            fs::write(&story, "").map_err(Error::other)?;
            let connection = connect_calmly(&base_url).await?;
            let world = World { seed, base_url, story, clients: AtomicU64::new(0), connection };
            scenario(&world).await.map_err(|cause| Error::other(world.failure(cause)))?;
            drop(world);
            keeper.batch_execute(&format!("drop database {name} with (force)")).await?;
        }
        Ok(())
    }

    fn base_url(&self, database: &str) -> String {
        format!(
            "postgresql://postgres@127.0.0.1:{}/{database}?sslmode=disable&options=-c%20phantomdb.faults%3D",
            self.port
        )
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        drop(self.process.kill());
        drop(self.process.wait());
        drop(fs::remove_dir_all(&self.folder));
    }
}

/// [`Server::for_seeds`] on a server of its own, with all faults.
pub async fn for_seeds(count: u64, scenario: impl AsyncFnMut(&World) -> Result<()>) -> Result<()> {
    Server::start(&[]).await?.for_seeds(count, scenario).await
}

async fn connect_calmly(base_url: &str) -> Result<Client> {
    let (client, connection) = tokio_postgres::connect(&format!("{base_url}off"), NoTls).await?;
    tokio::spawn(connection);
    Ok(client)
}

fn variable(name: &str) -> Option<String> {
    env::var(name).ok().filter(|text| !text.is_empty())
}

fn seeds(count: u64) -> Result<RangeInclusive<u64>> {
    let number = |name| variable(name).map(|text| text.parse::<u64>()).transpose().map_err(Error::other);
    match (number("PHANTOMDB_SEED")?, number("PHANTOMDB_SEEDS")?.unwrap_or(count)) {
        (Some(seed), _) => Ok(seed..=seed),
        (None, 0) => Err(Error::other("a test over no seeds tests nothing")),
        (None, count) => Ok(1..=count),
    }
}
