/// @file Runs the short form of `simulate --balance`, and tests its cost model.
#include "cluster/balance/balance_simulation.hpp"
#include "cluster/balance/planned_placement.hpp"
#include "support/catch.hpp"

#include <cstddef>
#include <cstdint>

using namespace phantomdb;

TEST_CASE("groups and shards settle evenly after growth, joins, drains and losses") {
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        INFO("simulate --balance --nodes 12 --shards 200 --start " << seed);
        CHECK_NOTHROW(test::balance_simulation(seed, 12, 200).run());
    }
}

TEST_CASE("the cost model charges both ends of each message, and each replica of a row") {
    constexpr double rate = 1e6;  // The calls that do not depend on the rate vanish beside it.
    auto const placement = test::modeled_placement::even(12);
    auto const per_commit = [&](test::modeled_work work, test::unit_costs const& costs, std::size_t node) {
        return test::cost_ledger(placement, costs).add_work(work, rate).spent().at(node) / rate;
    };
    auto const is_near = [](double value, double expected) {
        return value > 0.99 * expected && value < 1.01 * expected;
    };
    CHECK(is_near(per_commit(test::modeled_work::updates, {.row = 1}, 5), 3.0 / 12));
    // Two nodes make one call and nine make two, and the leader calls two followers. A call has four ends.
    CHECK(is_near(per_commit(test::modeled_work::updates, {.message = 1}, 5), 4 * (20.0 / 12 + 2) / 12));
    double const oracle = per_commit(test::modeled_work::snapshots, {.message = 1}, 0) -
                          per_commit(test::modeled_work::snapshots, {.message = 1}, 11);
    CHECK(oracle > 1.6);
}

TEST_CASE("the cost model predicts less capacity for uneven load, and more for more nodes") {
    test::cost_model const model(test::modeled_work::updates);
    auto uneven = test::modeled_placement::even(12);
    uneven.groups[4].share *= 1.5;
    uneven.groups[8].share *= 0.5;
    double const even = model.capacity(test::modeled_placement::even(12)).commit_rate;
    CHECK(model.capacity(uneven).commit_rate < 0.9 * even);
    CHECK(model.capacity(test::planned_placement(1, 48, test::modeled_work::updates, false)).commit_rate > 2.5 * even);
}
