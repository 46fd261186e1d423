#[derive(diesel::query_builder::QueryId, diesel::sql_types::SqlType)]
#[diesel(postgres_type(name = "medium"))]
pub struct MediumType;

diesel::table! {
    artists {
        id -> Int4,
        name -> Text,
        country -> Nullable<Text>,
    }
}

diesel::table! {
    albums {
        id -> Int4,
        artist_id -> Int4,
        title -> Text,
    }
}

diesel::table! {
    tracks {
        id -> Int4,
        album_id -> Int4,
        title -> Text,
        seconds -> Int4,
        medium -> crate::schema::MediumType,
        tags -> Array<Text>,
        extras -> Jsonb,
    }
}

diesel::table! {
    customers {
        id -> Int4,
        name -> Text,
    }
}

diesel::table! {
    concerts {
        id -> Int4,
        tickets -> Int4,
    }
}

diesel::table! {
    orders {
        id -> Int4,
        customer_id -> Int4,
        concert_id -> Int4,
    }
}

diesel::joinable!(albums -> artists (artist_id));
diesel::allow_tables_to_appear_in_same_query!(albums, artists);
