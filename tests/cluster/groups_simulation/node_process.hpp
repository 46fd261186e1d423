/// @file Defines `node_process`: one life of a node. It wires the real parts together as `cluster::call_host` does.
#pragma once

#include "cluster/groups_simulation/raft_model.hpp"

#include <phantomdb/cluster/groups/node.hpp>

#include <deque>
#include <functional>
#include <map>
#include <memory>

namespace phantomdb::test::groups {

/// The simulation keeps it until the run ends, because the tasks of a crashed process must still unwind.
class node_process final : public cluster::call_surroundings,
                           private cluster::leader_services,
                           private replica_listener {
public:
    using sender = std::function<void(node_id to, cluster::call_message const& message)>;

    /// It opens a replica of each group that `node` is a member of. With `predecessor`, these start from checkpoints
    /// of that process.
    node_process(world& context, node_id node, std::deque<raft_group>& groups, node_process const* predecessor,
                 sender send);
    node_process(node_process const&) = delete;
    node_process& operator=(node_process const&) = delete;
    ~node_process() override;

    node_id id() const { return id_; }
    bool is_running() const { return is_running_; }
    scheduler::domain& domain() { return domain_; }
    cluster::group_node& node() const;
    mvcc::local_shard& root() const { return replicas_.at(cluster::root_group)->shard(); }
    std::map<group_id, std::unique_ptr<raft_replica>> const& replicas() const { return replicas_; }

    /// Sets the wall clock right, or wrong by up to an hour.
    void draw_clock_error();
    void receive(node_id from, cluster::call_message message);
    /// Nothing leaves the process from now on, and its tasks end.
    void crash();

    // ---- call_surroundings ----

    void send(node_id to, cluster::call_message const& message) noexcept override;
    std::chrono::milliseconds now() const override { return std::chrono::milliseconds(world_.clock.now()); }
    void wait(std::unique_lock<std::mutex>& hold, std::condition_variable& changed, std::function<bool()> const& done,
              std::chrono::milliseconds limit) override;
    void run(std::function<void()> task) override { world_.clock.spawn(domain_, std::move(task)); }

private:
    struct services;

    std::string answer(std::string_view question, std::uint64_t epoch) override;
    void around_commit(storage::write_batch&, std::function<void()> const& commit) override { commit(); }
    void follow(raft_replica& replica, node_id leader, raft::term_number term) override;
    void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) override;
    void follow_rebuilds();
    void tick();

    world& world_;
    node_id const id_;
    sender const send_;
    scheduler::domain domain_;
    bool is_running_ = true;
    std::int64_t clock_error_us_ = 0;
    std::map<group_id, std::unique_ptr<raft_replica>> replicas_;
    std::unique_ptr<services> services_;
};

}  // namespace phantomdb::test::groups
