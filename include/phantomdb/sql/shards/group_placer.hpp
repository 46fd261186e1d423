/// @file Defines `group_placer`, which applies the rules of cluster/groups/group_plan.hpp to a running cluster. Private
/// to the library.
#pragma once

#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/shards/group_requests.hpp>

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace phantomdb::sql {

/// The root group's leader has one for each of its terms. One thread uses it.
class group_placer {
public:
    explicit group_placer(instance::shared_state& shared) : shared_(shared), started_at_(clock::now()) {}

    /// Commits the next change of the groups, if one is due. Returns true while the groups are changing.
    bool round(cluster::group_picture const& root);

    // These two have an effect only with the goal `groups = auto`, and in the next round. `group_map::groups` shows it.

    /// Asks for at least `count` groups that are neither surplus nor a region's. Surplus groups are used again first.
    void want_groups(std::size_t count);
    /// Marks a group as surplus. It is removed once its shards have been moved away.
    void retire(cluster::group_id group) { retired_.insert(group); }

    /// Returns what the nodes have said about their replicas. It is at most about a second old.
    replica_reports const& reports() const { return reports_; }

private:
    using clock = std::chrono::steady_clock;
    struct emptying {
        clock::time_point at;
        cluster::group_time time = 0;
    };

    std::vector<cluster::node_picture> picture_nodes(cluster::group_picture const& root,
                                                     std::set<raft::node_id> const& leaving);
    void add_demand(cluster::groups_state& picture, cluster::group_map const& map, placement_demand const& demand);
    void add_facts(cluster::groups_state& picture, cluster::group_map const& map, cluster::group_picture const& root);
    void retain_read_replicas(cluster::groups_state& picture, cluster::group_picture const& root);
    bool is_unused(cluster::group_id group);
    bool may_start_groups(cluster::group_picture const& root) const;
    void commit(cluster::group_records const& before, cluster::group_records const& after);

    instance::shared_state& shared_;
    clock::time_point const started_at_;
    std::size_t wanted_ = 0;
    std::set<cluster::group_id> retired_;
    std::map<raft::node_id, clock::time_point> heard_at_;
    std::map<cluster::group_id, emptying> emptied_;
    // By group and Raft ID: the voter has the states of all snapshots from this time on.
    std::map<std::pair<cluster::group_id, raft::node_id>, cluster::group_time> votes_since_;
    std::set<cluster::group_id> seen_groups_;
    replica_reports reports_;
    cluster::group_records reported_for_;  // The reports were gathered after these records were committed.
    clock::time_point reported_at_, may_change_ready_at_;
    bool is_changing_ = false;
    std::optional<cluster::groups_state> at_rest_;  // The last plan for this picture changed nothing.
    std::uint64_t catalog_version_ = 0;
    bool has_regional_table_ = false, has_hashed_table_ = false;  // These are of that catalog.
};

}  // namespace phantomdb::sql
