// Whole replicated databases and their clients under every fault at once, from seeds; and that what a host must not do is found.

#include "cluster/database_simulation.hpp"

#include "raft/find_mistake.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <cstdlib>
#include <vector>

using namespace phantomdb;

TEST_CASE("databases: nothing is violated, and commits succeed again, whatever happens") {
    char const* const wanted = std::getenv("PHANTOMDB_RAFT_SEEDS");  // more of them
    std::uint64_t const seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : test::sized(60U, 300U);
    test::sight_counts seen;
    std::uint64_t commits = 0, reads = 0;
    auto const lacks_sights = [&] { return std::ranges::count(seen.times, 0U) > 0; };
    for (std::uint64_t seed = 1; seed <= seeds || (seed <= 300 && lacks_sights()); ++seed) {
        test::database_simulation one(seed);
        auto const violation = one.run();
        INFO("seed " << seed << ": " << violation.value_or(""));
        REQUIRE_FALSE(violation.has_value());
        seen.add(one.seen());
        commits += one.commits();
        reads += one.reads();
    }
    CHECK(commits > 10 * seeds);
    CHECK(reads > 5 * seeds);
    for (std::size_t i = 0; i < test::sights; ++i) {
        INFO(test::sight_texts[i]);
        CHECK(seen.times[i] > 0);
    }
}

TEST_CASE("databases: transactions that spill and commit in stages are atomic under every fault") {
    char const* const wanted = std::getenv("PHANTOMDB_RAFT_SEEDS");
    std::uint64_t const seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : test::sized(15U, 60U);
    std::uint64_t staged = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        INFO("seed " << seed);
        test::database_simulation one(seed, test::blunder::none, true);
        CHECK(one.run().value_or("") == "");
        staged += one.staged_commits();
    }
    CHECK(staged > 3 * seeds);
}

TEST_CASE("databases: a seed gives the same run") {
    for (std::uint64_t seed = 1; seed <= test::sized(3U, 10U); ++seed) {
        test::database_simulation first(seed), again(seed), other(seed + 1);
        CHECK(first.run() == again.run());
        CHECK(first.trace() == again.trace());
        other.run();
        CHECK(first.trace() != other.trace());
    }
}

TEST_CASE("databases: each blunder is found within 500 seeds, and nothing where there is none", "[long]") {
    auto const is_found = [](std::uint64_t seed, test::blunder made) {
        return test::finds_something([&] { return !test::database_simulation(seed, made).run(); });
    };
    for (std::uint64_t seed = 1; seed <= 10; ++seed) CHECK_FALSE(is_found(seed, test::blunder::none));
    for (std::size_t made = 1; made < std::size(test::blunder_texts); ++made) {
        std::uint64_t seed = 1;
        while (seed <= 500 && !is_found(seed, static_cast<test::blunder>(made))) ++seed;
        INFO(test::blunder_texts[made]);
        CHECK(seed <= 500);
    }
}
