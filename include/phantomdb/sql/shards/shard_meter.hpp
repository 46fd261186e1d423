/// @file Defines `shard_meter`, which collects the load and the sizes for a `cluster::rebalance_state`. Private to the
/// library.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/shard_plan.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

namespace phantomdb::sql {

/// One thread uses it, on the root group's leader. A group that does not answer leaves its figures out.
class shard_meter {
public:
    /// Load must last for so many periods before it counts.
    static constexpr std::size_t periods = 3;

    explicit shard_meter(cluster::group_node& groups) : node_(groups) {}

    /// Adds the load since the last call to the picture, and drops its oldest period.
    void end_period(cluster::rebalance_state& picture);
    /// Measures the shards that are new, or were written in an earlier period. With `unplaced`, it also measures the
    /// tables and indexes in the root group.
    void measure(cluster::rebalance_state& picture, bool unplaced);
    /// Makes the next call measure the families that objects have joined or left.
    void forget_sizes(cluster::map_change const& change);

private:
    using clock = std::chrono::steady_clock;

    void measure_shard(cluster::rebalance_state& picture, cluster::group_shard const& shard) const;

    cluster::group_node& node_;
    std::optional<clock::time_point> period_start_;
    std::vector<cluster::load_period> recent_;
    std::map<std::uint64_t, std::uint64_t> measured_generations_;  // These are by shard.
    std::set<std::uint32_t> measured_objects_;
};

}  // namespace phantomdb::sql
