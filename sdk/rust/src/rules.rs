//! Reads rules.json, the table that all SDKs share.

use std::collections::HashMap;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

pub(crate) const CONNECTION_LOST: &str = "08006";

/// Sorts errors by what a program does about them.
#[derive(Clone, Copy, Debug, Deserialize, Eq, Hash, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// The key exists already.
    Unique,
    /// A foreign key does not hold.
    ForeignKey,
    /// A CHECK constraint does not hold.
    Check,
    /// A column may not be NULL.
    NotNull,
    /// A serialization failure or a deadlock.
    Conflict,
    /// The deadline passed, or one of the server's timeouts.
    Timeout,
    /// The server is gone, or does not lead.
    Unavailable,
    /// The transaction may have committed.
    UnknownOutcome,
    /// Anything else.
    Other,
}

pub(crate) struct Step {
    pub again: bool,
    /// Whether a server has to tell the outcome first.
    pub ask: bool,
    /// Whether the pool's idle connections are to be closed.
    pub drain: bool,
}

#[derive(Deserialize)]
struct Rule {
    codes: Vec<String>,
    ask: bool,
    drain: bool,
    if_read_only: bool,
}

#[derive(Deserialize)]
struct Table {
    rules: Vec<Rule>,
    kinds: HashMap<Kind, Vec<String>>,
}

static TABLE: LazyLock<Table> =
    LazyLock::new(|| serde_json::from_str(include_str!("rules.json")).expect("rules.json is valid"));

pub(crate) fn next_step(sqlstate: &str, sent_commit: bool, read_only: bool) -> Step {
    let applies = |rule: &&Rule| rule.codes.iter().any(|code| code == sqlstate) && (rule.if_read_only || !read_only);
    match TABLE.rules.iter().find(applies) {
        Some(rule) => Step { again: true, ask: rule.ask, drain: rule.drain },
        None => Step { again: false, ask: sent_commit, drain: false },
    }
}

pub(crate) fn kind_of(sqlstate: &str) -> Kind {
    let entry = TABLE.kinds.iter().find(|(_, codes)| codes.iter().any(|code| code == sqlstate));
    entry.map_or(Kind::Other, |(kind, _)| *kind)
}
