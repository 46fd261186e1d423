#include <phantomdb/database/watch.hpp>
#include <phantomdb/sql.hpp>
#include <phantomdb/sql/json_collection.hpp>

#include "client/servers.hpp"

#include <future>

using namespace client_tests;
using namespace pdb::literals;
using namespace std::chrono_literals;

namespace {

struct account {
    int id;
    int money;
};
using accounts = pdb::table<"accounts", account, pdb::primary_key<&account::id>, pdb::renamed<&account::money, "left">>;
using bank = pdb::database<pdb::schema_of<accounts>>;
constexpr auto id = pdb::col<&account::id>, money = pdb::col<&account::money>;

bank opened(empty_server const& server, pdb::client_options const& options = {}) {
    bank db(server.url, {.migrate = true, .client = options});
    db.insert(std::vector<account>{{1, 100}, {2, 0}});
    return db;
}

}  // namespace

TEST_CASE("SQL text joins a remote transaction, and leaves nothing in the pool") {
    on_both_servers([](empty_server& server) {
        bank db = opened(server, {.pool_size = 1});
        db.transact([](bank::transaction& tx) {
            pdb::connection sql(tx);
            tx.insert(account{3, 5});
            CHECK(sql.query("delete from accounts where id < $1", 2.0).changed() == 1);
            CHECK(code_of([&] { sql.run("delete from accounts; select 1 / 0"); }) == "22012");
            CHECK(code_of([&] { sql.query("selec"); }) == "42601");
            CHECK(code_of([&] { sql.run("select 1; commit"); }) == "2D000");
            CHECK(code_of([&] { sql.transact([&] { tx.insert(account{4, 0}), tx.insert(account{4, 0}); }); }) ==
                  "23505");
            sql.run("select pg_advisory_lock(1); set search_path = nowhere");
        });
        CHECK(db.run(pdb::from<accounts> | pdb::where(id > "least"_arg), "least"_arg = 0).size() == 2);
        CHECK(server.sql("select pg_try_advisory_xact_lock(1)") == "t");
        CHECK(code_of([&] { db.directory(); }) == "0A000");
    });
}

TEST_CASE("a remote connection streams, is cancelled, and never continues a lost transaction") {
    on_both_servers([](empty_server& server) {
        pdb::connection sql(opened(server));
        int last = 0;
        sql.each(
            "select generate_series(1, $1::int)",
            [&](pdb::sql_row const& row) { return (last = row[0].as<int>()) < 3000; }, 100'000);
        CHECK(last == 3000);
        sql.run("set timezone = 'Asia/Tokyo'");
        sql.transact([&] {
            CHECK(sql.query("select $1::timestamptz", "2024-01-01 20:00+00")[0][0].text() == "2024-01-02 05:00:00+09");
        });

        auto sleeper =
            std::async(std::launch::async, [&] { return code_of([&] { sql.run("select pg_sleep(600)"); }); });
        server.await("count(*) = 1 from pg_stat_activity where query like 'select pg_sleep%'");
        sql.cancel();
        CHECK(sleeper.get() == "57014");

        sql.run("begin; delete from accounts where id = 1");
        server.end_sessions();
        CHECK(code_of([&] { sql.run("select 1"); }) == "57P01");
        CHECK(code_of([&] { sql.run("delete from accounts where id = 2"); }) == "25P02");
        sql.run("rollback");
        CHECK(sql.query("table accounts").size() == 2);
    });
}

TEST_CASE("reads and transactions survive lost connections, even if the program ignores the error") {
    on_both_servers([](empty_server& server) {
        bank db = opened(server);
        server.end_sessions();
        CHECK(db.find<accounts>(1));
        int attempts = 0;
        db.transact([&](bank::transaction& tx) {
            tx.insert(account{3, ++attempts});
            if (attempts < 3) server.end_sessions();
            if (attempts == 1) tx.find<accounts>(1);
            else code_of([&] { tx.find<accounts>(1); });
        });
        CHECK(db.find<accounts>(3).value().money == 3);
    });
}

TEST_CASE("threads share a small pool, and an exhausted one says so") {
    on_both_servers([](empty_server& server) {
        bank db = opened(server, {.pool_size = 2});
        std::vector<std::future<void>> threads(6);
        for (auto& thread : threads) {
            thread = std::async(std::launch::async, [&] {
                for (int i = 0; i < 10; ++i)
                    db.transact([](bank::transaction& tx) { tx.update(account{2, tx.find<accounts>(2)->money + 1}); });
            });
        }
        for (auto& thread : threads) thread.get();
        CHECK(db.find<accounts>(2).value().money == 60);
        CHECK(pdb::client::pool(db).health().connections <= 2);

        bank const small(server.url, {.client = {.pool_size = 1, .failover_timeout = 20ms}});
        auto const holder = small.begin();
        CHECK(failure_of([&] { small.find<accounts>(1); }) == "57014 no connection of the pool became free in time");
    });
}

TEST_CASE("for_each can write in its transaction, and does not see those writes") {
    on_both_servers([](empty_server& server) {
        bank db = opened(server);
        server.sql("insert into accounts select n, 0 from generate_series(3, 400) n");
        db.transact([](bank::transaction& tx) {
            tx.for_each<pdb::from<accounts>>([&](account const& row) {
                if (row.id == 1) CHECK(code_of([&] { tx.insert(row); }) == "23505");
                tx.insert(account{row.id + 1000, 0});
            });
        });
        CHECK(server.sql("select count(*) from accounts") == "800");
    });
}

TEST_CASE("the text for a server means what the constant means") {
    // SQL would take the 1 for a column's number, `id` for the selected value, and ^ before +. It has no column `money`.
    static constexpr auto query = pdb::from<accounts> |
                                  pdb::select(pdb::as<"id">(-id), money, pdb::infix<"^">(id + 1.0, 2.0)) |
                                  pdb::order_by(pdb::query::to_expression(1), id, pdb::desc<"money">);
    on_both_servers([](empty_server& server) {
        CHECK(opened(server).run<query>().to_vector() == std::vector<pdb::row_of<query>>{{-1, 100, 4.0}, {-2, 0, 9.0}});
    });
}

TEST_CASE("collections and their changes work on a server") {
    using files = pdb::collection<"files", account, pdb::path_index<&account::money>>;
    static constexpr auto rich = pdb::from<files> | pdb::where(pdb::path<&account::money> == "money"_arg);
    empty_server server;
    auto db = pdb::open<pdb::schema_of<files>>(server.url, {.migrate = true});
    pdb::keep_changes<files>(db, 1h);
    auto feed = pdb::watch<files>(db);
    db.insert(std::vector{pdb::with_new_id(account{1, 5}), pdb::with_new_id(account{2, 50})});
    CHECK(db.run<rich>("money"_arg = 50).front().doc->id == 2);
    std::string const text = pdb::query::sql_text(rich.terms, pdb::query::lowered<rich>.view(),
                                                  {[](auto&&...) { return std::string_view(); }, ""});
    CHECK(server.sql("prepare rich (int) as " + text + "; explain (format json) execute rich (50)")
              .find("files_money_idx") != std::string::npos);
    CHECK(pdb::json_collection<files>(db).update(R"({"id": 1})", R"({"$inc": {"money": 1}})") == 1);
    server.sql("truncate files");
    server.end_sessions();
    std::string seen;
    while (auto const change = feed.next()) {
        seen += static_cast<char>(change->kind);
        for (auto const& row : {change->before, change->after}) seen += row ? std::to_string(row->doc->money) : "-";
    }
    CHECK(seen == "I-5I-50U56T--");
}

TEST_CASE("nested results follow a foreign key to the same table") {
    using tree =
        pdb::table<"tree", account, pdb::primary_key<&account::id>, pdb::foreign_key<&account::money, &account::id>>;
    static constexpr auto family =
        pdb::from<tree> | pdb::where(id == 2) | pdb::select(pdb::one<tree>(), pdb::many<tree>(pdb::select(id)));
    on_both_servers([](empty_server& server) {
        auto db = pdb::open<pdb::schema_of<tree>>(server.url, {.migrate = true});
        db.insert(std::vector<account>{{3, 2}, {2, 1}, {1, 1}});
        auto const row = db.run<family>().front();
        CHECK(std::get<0>(row).id == 1);
        CHECK(std::get<1>(row) == std::vector{std::tuple(3)});
    });
}

TEST_CASE("the settings of SQL text do not reach typed calls") {
    static constexpr auto day =
        pdb::from<accounts> | pdb::select(pdb::cast<std::string>(pdb::arg<"at", pdb::timestamptz>));
    on_both_servers([](empty_server& server) {
        bank db = opened(server, {.pool_size = 1});
        auto const at = "at"_arg = pdb::timestamptz(0);
        pdb::client::pool(db).transact([](auto& tx) { tx.query("set timezone = 'Asia/Tokyo'"); });
        CHECK(std::get<0>(db.run<day>(at).front()) == "2000-01-01 00:00:00+00");
        auto tx = db.begin();
        pdb::connection sql(tx);
        sql.run("set timezone = 'Asia/Tokyo'; set datestyle = german; create temp table accounts (like accounts)");
        CHECK(std::get<0>(tx.run<day>(at).front()) == "2000-01-01 00:00:00+00");
        CHECK(tx.erase<accounts>(1));
        CHECK(sql.query("show timezone")[0][0].text() == "Asia/Tokyo");
    });
}

TEST_CASE("calls that could lose or repeat a write say so") {
    on_both_servers([](empty_server& server) {
        bank db = opened(server);
        CHECK(code_of([&] { pdb::client::pool(db).transact([](auto& tx) { tx.query("rollback and chain"); }); }) ==
              "2D000");
        db.transact([](bank::transaction& tx) {
            auto const start = tx.savepoint();
            CHECK(code_of([&] { tx.for_each<pdb::from<accounts>>([&](account const&) { tx.rollback_to(start); }); }) ==
                  "55000");
        });
        pdb::connection sql(db);
        auto const nested = [&] {
            sql.each("select 1", [&](pdb::sql_row const&) { sql.run("delete from accounts"); });
        };
        CHECK(code_of(nested) == "55000");
        sql.transact(nested);
        CHECK_FALSE(db.find<accounts>(1));
        server.end_sessions();
        CHECK(code_of([&] { sql.run("delete from accounts"); }) == "08007");
    });
}

TEST_CASE("a watch returns a document that is JSON's null") {
    using blanks = pdb::collection<"blanks", std::optional<int>>;
    empty_server server;
    auto db = pdb::open<pdb::schema_of<blanks>>(server.url, {.migrate = true});
    pdb::keep_changes<blanks>(db, 1h);
    server.sql("insert into blanks values ('a', 'null')");
    CHECK_FALSE(pdb::watch<blanks>(db, "oldest").next().value().after->doc->has_value());
}
