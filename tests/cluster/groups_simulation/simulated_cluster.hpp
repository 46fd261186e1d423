/// @file Defines `simulated_cluster`: the groups, the processes, the network between them, and their faults.
#pragma once

#include "cluster/groups_simulation/node_process.hpp"
#include "cluster/groups_simulation/replay.hpp"

#include <deque>
#include <map>
#include <memory>
#include <vector>

namespace phantomdb::test::groups {

/// It follows the world's scenario. All tasks must have ended before it is destroyed.
class simulated_cluster {
public:
    /// Starts all nodes. The first entry of each log has the map, the catalog and the initial rows.
    explicit simulated_cluster(world& context);

    std::deque<raft_group> const& groups() const { return groups_; }
    std::map<node_id, node_process*> const& processes() const { return processes_; }
    /// Returns null if all nodes are down.
    node_process* any_running_process();

    /// Lets one of the kinds of fault that this run has happen now. It hits the group, its leader or `victim`,
    /// which may be null.
    void inject_fault(node_process* victim, group_id target);

    /// Cuts one link in one or both directions, cuts off a node in one direction, or suspends a process.
    void inject_long_fault(std::uint64_t duration_ms);
    /// Says which entries a survivor keeps. Unless it is `current`, the survivor restarts.
    enum class survivor_log : std::uint8_t { current, whole, cut_anywhere, only_applied };
    /// Destroys all replicas of the group but the survivor's, and restarts their nodes.
    void lose_majority(group_id group, node_id survivor, survivor_log log);
    /// Elects a leader of the group, and returns its process, or null if the group has none.
    node_process* elect(group_id group, std::uint64_t unnoticed_ms = 0);
    node_process* leader_of(group_id group) const;

    /// Returns what keeps the cluster from being idle, or nothing. `with_records` also counts commit records.
    std::optional<std::string> unfinished_work(bool with_records) const;
    /// Throws `violation` unless the replicas of each group are equal, and each row's owner has its last value.
    void compare_stores(replayed_logs const& logs) const;
    /// Crashes all nodes for good.
    void shut_down();

private:
    enum class fault : std::uint8_t { election, crash, partition, pause, stall, clock_jump };

    void create_groups();
    void start(node_id node);
    void crash(node_process& process);
    void partition(node_id node);
    std::uint64_t fault_duration_ms();
    void send(node_id from, node_id to, cluster::call_message const& message);
    void tick();

    world& world_;
    std::deque<raft_group> groups_;
    std::vector<std::unique_ptr<node_process>> all_processes_;
    std::map<node_id, node_process*> processes_;  // These are the latest ones, which may have crashed.
    std::vector<fault> faults_;
    unsigned lost_per_mille_ = 0, late_per_mille_ = 0, duplicated_per_mille_ = 0;
    bool is_shut_down_ = false;
};

}  // namespace phantomdb::test::groups
