#include <fstream>
#include <regex>
#include <sstream>

#include "compare/limits.hpp"
#include "compare/running/report.hpp"
#include "compare/running/servers.hpp"
#include "support/catch.hpp"
#include "support/paths.hpp"

using namespace phantomdb;

namespace {

/// Plays the rounds of some seeds; what was counted in them.
compare::counts_by_kind play(compare::server_pair const& servers, std::uint64_t first, std::uint64_t last,
                             std::vector<std::string> const& kinds = {}) {
    compare::twin_databases databases(servers);
    compare::counts_by_kind counts;
    for (std::uint64_t seed = first; seed <= last; ++seed) {
        compare::round one(databases, seed);
        if (auto const found = one.play(400, kinds)) {
            auto const reduced = compare::reduce(databases, one.script(), *found, std::chrono::seconds(30));
            FAIL("seed " << seed << "\n" << compare::told(reduced));
        }
        for (auto const& [name, of] : one.counts()) counts[name] += of;
    }
    return counts;
}

}  // namespace

TEST_CASE("generated statements do to phantomd what they do to PostgreSQL") {
    if (!test::private_postgres::shared()) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    compare::started_servers const servers;
    auto const counts = play(servers.pair(), 1, 10);
    compare::kind_counts all;
    for (auto const& [name, of] : counts) all += of;
    INFO(compare::told(counts));
    CHECK(all.succeeded * 3 > all.statements * 2);
    CHECK(all.changes > 300);
}

TEST_CASE("generated statements have PostgreSQL's results when everything spills") {
    if (!test::private_postgres::shared()) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    compare::started_servers const servers;
    test::sql_client owner(servers.pair().subject.connection("postgres"));
    REQUIRE(owner.query("alter role current_user set phantomdb.operator_memory = 1").ok());
    CHECK(play(servers.pair(), 1, 4).size() > 20);
}

TEST_CASE("generated scenarios have PostgreSQL's results") {
    if (!test::private_postgres::shared()) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    std::string const kind =
        GENERATE(as<std::string>{}, "recheck two sessions", "recheck three sessions", "wait in chain",
                 "merge after wait", "wait for table", "modifying ctes", "lateral unions", "volatile calls",
                 "alter several clauses", "alter with pending checks");
    INFO(kind);
    compare::started_servers const servers;
    compare::kind_counts const counts = play(servers.pair(), 1, 2, {kind}).at(kind);
    // A pattern with a syntax error would fail alike on both servers.
    CHECK(counts.succeeded * 2 > counts.statements);
}

TEST_CASE("generated statements do the same with and without indexes") {
    compare::started_servers const servers(false);
    CHECK(play(servers.pair(), 101, 103).size() > 20);
}

TEST_CASE("the manual lists every difference that the comparison excuses") {
    std::ifstream file(test::source_path("docs/reference/sql-differences.md"));
    std::ostringstream page;
    page << file.rdbuf();
    // Lines are broken anywhere.
    std::string const text = std::regex_replace(page.str(), std::regex("\\s+"), " ");
    for (std::string_view const sentence : compare::limits::all)
        CHECK_THAT(text, test::contains(std::string(sentence)));
}
