/// @file Defines `call_host`: the threads, the clock and the connections of a real node's calls (cluster/calls.hpp).
#pragma once

#include <phantomdb/cluster/coordinator.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/participant.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/cluster/shards/shard_node.hpp>
#include <phantomdb/cluster/task_pool.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>

namespace phantomdb::cluster {

/// Thread-safe. Its definitions are in `phantomdb::sql`.
class call_host final : private call_surroundings {
public:
    /// The first three outlive it; the replica's log is open. It answers no calls of transactions until `serve`.
    call_host(replica& node, mvcc::local_shard& shard, leader_services& services,
              shard_services<storage::database_store> questions);
    ~call_host() override;

    /// The services can be used from now on.
    void serve() { serves_.store(true, std::memory_order_release); }
    /// Returns once no task runs any more. After `replica::stop`, which ends the commits that wait.
    void stop();

    /// To be told who leads and what is applied.
    coordinator& own_calls() { return coordinator_; }
    shard_node<mvcc::local_shard>& shards() { return shards_; }
    shard_node<mvcc::local_shard> const& shards() const { return shards_; }
    group_node& groups() { return groups_; }
    group_node const& groups() const { return groups_; }
    std::unique_ptr<mvcc::leader_link> link();
    bool has_remote_transactions() const { return participant_.transactions() > 0; }
    /// What `state_machine::hear_call` gets. Bytes that are no call are dropped.
    void hear(node_id from, std::string_view bytes) noexcept;

private:
    void send(node_id to, call_message const& message) noexcept override;
    std::chrono::milliseconds now() const override;
    void wait(std::unique_lock<std::mutex>& hold, std::condition_variable& changed, std::function<bool()> const& done,
              std::chrono::milliseconds limit) override;
    void run(std::function<void()> task) override;
    bool has_barriers(node_id node) const override;

    void deliver(node_id from, call_message message);
    void tick();

    replica& node_;
    coordinator coordinator_;
    group_node groups_;
    participant<mvcc::local_shard> participant_;
    shard_node<mvcc::local_shard> shards_;
    std::atomic<bool> serves_{false};

    task_pool tasks_;  // Its mutex is taken after those of both sides.
    env::repeating_task ticker_;
};

}  // namespace phantomdb::cluster
