#include <phantomdb/database/collection.hpp>

#include "client/servers.hpp"

#include <future>

using namespace client_tests;

namespace {

struct shelf {
    int id;
    std::string label;
};
struct book {
    int id = 0;
    std::string title;
    std::optional<int> shelf_id{};
    int pages = 1;
};
constexpr auto has_pages = pdb::col<&book::pages> > 0 && pdb::not_in(pdb::col<&book::title>, "", "?");
using shelves = pdb::table<"the \"shelves\"", shelf, pdb::primary_key<&shelf::id>, pdb::unique<&shelf::label>,
                           pdb::renamed<&shelf::label, "Left">>;
using books = pdb::table<
    "books", book, pdb::primary_key<&book::id>, pdb::generated<&book::id>, pdb::default_value<&book::pages, "1">,
    pdb::cascading_foreign_key<&book::shelf_id, &shelf::id>, pdb::check_constraint<"has_pages", has_pages>,
    pdb::partial<pdb::index<"by_title", &book::title>, has_pages>, pdb::hash_index<"by_shelf", &book::shelf_id>>;
using library = pdb::schema_of<books, shelves>;

std::string opening(empty_server const& server, pdb::open_options const& options = {}) {
    return failure_of([&] { pdb::open<library>(server.url, options); });
}

std::string definitions(empty_server& server) {
    return server.sql(
        "select (select string_agg(relname || relnatts, ' ' order by relname) from pg_class where relnamespace = "
        "n.oid) || "
        "(select count(*) from pg_constraint where connamespace = n.oid) from pg_namespace n where nspname = 'public'");
}

}  // namespace

TEST_CASE("a schema that differs is named, and nothing changes") {
    on_both_servers([](empty_server& server) {
        CHECK(opening(server) == "42P01 relation \"books\" does not exist");
        CHECK(opening(server, {.schema = "other"}) == "3F000 schema \"other\" does not exist");
        CHECK(definitions(server) == "null");
        std::string const differs = "42804 stored table \"books\" differs from the program: ";
        for (auto const& [change, message] : std::vector<std::pair<std::string, std::string>>{
                 {"alter table books alter pages type bigint",
                  differs + "column \"pages\" is stored as bigint, the member is integer"},
                 {"alter table books alter title drop not null", differs + "column \"title\" may be null"},
                 {"alter table books drop shelf_id", "42703 column \"shelf_id\" of table \"books\" does not exist"},
                 {"drop index by_title; create index by_title on books (title) where pages > 5",
                  "42704 table \"books\" has no index"},
                 {"drop index by_shelf; create index on books (shelf_id)", "42704 table \"books\" has no index"},
                 {"alter table books drop constraint has_pages, add constraint has_pages check (pages > 1)",
                  differs + "check constraint"},
                 {"create table comics () inherits (books)", "0A000 table \"books\" has children"},
                 {"drop table books; create view books as select 1", "42809 \"books\" is not a table"}}) {
            server.sql("drop schema public cascade; create schema public");
            REQUIRE(opening(server, {.migrate = true}) == "no error");
            server.sql(change);
            CHECK(opening(server).substr(0, message.size()) == message);
        }
    });
}

TEST_CASE("a migration adds all that is missing once, or nothing") {
    on_both_servers([](empty_server& server) {
        server.sql(
            "create domain heading as varchar(9) not null; create table books (title heading, id int primary key); "
            "insert into books values ('?', 7)");
        std::string const before = definitions(server);
        CHECK(opening(server, {.migrate = true}).starts_with("23514"));
        CHECK(definitions(server) == before);

        server.sql("update books set title = 'Emma'");
        auto rival = std::async(std::launch::async, [&] { return opening(server, {.migrate = true}); });
        auto db = pdb::open<library>(server.url, {.migrate = true});
        CHECK(rival.get() == "no error");
        std::string const after = definitions(server);
        CHECK(opening(server, {.migrate = true}) == "no error");
        CHECK(definitions(server) == after);
        CHECK(db.find<books>(7).value().pages == 1);
        db.insert(shelf{1, "top"});
        CHECK(db.insert(std::vector<book>{{0, "a", 1}, {50, "b"}, {0, "c"}}) == std::vector{8, 50, 9});
        CHECK(code_of([&] { db.insert(book{0, "more than nine"}); }) == "22001");
        db.erase<shelves>(1);
        CHECK_FALSE(db.find<books>(8));
    });
}

TEST_CASE("DDL after opening is followed or reported") {
    on_both_servers([](empty_server& server) {
        auto db = pdb::open<library>(server.url, {.migrate = true});
        int const id = db.insert(book{0, "Emma"});
        CHECK(db.find<books>(id));
        server.sql("alter table books alter title type varchar(20), add isbn text not null default 'none'");
        CHECK(db.find<books>(id).value().title == "Emma");
        server.sql("alter table books alter title type varchar(30)");
        CHECK(db.begin().find<books>(id).value().title == "Emma");
        server.sql("alter table books alter title drop not null; update books set title = null");
        CHECK(code_of([&] { db.find<books>(id); }) == "42804");
    });
}

TEST_CASE("a directory and a server accept each other's tables") {
    using notes = pdb::collection<"notes", shelf, pdb::path_index<&shelf::label>>;
    using everything = pdb::schema_of<books, shelves, notes>;
    for (bool const is_local_first : {true, false}) {
        pdb::test::temporary_folder const folder;
        if (is_local_first) pdb::open<everything>(folder / "data");
        pdb::test::phantomd_server server(folder / "data", {"--http", ""});
        CHECK(failure_of([&] { pdb::open<everything>(url_at(server.port()), {.migrate = !is_local_first}); }) ==
              "no error");
        server.stop();
        CHECK(failure_of([&] { pdb::open<everything>(folder / "data", {.migrate = false}); }) == "no error");
    }
}

TEST_CASE("engines change only with permission") {
    using rewritten = pdb::schema_of<pdb::table<"books", book, pdb::primary_key<&book::id>, pdb::engine::lsm,
                                                pdb::index<"by_shelf", &book::shelf_id>>>;
    empty_server server;
    pdb::open<library>(server.url, {.migrate = true}).insert(book{3, "Emma"});
    CHECK(failure_of([&] {
              pdb::open<rewritten>(server.url, {.migrate = true});
          }).ends_with("it is kept by engine btree, the program says lsm"));
    pdb::open<rewritten>(server.url, {.migrate = true, .change_engines = true});
    CHECK(server.sql("select string_agg(amname, ' ' order by relname) from pg_class join pg_am m on m.oid = relam "
                     "where relname in ('books', 'by_shelf')") == "lsm btree");
    CHECK(server.sql("select title from books") == "Emma");
}

TEST_CASE("shard options are stored and compared") {
    using sharded =
        pdb::schema_of<pdb::table<"books", book, pdb::primary_key<&book::id, &book::title>, pdb::shard_by<&book::id>>,
                       pdb::table<"shelves", shelf, pdb::primary_key<&shelf::id>, pdb::placed_everywhere>>;
    empty_server server;
    pdb::open<sharded>(server.url, {.migrate = true});
    CHECK(server.sql("select string_agg(reloptions[1], ' ' order by relname) from pg_class where relname in ('books', "
                     "'shelves')") == "shard_by=id place=everywhere");
    server.sql("alter table books set (shard_by = 'id, title')");
    CHECK(code_of([&] { pdb::open<sharded>(server.url, {.migrate = true}); }) == "42804");
}

TEST_CASE("a check reads columns whose names are keywords") {
    using awkward = pdb::table<"books", book, pdb::renamed<&book::title, "current_role">,
                               pdb::renamed<&book::pages, "left">, pdb::check_constraint<"has_pages", has_pages>>;
    on_both_servers([](empty_server& server) {
        CHECK(code_of([&] {
                  pdb::open<pdb::schema_of<awkward>>(server.url, {.migrate = true}).insert(book{1, "?"});
              }) == "23514");
    });
}

TEST_CASE("a role must be allowed to use the schema") {
    on_both_servers([](empty_server& server) {
        server.sql("create role visitor login");
        CHECK(failure_of([&] { pdb::open<library>(server.url + "?user=visitor"); }) ==
              "42501 permission denied for schema public");
    });
}
