//! The shop on Diesel: shop STEP…

mod models;
mod schema;

use std::{env, thread};

use diesel::prelude::*;
use diesel::r2d2::ConnectionManager;
use diesel::{insert_into, update};
use diesel_migrations::{EmbeddedMigrations, MigrationHarness, embed_migrations};
use phantomdb::Result;
use phantomdb::diesel::{Pool, transact};
use serde_json::json;

use models::{Album, Medium, NewTrack, Track};
use schema::{albums, artists, concerts, customers, orders, tracks};

const MIGRATIONS: EmbeddedMigrations = embed_migrations!();

fn main() -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
    let url = env::var("DATABASE_URL")?;
    let url = format!("{url}{}target_session_attrs=read-write", if url.contains('?') { '&' } else { '?' });
    let pool = Pool::builder().max_size(8).build(ConnectionManager::new(url))?;
    for step in env::args().skip(1) {
        match step.as_str() {
            "migrate" => {
                pool.get()?.run_pending_migrations(MIGRATIONS)?;
                describe(&mut *pool.get()?);
            }
            "rollback" => {
                pool.get()?.revert_last_migration(MIGRATIONS)?;
                describe(&mut *pool.get()?);
            }
            "load" => transact(&pool, add_music)?,
            "count" => count(&mut *pool.get()?)?,
            "browse" => browse(&mut *pool.get()?)?,
            "sell" => sell(&pool)?,
            _ => return Err(format!("there is no step {step}").into()),
        }
    }
    Ok(())
}

fn describe(db: &mut PgConnection) {
    let countries = artists::table.select(artists::country).load::<Option<String>>(db);
    println!("artists have a country: {}", if countries.is_ok() { "yes" } else { "no" });
}

fn add_music(db: &mut PgConnection) -> Result<()> {
    let rows: Vec<_> = (0..10).map(|n| artists::name.eq(format!("Artist {n}"))).collect();
    let artist_ids: Vec<i32> = insert_into(artists::table).values(rows).returning(artists::id).get_results(db)?;
    let rows: Vec<_> =
        (0..100).map(|n| (albums::title.eq(format!("Album {n}")), albums::artist_id.eq(artist_ids[n % 10]))).collect();
    let album_ids: Vec<i32> = insert_into(albums::table).values(rows).returning(albums::id).get_results(db)?;
    let rows = (0..5000).map(|n| NewTrack {
        album_id: album_ids[n / 50],
        title: format!("Track {n}"),
        seconds: 120 + n as i32 * 7 % 240,
        medium: [Medium::Mp3, Medium::Flac, Medium::Vinyl][n % 3],
        tags: if n % 10 == 0 { vec!["rock", "live"] } else { vec!["rock"] },
        extras: json!({"studio": {"city": if n % 4 == 0 { "Oslo" } else { "Lima" }}}),
    });
    insert_into(tracks::table).values(rows.collect::<Vec<_>>()).execute(db)?;
    Ok(())
}

fn count(db: &mut PgConnection) -> Result<()> {
    let artists: i64 = artists::table.count().get_result(db)?;
    let albums: i64 = albums::table.count().get_result(db)?;
    let tracks: i64 = tracks::table.count().get_result(db)?;
    let orders: i64 = orders::table.count().get_result(db)?;
    println!("{artists} artists, {albums} albums, {tracks} tracks, {orders} orders");
    Ok(())
}

fn browse(db: &mut PgConnection) -> Result<()> {
    let artist = "Artist 3";
    let by_artist = albums::table.inner_join(artists::table).filter(artists::name.eq(artist));
    let albums = by_artist.order(albums::id).limit(2).select(Album::as_select()).load(db)?;
    let their_tracks = Track::belonging_to(&albums).select(Track::as_select()).load(db)?.grouped_by(&albums);
    for (album, tracks) in albums.iter().zip(their_tracks) {
        let seconds: i32 = tracks.iter().map(|track| track.seconds).sum();
        println!("{} by {artist}: {} tracks, {seconds} seconds", album.title, tracks.len());
    }

    let city = tracks::extras.retrieve_as_object("studio").retrieve_as_text("city");
    let flac: i64 = tracks::table.filter(tracks::medium.eq(Medium::Flac)).count().get_result(db)?;
    let live: i64 = tracks::table.filter(tracks::tags.contains(vec!["live"])).count().get_result(db)?;
    let oslo: i64 = tracks::table.filter(city.eq("Oslo")).count().get_result(db)?;
    println!("{flac} in flac, {live} live, {oslo} made in Oslo");

    let page = tracks::table.select(tracks::title).limit(3);
    let longest: Vec<String> = page.order((tracks::seconds.desc(), tracks::id)).offset(6).load(db)?;
    println!("longest, page 3: {}", longest.join(", "));
    let last = tracks::table.filter(tracks::title.eq("Track 2499")).select(Track::as_select()).first(db)?;
    let next: Vec<String> = page.filter(tracks::id.gt(last.id)).order(tracks::id).load(db)?;
    println!("after {}: {}", last.title, next.join(", "));
    Ok(())
}

fn tickets_left(db: &mut PgConnection, concert: i32) -> Result<i32> {
    Ok(concerts::table.find(concert).select(concerts::tickets).for_update().first(db)?)
}

fn buy(db: &mut PgConnection, concert: i32, customer: i32) -> Result<bool> {
    let left = tickets_left(db, concert)?;
    if left > 0 {
        update(concerts::table.find(concert)).set(concerts::tickets.eq(left - 1)).execute(db)?;
        let order = (orders::customer_id.eq(customer), orders::concert_id.eq(concert));
        insert_into(orders::table).values(order).execute(db)?;
    }
    Ok(left > 0)
}

fn buyer(pool: &Pool, concert: i32, name: &str) -> Result<u32> {
    let customer = transact(pool, |db| {
        Ok(insert_into(customers::table).values(customers::name.eq(name)).returning(customers::id).get_result(db)?)
    })?;
    let mut tickets = 0;
    while transact(pool, |db| buy(db, concert, customer))? {
        tickets += 1;
    }
    Ok(tickets)
}

fn sell(pool: &Pool) -> Result<()> {
    let concert = transact(pool, |db| {
        Ok(insert_into(concerts::table).values(concerts::tickets.eq(100)).returning(concerts::id).get_result(db)?)
    })?;
    let sold = thread::scope(|scope| {
        let buyers: Vec<_> = (0..8).map(|n| scope.spawn(move || buyer(pool, concert, &format!("Buyer {n}")))).collect();
        buyers.into_iter().map(|buyer| buyer.join().expect("a buyer has panicked")).sum::<Result<u32>>()
    })?;
    println!("8 buyers got {sold} tickets, {} are left", transact(pool, |db| tickets_left(db, concert))?);
    Ok(())
}
