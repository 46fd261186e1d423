#include <phantomdb/env/worker_pool.hpp>

#include "support/catch.hpp"

#include <algorithm>
#include <atomic>
#include <latch>
#include <stdexcept>
#include <vector>

using namespace phantomdb;
using namespace phantomdb::env;

TEST_CASE("a team takes only idle workers, and gives them back") {
    worker_pool pool;
    worker_quota const quota{&pool, 2, 3};
    for (int round = 0; round < 20; ++round) {
        std::latch all_have_begun(4);
        auto const work = [&](std::size_t) { all_have_begun.arrive_and_wait(); };
        worker_team const first(quota, 5, work), second(quota, 5, work), third(quota, 5, work);
        REQUIRE(first.size() == 2);
        REQUIRE(second.size() == 1);
        REQUIRE(third.size() == 0);
        all_have_begun.arrive_and_wait();
    }
}

TEST_CASE("each parallel task runs once, and an exception reaches the caller") {
    worker_pool pool;
    for (worker_quota const quota : {worker_quota(), worker_quota{&pool, 3, 3}}) {
        std::vector<std::atomic<int>> runs(1000);
        for_each_in_parallel(quota, runs.size(), [&](std::size_t task) { ++runs[task]; });
        CHECK(std::ranges::all_of(runs, [](auto const& count) { return count == 1; }));
        auto const fail_once = [](std::size_t task) {
            if (task == 77) throw std::range_error("77");
        };
        CHECK_THROWS_AS(for_each_in_parallel(quota, 1000, fail_once), std::range_error);
    }
}
