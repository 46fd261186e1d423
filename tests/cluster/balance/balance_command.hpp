/// @file Defines what `simulate --balance` runs and prints.
#pragma once

#include "cluster/balance/balance_simulation.hpp"
#include "cluster/balance/planned_placement.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <utility>
#include <vector>

namespace phantomdb::test {

/// Returns false after a violation.
inline bool print_balance_events(std::uint64_t seed, std::size_t nodes, std::size_t shards) {
    std::printf("seed %-37llu changes  replicas  minutes  groups  shards  busiest  largest\n",
                static_cast<unsigned long long>(seed));
    try {
        balance_simulation(seed, nodes, shards).run([](balance_outcome const& outcome) {
            std::printf("  %-40s %7zu %9zu %8.1f %7zu %7zu %8.2f %8.2f\n", outcome.event.c_str(),
                        outcome.effort.changes, outcome.effort.replicas, outcome.effort.minutes, outcome.groups,
                        outcome.shards, outcome.busiest, outcome.largest);
            std::fflush(stdout);
        });
    } catch (std::exception const& violation) {
        std::printf("  violation: %s\n", violation.what());
        return false;
    }
    return true;
}

/// Prints the capacity of clusters from 12 up to `most_nodes` nodes.
inline void print_cost_model(std::uint64_t seed, std::size_t most_nodes) {
    constexpr double target = 0.7;
    std::vector<std::size_t> sizes{12, 25, 50, 100, 200};
    std::erase_if(sizes, [&](std::size_t nodes) { return nodes >= most_nodes; });
    sizes.push_back(most_nodes);
    std::printf("These are predictions of a cost model, not measurements. Each node has %.0f cores.\n", costs::cores);
    for (auto const& [work, name] : std::array{std::pair(modeled_work::updates, "Updates"),
                                               std::pair(modeled_work::inserts, "Inserts with a serial key"),
                                               std::pair(modeled_work::snapshots, "Updates under REPEATABLE READ")}) {
        cost_model const model(work);
        std::printf(
            "\n%s: %.1f µs for each end of a message, %.1f for a statement, %.1f for a row, %.0f for a sync; "
            "%.1f commits share an append\n",
            name, model.costs().message, model.costs().statement, model.costs().row, model.costs().sync,
            model.costs().batch);
        std::printf("  groups  nodes  commits/s  of linear  busiest group   idle root leader  first full node\n");
        for (bool const has_fixed_groups : {false, true}) {
            double first_rate_per_node = 0, growth = 0;
            for (std::size_t const nodes : sizes) {
                modeled_placement const placement = planned_placement(seed, nodes, work, has_fixed_groups);
                predicted_capacity const capacity = model.capacity(placement);
                double const rate_per_node = capacity.commit_rate / static_cast<double>(nodes);
                if (nodes == sizes.front()) first_rate_per_node = rate_per_node;
                growth = rate_per_node / first_rate_per_node;
                double const busiest = std::ranges::max(placement.groups, {}, &modeled_placement::group::share).share;
                std::printf("  %-6s %6zu %10.0f %10.2f %14.2f %16.0f %%  %s\n", has_fixed_groups ? "fixed" : "auto",
                            nodes, capacity.commit_rate, growth, busiest * static_cast<double>(placement.groups.size()),
                            100 * capacity.root_idle_share, capacity.is_root_limit ? "root leader" : "another");
                std::fflush(stdout);
            }
            std::printf("  The target of %.1f is %s.\n", target, growth >= target ? "reached" : "missed");
        }
    }
}

}  // namespace phantomdb::test
