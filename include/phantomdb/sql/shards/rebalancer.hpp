/// @file Defines `rebalancer`, which measures the shards of the Raft groups, and carries out the plans of
/// cluster/groups/shard_plan.hpp. Private to the library. docs/internals/rebalancing.md describes it.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/sql/instance_state.hpp>

#include <chrono>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace phantomdb::sql {

class group_placer;

/// The root group's leader has one for each of its terms, and one thread calls it. It has a thread of its own, because a
/// move can take minutes, and the repair of groups must not wait for it.
class rebalancer {
public:
    explicit rebalancer(instance::shared_state& shared) : shared_(shared) {}
    rebalancer(rebalancer const&) = delete;
    rebalancer& operator=(rebalancer const&) = delete;
    /// Ends the move under way at its next step.
    ~rebalancer();

    /// Passes the cluster state to the thread, and the thread's requests for groups to `placer`. It does not wait.
    void round(cluster::group_picture const& root, group_placer& placer);

private:
    class worker;

    static constexpr std::chrono::milliseconds idle_pause{200};

    /// Runs one round on the rebalancer's thread, and returns the pause before the next one.
    std::chrono::milliseconds work(std::unique_ptr<worker>& state);

    instance::shared_state& shared_;
    std::mutex mutex_;
    cluster::group_picture root_;
    std::size_t wanted_groups_ = 0;
    std::optional<cluster::group_id> retired_;
    std::string last_trouble_;  // Only the rebalancer's thread uses it.
    env::repeating_task task_;
};

}  // namespace phantomdb::sql
