// A music store asks its questions: Chinook, loaded unchanged, in phantomd and in PostgreSQL 15 beside it.

#include "chinook/stores.hpp"

#include <phantomdb/plan/rewrite_names.hpp>

#include <algorithm>
#include <random>
#include <string>

namespace {

using namespace phantomdb::test;

two_stores& stores() {
    static two_stores made;
    return made;
}

void compare(std::string const& file, bool messages, std::string_view skipped = "") {
    auto mine = stores().ask_phantom();
    auto theirs = stores().ask_oracle();
    INFO("without " << skipped);
    REQUIRE(mine.query("set phantomdb.skip_rewrites = '" + std::string(skipped) + "'").ok());
    for (auto const& statement : statements_of(file)) {
        sql_result a = mine.query(statement.text), b = theirs.query(statement.text);
        if (statement.name.find("(any order)") != std::string::npos) {
            std::sort(a.rows.begin(), a.rows.end());
            std::sort(b.rows.begin(), b.rows.end());
        }
        INFO(statement.name << "\n" << statement.text << "phantomd:\n" << shown(a) << "\nPostgreSQL:\n" << shown(b));
        CHECK(a.columns == b.columns);
        CHECK(a.types == b.types);
        CHECK(a.rows == b.rows);
        CHECK(a.tag == b.tag);
        CHECK(a.sqlstate == b.sqlstate);
        if (messages) CHECK(a.position == b.position);
    }
}

}  // namespace

TEST_CASE("chinook: queries answer as PostgreSQL's") {
    if (!can_run()) return;
    CHECK(statements_of("queries.sql").size() >= 60);
    compare("queries.sql", false);
    compare("queries.sql", false, "all");
    for (std::string_view const rewrite : phantomdb::plan::rewrite_names) compare("queries.sql", false, rewrite);
}

TEST_CASE("chinook: mistakes have PostgreSQL's SQLSTATE and place") {
    if (!can_run()) return;
    CHECK(statements_of("mistakes.sql").size() >= 20);
    compare("mistakes.sql", true);
}

TEST_CASE("chinook: changes, transactions and definitions answer as PostgreSQL's") {
    if (!can_run()) return;
    compare("changes.sql", false);
}

TEST_CASE("chinook: queries and mistakes answer the same from the statement cache") {
    if (!can_run()) return;
    sql_client cached = stores().ask_phantom(), anew = stores().ask_phantom();
    REQUIRE(anew.query("set plan_cache_mode = force_custom_plan").ok());
    // Some mistakes are none any more with another constant; the store stays as it is.
    auto const answer = [](sql_client& who, std::string const& text) {
        who.query("begin");
        sql_result answered = who.query(text);
        who.query("rollback");
        return answered;
    };
    std::mt19937 random(1);
    for (char const* file : {"queries.sql", "mistakes.sql"}) {
        for (auto const& statement : statements_of(file)) {
            // A digit of every number another one from time to time: constants change, names and layout don't.
            for (int round = 0; round < 6; ++round) {
                std::string text = statement.text;
                for (std::size_t i = 1; round != 0 && round != 3 && i < text.size(); ++i) {
                    bool const in_number =
                        text[i] >= '1' && text[i] <= '9' && (text[i - 1] == ' ' || text[i - 1] == '(');
                    if (in_number && random() % 2 == 0) text[i] = static_cast<char>('1' + random() % 9);
                }
                sql_result const a = answer(cached, text), b = answer(anew, text);
                INFO(statement.name << "\n" << text << "cached:\n" << shown(a) << "\nanew:\n" << shown(b));
                CHECK(shown(a) == shown(b));
            }
        }
    }
    auto const hits = cached.query("select hits from phantomdb_stat_statement_cache where pid = pg_backend_pid()");
    CHECK(std::stoll(hits.value()) > 100);
}
