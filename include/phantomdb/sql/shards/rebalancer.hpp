/// @file Defines `rebalancer`, which measures the shards of the Raft groups, and carries out the plans of
/// cluster/groups/shard_plan.hpp. Private to the library. docs/internals/rebalancing.md describes it.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/sql/instance_state.hpp>

#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <optional>
#include <thread>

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

    /// Waits a little, and returns the state of the cluster, or nothing once the rebalancer stops.
    std::optional<cluster::group_picture> next_picture(bool waits);
    void run();

    instance::shared_state& shared_;
    std::mutex mutex_;
    std::condition_variable wake_;
    bool is_stopping_ = false;
    cluster::group_picture root_;
    std::size_t wanted_groups_ = 0;
    std::optional<cluster::group_id> retired_;
    std::thread thread_;
};

}  // namespace phantomdb::sql
