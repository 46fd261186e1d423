/// @file Defines a model of Raft that keeps the contract of `cluster::group_member`, and sends no messages.
///
/// A group has one true log. An election may cut off its uncommitted tail. Replicas hear of terms and commits late or
/// not at all, so followers lag, and a deposed leader goes on proposing entries that never commit.
#pragma once

#include "cluster/groups_simulation/world.hpp"

#include <phantomdb/cluster/group_member.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/replica.hpp>
#include <phantomdb/cluster/groups/replica_report.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::test::groups {

class raft_replica;

struct log_entry {
    raft::term_number term = 0;
    std::string batch;               ///< It is empty in a leader's first entry.
    std::uint64_t committed_at = 0;  ///< This is a `world::next_moment`.
};

/// It lasts for the whole run, as the disks of its members would.
class raft_group {
public:
    raft_group(world& context, group_id id, std::string first_batch);

    group_id id() const { return id_; }
    /// Entry i has index i + 1.
    std::deque<log_entry> const& entries() const { return entries_; }
    raft::log_index committed() const { return committed_; }
    /// Returns null while there is none.
    raft_replica* leader() const { return leader_; }
    /// Maps each member's node to its running replica, or to null.
    std::map<node_id, raft_replica*> const& members() const { return members_; }
    /// Returns whether all members run and have applied the whole log.
    bool is_settled() const;

    void set_member(node_id node, raft_replica* replica);
    /// Makes any member with a quorum the leader. The old leader hears nothing for `unnoticed_ms`.
    void elect(std::uint64_t unnoticed_ms);
    /// Stands for the heartbeats and timeouts of 50 ms.
    void tick();

    /// Returns whether the node is a member, and still has its files.
    bool has_files_on(node_id node) const { return members_.contains(node) && survivor_.value_or(node) == node; }
    /// Destroys the files of all other members, which must have crashed. The survivor's log ends at `last`.
    void lose_all_but(node_id survivor, raft::log_index last);

private:
    friend class raft_replica;

    bool has_quorum(raft_replica const& replica) const;
    /// Returns whether a leader could now confirm a read index for `replica`.
    bool confirms_reads_of(raft_replica const& replica) const;
    void append(std::string batch);
    void commit_up_to(raft::log_index index);
    void inform_members();
    /// Stands for the messages of `cluster::next_forced_append`.
    void force(raft_replica& survivor, raft::term_number term);

    world& world_;
    group_id const id_;
    std::deque<log_entry> entries_;
    raft::log_index committed_ = 1;
    raft::term_number term_ = 1;
    raft_replica* leader_ = nullptr;
    std::map<node_id, raft_replica*> members_;
    std::uint64_t agreed_at_ = 0;
    std::optional<node_id> survivor_;
};

/// A process implements this to hear what its replicas do.
class replica_listener {
public:
    virtual void follow(raft_replica& replica, node_id leader, raft::term_number term) = 0;
    /// See `coordinator::advanced`. It is called for the root group alone.
    virtual void advanced(std::span<storage::logged_batch const> batches, raft::entry_id last, bool skips) = 0;

protected:
    ~replica_listener() = default;
};

/// Has one process's store of one group, and applies the log to it. A process owns it until the run ends.
class raft_replica {
public:
    struct host {
        node_id node;
        scheduler::domain& domain;
        replica_listener& listener;
        std::shared_ptr<cluster::node_time> time;
        std::function<std::int64_t()> wall_clock;
    };

    /// The store starts with the log up to `checkpoint`.
    raft_replica(world& context, raft_group& group, host owner, raft::log_index checkpoint);
    raft_replica(raft_replica const&) = delete;
    raft_replica& operator=(raft_replica const&) = delete;
    ~raft_replica();

    node_id node() const { return host_.node; }
    group_id group() const { return group_.id(); }
    raft::log_index applied() const { return applied_; }
    cluster::replica_parts const& parts() const { return parts_; }
    mvcc::local_shard& shard() const { return *parts_.shard; }
    cluster::group_replica& served() const { return *served_; }

    /// Joins the group, and reports to `served` from now on.
    void start(cluster::group_replica& served);
    void crash();
    void follow_rebuild(cluster::rebuild_record const& rebuild);
    cluster::replica_report report() const;
    /// Applies nothing for a while, as on a slow disk.
    void stall(std::uint64_t duration_ms) { stalled_until_ = world_.clock.now() + duration_ms; }

private:
    friend class raft_group;
    class log;

    bool reaches(raft_replica const& other) const;
    void hear(node_id leader, raft::term_number term, raft::log_index committed);
    void follow(node_id leader, raft::term_number term);
    void tick();
    /// Runs the next step of applying. Other tasks may run before it, as they do beside the real apply thread.
    void then(std::function<void()> step);
    void apply();
    bool install_snapshot();
    void settle_commits(raft::log_index last);
    void finish_applying();
    storage::lsn_type propose(std::string_view batch, std::uint64_t epoch);
    void await_commit(storage::lsn_type index, std::uint64_t epoch);
    void await_read_index();
    void await_lock(std::function<bool()> const& is_granted, std::chrono::milliseconds timeout);

    world& world_;
    raft_group& group_;
    host const host_;
    bool is_running_ = true, is_applying_ = false;
    node_id leader_ = raft::nobody;
    raft::term_number term_ = 0, rebuild_term_ = 0;
    std::uint64_t epoch_ = 0, lost_leaderships_ = 0;
    raft::log_index applied_ = 0, committed_ = 0, proposed_ = 0;
    std::uint64_t heard_at_ = 0, deaf_until_ = 0, stalled_until_ = 0;
    std::map<std::pair<raft::log_index, raft::term_number>, cluster::commit_fate> commits_;
    std::vector<storage::logged_batch> batches_;
    cluster::replica_parts parts_;
    cluster::group_replica* served_ = nullptr;
};

}  // namespace phantomdb::test::groups
