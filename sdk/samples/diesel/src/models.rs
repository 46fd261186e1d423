use std::io::Write;

use diesel::expression::AsExpression;
use diesel::pg::Pg;
use diesel::prelude::*;
use diesel::serialize::{self, IsNull, Output, ToSql};

use crate::schema::{MediumType, albums, tracks};

#[derive(AsExpression, Clone, Copy, Debug)]
#[diesel(sql_type = MediumType)]
pub enum Medium {
    Mp3,
    Flac,
    Vinyl,
}

impl ToSql<MediumType, Pg> for Medium {
    fn to_sql<'b>(&'b self, out: &mut Output<'b, '_, Pg>) -> serialize::Result {
        out.write_all(match self {
            Self::Mp3 => b"mp3",
            Self::Flac => b"flac",
            Self::Vinyl => b"vinyl",
        })?;
        Ok(IsNull::No)
    }
}

#[derive(Identifiable, Queryable, Selectable)]
pub struct Album {
    pub id: i32,
    pub title: String,
}

#[derive(Associations, Identifiable, Queryable, Selectable)]
#[diesel(belongs_to(Album))]
pub struct Track {
    pub id: i32,
    pub album_id: i32,
    pub title: String,
    pub seconds: i32,
}

#[derive(Insertable)]
#[diesel(table_name = tracks)]
pub struct NewTrack {
    pub album_id: i32,
    pub title: String,
    pub seconds: i32,
    pub medium: Medium,
    pub tags: Vec<&'static str>,
    pub extras: serde_json::Value,
}
