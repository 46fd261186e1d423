//! Instants in documents, in the form that all SDKs share: `2026-03-01T12:00:00.123Z`.
//!
//! Its fixed width makes instants sort and compare correctly. Use [`Timestamp`] in filters and fields, or mark a field
//! with `#[serde(with = "phantomdb::timestamp")]` if its type converts to and from [`SystemTime`], as chrono's
//! `DateTime<Utc>` does.

use std::time::SystemTime;

use chrono::{DateTime, Datelike, SecondsFormat, TimeDelta};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};

/// An instant that is written in UTC, without the digits after its milliseconds. It reads any RFC 3339 text.
#[derive(Clone, Copy, Debug, Deserialize, Eq, Hash, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(transparent)]
pub struct Timestamp(#[serde(with = "self")] pub SystemTime);

impl Timestamp {
    /// Returns the current time.
    pub fn now() -> Self {
        Self(SystemTime::now())
    }
}

impl From<SystemTime> for Timestamp {
    fn from(time: SystemTime) -> Self {
        Self(time)
    }
}

impl From<Timestamp> for SystemTime {
    fn from(timestamp: Timestamp) -> Self {
        timestamp.0
    }
}

/// Writes an instant. Fails outside the years 0 to 9999, where its text would sort wrongly.
pub fn serialize<T: Clone + Into<SystemTime>, S: Serializer>(time: &T, serializer: S) -> Result<S::Ok, S::Error> {
    let since_epoch = match time.clone().into().duration_since(SystemTime::UNIX_EPOCH) {
        Ok(after) => TimeDelta::from_std(after),
        Err(before) => TimeDelta::from_std(before.duration()).map(|delta| -delta),
    };
    match since_epoch.ok().and_then(|delta| DateTime::UNIX_EPOCH.checked_add_signed(delta)) {
        Some(utc) if (0..=9999).contains(&utc.year()) => {
            serializer.serialize_str(&utc.to_rfc3339_opts(SecondsFormat::Millis, true))
        }
        _ => Err(ser::Error::custom("a time outside the years 0 to 9999 would sort wrongly")),
    }
}

/// Reads an instant from RFC 3339 text.
pub fn deserialize<'de, T: From<SystemTime>, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    let time = DateTime::parse_from_rfc3339(&String::deserialize(deserializer)?).map_err(de::Error::custom)?;
    Ok(SystemTime::from(time).into())
}
