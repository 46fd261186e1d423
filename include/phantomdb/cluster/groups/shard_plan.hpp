/// @file Defines `plan_shards`, which decides how many Raft groups the load needs, and which shard changes next. It is a
/// pure function. sql/shards/rebalancer.hpp calls it on the root group's leader. The first rule that applies wins:
///
/// 1. A table gets the rules that its definition asks for. Without a reason, it stays in the root group.
/// 2. A family that is placed by region is split at its regions.
/// 3. A range that is divided by hash is spread evenly over the open groups.
/// 4. A shard that is too large is split in the middle, before any group has to take it whole.
/// 5. Shards leave surplus groups, and leave the root group if there are others.
/// 6. Load moves from the busiest group to the least busy one. Rising keys are spread by hash.
/// 7. Idle shards move from the largest group to the smallest one.
/// 8. Small neighbors merge.
#pragma once

#include <phantomdb/cluster/groups/map_change.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// A sampled commit or read.
struct load_sample {
    double rate = 0;  ///< It stands for this load, in commits per second.
    std::vector<std::string> keys;
};
using load_period = std::vector<load_sample>;

/// A busiest group with less load is left alone. So many commits per second take about a tenth of a core.
inline constexpr double least_balanced_rate = 200;

/// What the catalog asks for a table that may be placed.
struct wanted_table {
    std::uint32_t table = 0;
    std::map<std::uint32_t, object_rule> rules;  ///< These are for the table and its indexes.
    bool is_hashed = false, is_by_region = false;
};

/// The homes in [from, to) belong in `region`.
struct region_span {
    std::string from, to, region;
};

struct rebalance_state {
    std::shared_ptr<group_map const> map;
    std::vector<wanted_table> tables;          ///< A table comes after the one whose family it joins.
    std::vector<region_span> regions;          ///< These are the homes that name each region, in rising order.
    std::size_t nodes = 0, copies = 0;         ///< The nodes stay in the cluster, and a group has so many replicas.
    std::optional<std::uint32_t> groups_goal;  ///< See `placement_goals::groups`.
    std::uint64_t shard_size = 0;
    bool places_all_tables = false;  ///< The goal `copies` is set, so no table should stay on every node.

    /// These are the last periods, the oldest first. There are none unless all groups have reported for long enough.
    std::vector<load_period> periods;
    std::map<std::uint64_t, std::uint64_t> shard_bytes;   ///< A shard that is missing is neither split nor merged.
    std::map<std::uint32_t, std::uint64_t> object_bytes;  ///< These objects are not placed.
    /// For shards above `shard_size`: keys at which they could be split, the best first.
    std::map<std::uint64_t, std::vector<std::string>> middle_keys;

    std::set<std::uint64_t> recently_moved;       ///< These shards do not move for load.
    std::set<std::uint32_t> blocked_families;     ///< Changes of these have just failed.
    std::set<std::uint32_t> unmeasured_families;  ///< The samples of these no longer tell where their load is.
    bool is_balancing = false;                    ///< The last step moved load, so the next one needs less imbalance.
    bool may_merge_groups = false;                ///< Shards of different groups may merge.
};

enum class shard_step_kind : std::uint8_t { place, regions, spread, empty, split, rising, load, bytes, merge };

struct shard_step {
    shard_step_kind kind = shard_step_kind::place;
    std::uint32_t family = 0;
    map_change change;
    std::string text{};                  ///< It says what the step does, for the server's log.
    std::optional<group_shard> moved{};  ///< These keys move for load.
};

struct rebalance_plan {
    std::size_t wanted_groups = 0;    ///< With `groups = auto`, there should be at least so many beside the root group.
    std::optional<group_id> retired;  ///< This group is surplus from now on.
    std::optional<shard_step> step;
};

/// The caller sets `map_change::position` in the step.
rebalance_plan plan_shards(rebalance_state const& picture);

}  // namespace phantomdb::cluster
