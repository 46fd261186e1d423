// The table of integer keys, compared with a map for dense, sparse, ascending and shuffled keys.
#include <phantomdb/exec/typed/integer_groups.hpp>

#include <algorithm>
#include <limits>
#include <map>
#include <random>

#include "support/catch.hpp"

TEST_CASE("integer keys are numbered in the order of their first appearance") {
    using limits = std::numeric_limits<std::int64_t>;
    auto const count = GENERATE(0, 1, 40, 3000, 9000);
    auto const spread = GENERATE(std::uint64_t{1}, 64, 5000, ~std::uint64_t{0});
    auto const least = GENERATE(limits::min(), -20, limits::max() - 100);
    bool const is_sorted = GENERATE(false, true);
    std::mt19937_64 random(spread);
    auto const draw = [&] { return static_cast<std::int64_t>(static_cast<std::uint64_t>(least) + random() % spread); };
    std::vector<std::int64_t> keys(static_cast<std::size_t>(count));
    std::ranges::generate(keys, draw);
    if (is_sorted) std::ranges::sort(keys);

    phantomdb::exec::integer_groups groups;
    std::map<std::int64_t, std::uint32_t> numbers;
    int differences = 0;
    for (std::int64_t const key : keys) {
        auto const [known, is_new] = numbers.emplace(key, numbers.size());
        differences += groups.insert(std::tuple(key)) != std::pair(known->second, is_new) ||
                       groups[known->second] != std::tuple(key);
    }
    groups.settle();
    keys.insert(keys.end(), {limits::min(), limits::max(), 0});
    for (int i = 0; i < 500; ++i) keys.push_back(draw());
    for (std::int64_t const key : keys) {
        differences += groups.find(std::tuple(key)) != (numbers.contains(key) ? numbers[key] : groups.none);
        differences += numbers.contains(key) && !groups.may_have(key);
    }
    CHECK(differences == 0);
    CHECK(groups.size() == numbers.size());
}
