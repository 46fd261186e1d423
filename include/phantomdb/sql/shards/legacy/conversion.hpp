/// @file Defines what a cluster does about the shards that an earlier release has made in the root group, until its
/// tables have moved to Raft groups. Private to the library. docs/internals/legacy-shards.md describes it.
#pragma once

#include <phantomdb/cluster/groups/shard_plan.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/sql/instance_state.hpp>

#include <chrono>
#include <optional>
#include <set>

namespace phantomdb::sql {

/// Takes nodes off the map that are gone, or that keep the others from releasing their logs. The root group's leader has
/// one for each of its terms, and one thread uses it.
class legacy_keeper {
public:
    explicit legacy_keeper(instance::shared_state& shared) : shared_(shared) {}

    /// Returns true if it has changed the map.
    bool round();

private:
    using clock = std::chrono::steady_clock;

    std::set<raft::node_id> limit_log(cluster::replica_status const& status);

    instance::shared_state& shared_;
    clock::time_point const started_at_ = clock::now();
    clock::time_point marked_at_;
    raft::log_index due_ = 0, next_due_ = 0;  // This node had applied so much at the last two marks.
};

/// Returns whether a shard of `map` has taken over the manual split point at which `legacy` begins.
bool is_split_point_inherited(cluster::placed_shard const& legacy, cluster::group_map const& map);

// The thread that moves shards calls these two, so that no move is under way.

/// Returns a step that gives a placed family the manual split points that it had in `legacy`, if one lacks them.
std::optional<cluster::shard_step> inherit_split_points(cluster::shard_map const& legacy,
                                                        cluster::rebalance_state const& picture);
/// Drops the map if no table is stored in its shards any more, and returns whether it did. Throws as reads and commits
/// do, and `object_not_in_prerequisite_state` while the shards have other rows.
bool drop_legacy_shards(instance::shared_state& node);

}  // namespace phantomdb::sql
