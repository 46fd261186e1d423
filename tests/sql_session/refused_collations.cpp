// Statements that a collation would make wrong are refused, and a missing part of the tz database is named.
#include <phantomdb/sql/session.hpp>
#include <phantomdb/value/named_time_zone.hpp>
#include <phantomdb/value/temporal_text.hpp>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

TEST_CASE("what a collation cannot do is refused") {
    stage s;
    for (char const* const statement :
         {"create extension citext",
          "create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
          "create table pair (m text collate caseless, k int)",
          "create table plain (a text[] collate caseless, p pair)", "create index on plain (a)",
          "create table ordered (a text[] collate \"de-x-icu\" primary key)"})
        REQUIRE(s.run(statement).ok());
    for (std::string const statement :
         {"create table t (a text[] collate caseless unique)", "create table t (a text[] collate caseless primary key)",
          "create unique index on plain (p)", "create table t (c citext collate caseless)",
          "alter table ordered alter a type text[] collate caseless",
          "select pair from pair intersect select pair from pair", "select array_agg(distinct pair) from pair",
          "select array_remove(array[pair], pair) from pair", "select array_replace(a, 'a', 'b') from plain"}) {
        INFO(statement);
        CHECK(s.run(statement).sqlstate == "0A000");
    }
}

TEST_CASE("the error for an unknown time zone names the package that is missing") {
    if (find_named_time_zone("America/New_York") == nullptr) PHANTOMDB_SKIP("the tz database is not installed");
    auto const hint = [](time_zone_finder find, std::string const& zone) -> std::string {
        format_settings settings;
        settings.find_zone = find;
        try {
            parse_timestamptz("2024-01-01 12:00 " + zone, -1, settings);
        } catch (error const& failure) {
            return failure.hint;
        }
        return "no error";
    };
    auto const current_names = [](std::string_view name) {
        return name.starts_with("America/") ? find_named_time_zone(name) : nullptr;
    };
    auto const all_names = [](std::string_view name) { return name == "No/Where" ? nullptr : &utc_time_zone(); };
    CHECK(hint(current_names, "Asia/Calcutta").ends_with("need the package tzdata-legacy."));
    CHECK(hint([](std::string_view) -> time_zone const* { return nullptr; }, "MSK").ends_with("package tzdata."));
    CHECK(hint(all_names, "No/Where").empty());
}
