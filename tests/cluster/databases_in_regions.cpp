// Replicated databases in three regions whose stewards follow goals, under clients whose histories are judged.

#include "cluster/region_simulation.hpp"
#include "support/catch.hpp"

#include <cstdlib>

using namespace phantomdb;

TEST_CASE("regions: voters and leader follow the goals, a region is lost, and nothing is violated") {
    char const* const wanted = std::getenv("PHANTOMDB_RAFT_SEEDS");  // more of them
    std::uint64_t const seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : test::sized(2U, 6U);
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        auto const violation = test::region_simulation(seed).run();
        INFO("seed " << seed << ": " << violation.value_or(""));
        REQUIRE_FALSE(violation.has_value());
    }
}
