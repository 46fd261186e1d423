/// @file One open directory, used by typed queries, SQL strings, a server, backup and check at once.
#include <phantomdb/sql.hpp>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <string>
#include <thread>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"
#include "support/postgres.hpp"
#include "support/process.hpp"

namespace pdb = phantomdb;
using phantomdb::test::temporary_folder;

struct artist {
    int id;
    std::string name;
    std::optional<std::string> country;
};
BOOST_HANA_ADAPT_STRUCT(artist, id, name, country);
struct total {
    int id;
    std::int64_t artists;
};
BOOST_HANA_ADAPT_STRUCT(total, id, artists);

using artists = pdb::table<"artists", artist, pdb::primary_key<&artist::id>>;
using totals = pdb::table<"totals", total, pdb::primary_key<&total::id>>;
using store = pdb::schema_of<artists, totals>;
constexpr auto all_artists = pdb::from<artists> | pdb::order_by(pdb::col<&artist::id>);

namespace {

template <class Work>
std::string state_of(Work work) {
    try {
        work();
    } catch (pdb::error const& e) {
        return std::string(e.code.view());
    }
    return "none";
}

std::string name_of(pdb::connection& sql, int id) {
    return sql.query("select name from artists where id = $1", id).front()[0].text();
}

}  // namespace

TEST_CASE("typed queries, strings and psql share an open directory") {
    temporary_folder const folder;
    auto data = pdb::instance::open(folder / "store");
    pdb::database<store> db(data);
    pdb::connection sql(data);

    db.insert(artist{1, "typed", "Norway"});
    CHECK(name_of(sql, 1) == "typed");
    sql.query("insert into artists values ($1, $2, $3)", 2, "string", std::nullopt);
    CHECK(db.find<artists>(2)->name == "string");

    auto const server = pdb::serve(data);
    phantomdb::test::sql_client psql("host=127.0.0.1 user=postgres dbname=postgres port=" +
                                     std::to_string(server.port()));
    CHECK(psql.query("update artists set name = 'from outside' where id = 2").tag == "UPDATE 1");
    CHECK(db.find<artists>(2)->name == "from outside");

    pdb::backup(data, folder / "copy");
    CHECK(pdb::check(data).empty());
    pdb::restore(folder / "copy", folder / "again");
    CHECK(pdb::open<store>(folder / "again").run<all_artists>().size() == 2);
}

TEST_CASE("who opens a directory again shares it") {
    temporary_folder const folder;
    std::string const place = folder / "store";
    auto db = pdb::open<store>(place);
    db.insert(artist{1, "first", {}});
    auto again = pdb::open<store>(place);
    CHECK(again.find<artists>(1)->name == "first");
    {
        pdb::connection sql(db);
        CHECK(name_of(sql, 1) == "first");
        CHECK(sql.query("select count(*) from pg_class where relname = 'artists'").front()[0].as<int>() == 1);
    }
    auto data = pdb::instance::open(place);
    pdb::connection sql(data);
    sql.query("update artists set name = 'second'");
    CHECK(again.find<artists>(1)->name == "second");
    pdb::sql::instance_options others;
    others.settings["shared_buffers"] = "64MB";
    CHECK(state_of([&] { pdb::instance::open(place, others); }) == "55P02");
}

TEST_CASE("a database in memory takes SQL, too") {
    auto db = pdb::in_memory<store>();
    db.insert(artist{1, "fleeting", {}});
    pdb::connection sql(db);
    CHECK(name_of(sql, 1) == "fleeting");
    CHECK(pdb::check(db).empty());
}

TEST_CASE("a database in memory says that it has no LSM store") {
    auto db = pdb::in_memory<store>();
    pdb::connection sql(db);
    auto const said = [&](std::string const& statement) {
        phantomdb::test::collecting_sink sink(sql.session());
        sql.session().run(statement, sink);
        return sink.notices;
    };
    std::vector<std::string> const lsm{"access method \"lsm\" has no effect: a database in memory is kept in B+trees"};
    CHECK(said("create table events (id int primary key, what text) using lsm") == lsm);
    CHECK(said("create table copied using lsm as select 1 as id") == lsm);
    CHECK(said("create index on artists using lsm (name)") == lsm);
    CHECK(said("alter table artists set access method lsm") == lsm);
    CHECK(said("alter index events_pkey rename to by_id; create index by_what on events (what)").empty());
    CHECK(said("alter index by_what set access method lsm") == lsm);
    CHECK(said("create index on events using hash (id)").empty());
    sql.query("insert into events values (1, 'kept')");
    CHECK(sql.query("select what from events where id = 1").front()[0].text() == "kept");
}

TEST_CASE("rows come as values, structs and one by one") {
    auto data = pdb::instance::in_memory();
    pdb::connection sql(data);
    sql.run(
        "create table artists (id int primary key, name text, country text);"
        "insert into artists select g, 'n' || g, case when g % 2 = 0 then 'Chile' end from generate_series(1, 5000) g");
    auto const rows = sql.query("select id, country, id * 0.5 as half from artists where id < $1 order by id", 3);
    REQUIRE(rows.size() == 2);
    CHECK(rows[0]["id"].as<std::int64_t>() == 1);
    CHECK(rows[0]["country"].as<std::optional<std::string>>() == std::nullopt);
    CHECK(rows[1]["country"].as<std::string>() == "Chile");
    CHECK(rows[1]["half"].as<double>() == 1.0);
    CHECK(rows[1][2].text() == "1.0");
    CHECK(state_of([&] { rows[0]["country"].as<std::string>(); }) == "22004");
    CHECK(state_of([&] { rows[0]["none"].text(); }) == "42703");
    CHECK(state_of([&] { sql.query("select 'x' as word").front()["word"].as<int>(); }) == "22P02");

    auto const found = sql.query(pdb::into<artist>, "select country, name, id from artists where id = 4");
    CHECK(found.at(0).name == "n4");
    CHECK(found.at(0).country == "Chile");

    int seen = 0;
    sql.each("select id from artists order by id", [&](pdb::sql_row const& row) {
        seen = row[0].as<int>();
        return seen < 3000;
    });
    CHECK(seen == 3000);
    CHECK(sql.query("delete from artists where id > $1::bigint", 10).changed() == 4990);
    CHECK(state_of([&] { sql.query("select $1::int"); }) == "08P01");
    CHECK(state_of([&] { sql.query("select 1; select 2"); }) == "42601");
    CHECK(sql.query("select $1::date + 1", "2024-02-28").front()[0].text() == "2024-02-29");
}

TEST_CASE("a statement is prepared again when its table has changed") {
    auto data = pdb::instance::in_memory();
    pdb::connection sql(data), other(data);
    sql.run("create table t (a int); insert into t values (1)");
    CHECK(sql.query("select * from t").columns().size() == 1);
    other.run("alter table t add b text default 'new'");
    CHECK(sql.query("select * from t").front()["b"].text() == "new");
}

TEST_CASE("one transaction has typed changes and statements in SQL") {
    temporary_folder const folder;
    auto db = pdb::open<store>(folder / "store");
    db.insert(total{1, 0});
    db.transact([](pdb::database<store>::transaction& tx) {
        tx.insert(artist{1, "both", {}});
        pdb::connection sql(tx);
        CHECK(name_of(sql, 1) == "both");
        sql.query("update totals set artists = artists + 1");
        CHECK(tx.find<totals>(1)->artists == 1);
    });
    CHECK(db.find<totals>(1)->artists == 1);
    CHECK(db.find<artists>(1));

    struct change_of_mind {};
    CHECK_THROWS_AS(db.transact([](auto& tx) {
        tx.insert(artist{2, "neither", {}});
        pdb::connection(tx).query("update totals set artists = artists + 1");
        throw change_of_mind();
    }),
                    change_of_mind);
    CHECK(db.find<totals>(1)->artists == 1);
    CHECK_FALSE(db.find<artists>(2));
}

TEST_CASE("a cursor pauses while the program uses its transaction") {
    auto db = pdb::in_memory<store>();
    db.transact([](pdb::database<store>::transaction& tx) {
        pdb::connection sql(tx);
        sql.run("insert into artists select 2 * g, 'even' from generate_series(1, 5000) g");
        sql.run("declare c cursor for select id from artists union all select * from generate_series(1, 2000000000)");
        CHECK(sql.query("fetch c").front()[0].as<int>() == 2);
        tx.insert(artist{9001, "odd", {}});
        CHECK(sql.query("fetch absolute 5000 from c").front()[0].as<int>() == 10000);
    });
    CHECK(db.find<artists>(9001));
}

TEST_CASE("typed updates outdate the statistics of SQL") {
    temporary_folder const folder;
    auto data = pdb::instance::open(folder / "store");
    pdb::database<store> db(data);
    pdb::connection sql(data);
    sql.run("insert into artists select g, 'before' from generate_series(1, 200) g");
    auto const commonest = [&] {
        return sql.query("select most_common_vals[1] from pg_stats where attname = 'name'").front()[0].text();
    };
    CHECK(commonest() == "before");
    db.transact([](pdb::database<store>::transaction& tx) {
        for (int id = 1; id <= 150; ++id) tx.update(artist{id, "after", {}});
    });
    CHECK(commonest() == "after");
}

TEST_CASE("a statement that fails undoes itself alone") {
    auto db = pdb::in_memory<store>();
    db.transact([](pdb::database<store>::transaction& tx) {
        pdb::connection sql(tx);
        tx.insert(artist{1, "kept", {}});
        CHECK(state_of([&] { sql.query("insert into artists values (2, 'x'), (1, 'taken')"); }) == "23505");
        CHECK(state_of([&] { sql.query("commit"); }) == "2D000");
        CHECK(state_of([&] { sql.query("nonsense"); }) == "42601");
        sql.query("savepoint here");
        sql.query("insert into artists values (3, 'undone')");
        sql.query("rollback to here");
        sql.query("insert into artists values (4, 'also kept')");
    });
    std::string names;
    for (artist const& one : db.run<all_artists>()) names += one.name + ";";
    CHECK(names == "kept;also kept;");
}

TEST_CASE("a typed write locks its table again after ROLLBACK TO has released the lock") {
    auto db = pdb::in_memory<store>();
    pdb::connection other(db);
    other.run("set lock_timeout = '10ms'");
    auto const lock_table = [&] {
        std::string const state = state_of([&] { other.run("begin; lock table artists in share mode"); });
        other.run("rollback");
        return state;
    };
    db.transact([&](pdb::database<store>::transaction& tx) {
        pdb::connection sql(tx);
        sql.query("savepoint here");
        tx.insert(artist{1, "undone", {}});
        sql.query("rollback to here");
        CHECK(lock_table() != "55P03");
        tx.insert(artist{2, "kept", {}});
        CHECK(lock_table() == "55P03");
    });
}

TEST_CASE("a connection is refused once its transaction variable holds another transaction") {
    auto db = pdb::in_memory<store>();
    auto tx = db.begin();
    pdb::connection sql(tx);
    tx.commit();
    tx = db.begin();
    CHECK(state_of([&] { sql.query("insert into artists values (1, 'lost')"); }) == "25P01");
    pdb::connection(tx).query("insert into artists values (2, 'kept')");
    CHECK(state_of([&] { sql.query("insert into artists values (3, 'lost')"); }) == "25P01");
    tx.commit();
    CHECK(db.run<all_artists>().size() == 1);
}

TEST_CASE("a transaction defines something and goes on typed") {
    auto db = pdb::in_memory<store>();
    db.transact([](pdb::database<store>::transaction& tx) {
        tx.insert(artist{1, "before", {}});
        pdb::connection sql(tx);
        sql.query("create index on artists (name)");
        sql.query("create table notes (id serial primary key, what text)");
        sql.query("insert into notes (what) values ('first'), ('second')");
        tx.insert(artist{2, "after", {}});
        CHECK(tx.find<artists>(2)->name == "after");
    });
    pdb::connection sql(db);
    CHECK(sql.query("insert into notes (what) values ('third') returning id").front()[0].as<int>() == 3);
    CHECK(sql.query("select id from artists where name = 'after'").front()[0].as<int>() == 2);
    CHECK(pdb::check(db).empty());
}

TEST_CASE("definitions change while typed programs write") {
    auto db = pdb::in_memory<store>();
    pdb::connection sql(db);
    std::atomic<bool> done = false;
    std::atomic<int> written = 0;
    std::thread writer([&] {
        for (int i = 0; !done; ++i, ++written) db.insert(artist{i, "n" + std::to_string(i % 100), {}});
    });
    for (int round = 0; round < 5; ++round) {
        while (written < 50 * (round + 1)) std::this_thread::yield();
        sql.run("create index by_name on artists (name)");
        sql.run("alter table artists add extra int default 7");
        sql.run("drop index by_name; alter table artists drop extra");
    }
    sql.run("create index by_name on artists (name)");
    done = true;
    writer.join();
    CHECK(pdb::check(db).empty());
    CHECK(sql.query("select count(*) from artists").front()[0].as<int>() == written);
}

TEST_CASE("typed and SQL writers count one row together") {
    auto db = pdb::in_memory<store>();
    db.insert(total{1, 0});
    auto data = pdb::instance::join(db.shared_directory());
    constexpr int each = 200;
    std::thread typed([&] {
        for (int i = 0; i < each; ++i) {
            db.transact([](pdb::database<store>::transaction& tx) {
                total now = *tx.find<totals>(1);
                ++now.artists;
                tx.update(now);
            });
        }
    });
    pdb::connection sql(data);
    for (int i = 0; i < each; ++i) sql.query("update totals set artists = artists + 1 where id = 1");
    typed.join();
    CHECK(db.find<totals>(1)->artists == 2 * each);
}

TEST_CASE("a typed transaction sees what it has reserved in SQL, and its own write of the row waits for others") {
    pdb::open_options options;
    options.lock_timeout = std::chrono::milliseconds(20);
    temporary_folder const folder;
    auto db = pdb::open<store>(folder / "store", options);
    db.insert(total{1, 0});
    pdb::connection other(db);
    other.query("alter table totals alter artists set (reservable = on)");
    other.query("begin");
    other.query("update totals set artists = artists + 10");
    CHECK(state_of([&] { db.transact([](auto& tx) { tx.update(total{1, 5}); }); }) == "55P03");
    db.transact([](pdb::database<store>::transaction& tx) {
        pdb::connection(tx).query("update totals set artists = artists + 1");
        CHECK(tx.find<totals>(1)->artists == 1);
    });
    other.query("commit");
    db.transact([](pdb::database<store>::transaction& tx) {
        pdb::connection(tx).query("update totals set artists = artists + 1");
        tx.update(total{1, tx.find<totals>(1)->artists * 2});
    });
    CHECK(db.find<totals>(1)->artists == 24);
}

TEST_CASE("SQL maintains a typed index that includes a reservable column") {
    using covered = pdb::table<"totals", total, pdb::primary_key<&total::id>,
                               pdb::including<pdb::index<"by_id", &total::id>, &total::artists>>;
    temporary_folder const folder;
    {
        auto db = pdb::open<store>(folder / "store");
        db.insert(total{1, 0});
        pdb::connection(db).query("alter table totals alter artists set (reservable = on)");
    }
    auto db = pdb::open<pdb::schema_of<covered>>(folder / "store");
    pdb::connection sql(db);
    sql.run("begin; update totals set artists = artists + 10; commit");
    CHECK(sql.query("select count(*) from phantomdb_check()").front()[0].text() == "0");
}

TEST_CASE("deferred references are looked at when a typed transaction commits") {
    auto db = pdb::in_memory<store>();
    pdb::connection(db).run("alter table totals add foreign key (id) references artists deferrable initially deferred");
    CHECK(state_of([&] { db.insert(total{5, 0}); }) == "23503");
    db.transact([](pdb::database<store>::transaction& tx) {
        tx.insert(total{5, 0});
        tx.insert(artist{5, "in time", {}});
    });
    CHECK(db.find<totals>(5));
}

TEST_CASE("a thread does not wait for its own open transaction") {
    auto db = pdb::in_memory<store>();
    db.insert(total{1, 0});
    pdb::database<store>::transaction tx = db.begin();
    tx.update(total{1, 5});
    CHECK(state_of([&] { db.update(total{1, 6}); }) == "55P03");
    tx.commit();
    CHECK(db.find<totals>(1)->artists == 5);
}

TEST_CASE("SQL sees the snapshot of the typed transaction, and what that has read counts") {
    auto db = pdb::in_memory<store>();
    db.insert(total{1, 0});
    pdb::connection beside(db);
    {
        auto tx = db.begin(phantomdb::mvcc::isolation::repeatable_read);
        CHECK(tx.find<totals>(1)->artists == 0);
        beside.query("update totals set artists = 100");
        CHECK(pdb::connection(tx).query("select artists from totals").front()[0].as<int>() == 0);
    }
    db.save(total{1, 0});
    constexpr int each = 100;
    auto const count = [&] {
        for (int i = 0; i < each; ++i) {
            db.transact([](pdb::database<store>::transaction& tx) {
                std::int64_t const now = tx.find<totals>(1)->artists;
                pdb::connection(tx).query("update totals set artists = $1", now + 1);
            });
        }
    };
    std::thread other(count);
    count();
    other.join();
    CHECK(db.find<totals>(1)->artists == 2 * each);
}

TEST_CASE("a transaction of a connection commits, or says why not") {
    auto data = pdb::instance::in_memory();
    pdb::connection sql(data), other(data);
    sql.run("create table t (a int primary key)");
    CHECK(state_of([&] {
              sql.transact([&] {
                  sql.query("insert into t values (1)");
                  state_of([&] { sql.query("insert into t values (1)"); });
              });
          }) == "25P02");
    CHECK(sql.query("select * from t").empty());

    struct change_of_mind {};
    sql.transact([&] {
        sql.query("insert into t values (1)");
        try {
            sql.transact([&] {
                sql.query("insert into t values (2)");
                throw change_of_mind();
            });
        } catch (change_of_mind const&) {
        }
        sql.transact([&] { sql.query("insert into t values (3)"); });
    });
    CHECK(sql.query("select sum(a) from t").front()[0].as<int>() == 4);

    sql.query("select * from t");
    other.run("alter table t add b int");
    std::size_t columns = 0;
    sql.transact([&] { columns = sql.query("select * from t").columns().size(); });
    CHECK(columns == 2);
    CHECK_THROWS_AS(sql.each("update t set b = 5 returning a", [](pdb::sql_row const&) { throw change_of_mind(); }),
                    change_of_mind);
    sql.query("select 1");
    CHECK(other.query("select count(b) from t").front()[0].as<int>() == 0);
}

TEST_CASE("a typed transaction that runs SQL, or has ended, says so") {
    auto db = pdb::in_memory<store>();
    auto tx = db.begin();
    tx.insert(artist{1, "one", {}});
    pdb::connection sql(tx);
    CHECK(state_of([&] {
              sql.each("select id from artists", [&](pdb::sql_row const&) { tx.insert(artist{2, "two", {}}); });
          }) == "55000");
    CHECK(sql.query("select count(*) from artists").front()[0].as<int>() == 1);
    tx.commit();
    CHECK(state_of([&] { sql.query("select 1"); }) == "25P01");
    CHECK(state_of([&] { pdb::connection(tx).query("select 1"); }) == "25P01");
}

TEST_CASE("an index that is made beside an older typed transaction has its rows") {
    auto db = pdb::in_memory<store>();
    auto tx = db.begin();
    tx.insert(artist{1, "early", {}});
    pdb::connection sql(db);
    sql.run("create index by_name on artists (name)");
    CHECK(state_of([&] { tx.commit(); }) == "40001");
    db.insert(artist{1, "late", {}});
    CHECK(pdb::check(db).empty());
}
