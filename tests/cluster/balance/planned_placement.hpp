/// @file Defines `planned_placement`, which lets the real planners place a loaded table for the cost model.
#pragma once

#include "cluster/balance/cost_model.hpp"
#include "cluster/balance/modeled_cluster.hpp"

#include <cstddef>
#include <cstdint>

namespace phantomdb::test {

/// The cluster has the default goals, or else one group for each node from the start. Its only table is small.
inline modeled_placement planned_placement(std::uint64_t seed, std::size_t nodes, modeled_work work,
                                           bool has_fixed_groups) {
    cluster::placement_goals goals;
    goals.groups = has_fixed_groups ? static_cast<std::uint32_t>(nodes) : 0;
    modeled_table table;
    table.commit_rate = 1000 * static_cast<double>(nodes);
    table.appends = work == modeled_work::inserts;
    modeled_cluster cluster(seed, nodes, goals, {table});
    cluster.settle();
    require_of_balance(!cluster.group_rates().contains(cluster::root_group), "the load stays in the root group");
    return modeled_placement::of(nodes, cluster.map(), cluster.group_rates());
}

}  // namespace phantomdb::test
