/// @file Declares `shard_planner`, which has the rules of shard_plan.hpp. Only their two .ipp files include it.
#pragma once

#include <phantomdb/cluster/groups/shard_loads.hpp>
#include <phantomdb/cluster/groups/shard_plan.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// It borrows the picture, and makes one plan.
class shard_planner {
public:
    explicit shard_planner(rebalance_state const& picture);
    rebalance_plan plan() const;

private:
    using step = std::optional<shard_step>;
    using shard_range = std::span<group_shard const>;  // These shards have the same homes, and all their hashes.

    // In shard_plan.ipp: what the catalog, the goals and the sizes ask for.
    void count_groups(rebalance_plan& plan) const;
    bool has_reason_to_place(wanted_table const& table) const;
    step place_table() const;
    step split_regions() const;
    step spread_hashes() const;
    step spread_range(shard_range range) const;
    step split_large_shard() const;
    step merge_shards() const;

    // In shard_plan_load.ipp: where whole ranges go.
    bool is_busy() const;
    bool is_imbalanced() const;
    step empty_groups() const;
    step balance_load() const;
    step balance_bytes() const;
    step hash_rising_keys(group_id source) const;
    step move_load(group_id source, group_id target, shard_step_kind kind) const;

    /// Returns the groups that should have the shards of a region. That is the root group if there is no other.
    std::vector<group_id> const& groups_for(std::string const& region) const;
    bool is_open(group_shard const& shard) const;
    bool is_hashed(shard_range range) const;
    /// Returns the shards that have a range to themselves and may move as a whole.
    std::vector<group_shard const*> whole_ranges() const;
    std::uint64_t bytes_of(group_shard const& shard) const;
    std::uint64_t bytes_in(group_id group) const;
    shard_step new_step(shard_step_kind kind, group_shard const& shard, std::string const& action) const;
    /// Returns shards that divide the homes of `whole` evenly among `groups`.
    static std::vector<group_shard> hashed_over(group_shard whole, std::vector<group_id> const& groups);
    /// Returns the part of a shard from `home` on, and shortens the shard to the rest.
    static group_shard split_off(group_shard& shard, std::string const& home);

    rebalance_state const& picture_;
    group_map const& map_;
    shard_loads const loads_;
    std::map<std::string, std::vector<group_id>> open_groups_;  // These are by region.
    std::vector<group_id> const only_root_{root_group};
    bool has_groups_ = false, awaits_groups_ = false;
    std::vector<shard_range> ranges_;  // Blocked families have none.
    std::set<std::uint32_t> hashed_families_, regional_families_;
    std::set<std::uint32_t> demanding_families_;  // The load or the size of their unplaced objects matters.
    std::map<group_id, std::uint64_t> group_bytes_;
    std::vector<double> root_loads_;  // By period: the load of the objects that could leave the root group.
    std::uint64_t root_bytes_ = 0;
};

}  // namespace phantomdb::cluster
