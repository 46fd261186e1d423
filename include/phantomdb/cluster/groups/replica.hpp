/// @file Defines `group_replica`: what one node does for one Raft group of which it has a replica.
///
/// It has no threads, files or sockets. The host runs Raft, applies the log to the shard, and reports that here.
#pragma once

#include <phantomdb/cluster/groups/history.hpp>
#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/cluster/groups/moment_reads.hpp>
#include <phantomdb/cluster/groups/timed_log.hpp>
#include <phantomdb/cluster/participant.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::cluster {

class change_watch;
class group_node;
struct load_meter;

struct replica_parts {
    /// Its log is a `timed_log`. Snapshots keep it alive after the replica is detached.
    std::shared_ptr<mvcc::local_shard> shard;
    std::shared_ptr<log_times> times;
    /// Returns once this replica has applied all that was committed before the call. Throws 57P03 if it cannot.
    std::function<void()> read_barrier;
    /// Reads the Raft log to its end, including entries that are not applied. The root group does not need this.
    std::function<void(storage::lsn_type from, storage::log_reader const&)> read_whole_log = nullptr;
};

/// A state that a snapshot may read for as long as it likes.
struct opened_moment {
    group_moment moment;
    group_time time = newest_time;
    storage::lsn_type barrier = 0;
    std::uint64_t epoch = 0;  ///< It is 0 unless the leader has opened it.
};

/// It is thread-safe. The members that need the leader throw `not_served_here` on any other replica.
class group_replica final : public leader_services, public std::enable_shared_from_this<group_replica> {
public:
    /// `services` is null except in the root group. The shard is open, and nothing is being applied.
    group_replica(group_node& node, group_id group, replica_parts parts, leader_services* services);
    group_replica(group_replica const&) = delete;
    group_replica& operator=(group_replica const&) = delete;
    ~group_replica() override;

    // ---- for the host: none of these waits ----

    /// Must be called after each `shard.apply_log`, before the commits are acknowledged.
    void applied(std::span<storage::logged_batch const> batches);
    /// Must be called after `shard.install_image`.
    void installed();
    /// Must be called after `shard.begin_epoch`.
    void begin_epoch();
    /// Must be called when the term or the leader changes.
    void follow(bool is_leader, raft::term_number term);
    /// See `state_machine::hold_writers`. The root group's host does this by itself.
    bool hold_writers(bool holds);

    /// Must be called before a replica takes part in a group that is being rebuilt, or was.
    void note_rebuild() { has_rebuild_ = true; }

    // ---- for the node ----

    group_id group() const { return group_; }
    mvcc::local_shard& shard() const { return *parts_.shard; }
    group_history& history() { return history_; }
    group_history const& history() const { return history_; }
    change_watch& watch() const { return *watch_; }
    load_meter& load() const { return *load_; }
    /// The root group keeps no history while it is the only group.
    bool has_history() const { return has_history_.load(); }
    /// Returns the term in which this replica leads, or 0.
    raft::term_number leading_term() const { return leading_term_.load(); }
    void catch_up() const { parts_.read_barrier(); }
    void read_whole_log(storage::lsn_type from, storage::log_reader const& reader) const {
        parts_.read_whole_log(from, reader);
    }
    void receive(raft::node_id from, call_message message);
    void tick();
    void stop();

    /// Returns the epoch.
    std::uint64_t require_leader() const;
    /// Raises the group's time, and waits until all entries below it are applied. Returns the position then.
    storage::lsn_type close_below(group_time time, std::uint64_t epoch);
    /// Throws `not_served_here` if this replica is behind the barrier, or no longer keeps the state.
    opened_moment open(read_point const& point);
    /// Returns the keys in `wanted` as they are at the moment, once the prepared commits that write them are decided.
    resolved_moment resolve(opened_moment const& opened, wanted_keys const& wanted,
                            mvcc::interrupt const* cancel) const;
    read_result read(opened_moment const& opened, read_request const& request, mvcc::interrupt const* cancel) const;
    followed_row follow_row(followed_row row);

    // ---- transactions, in replica_orders.ipp ----

    /// Throws as `lock_table::acquire`, and then takes no lock.
    lock_result lock(group_caller const& caller, lock_order const& order);
    /// Commits, or prepares if the order has participants. Throws as `shard::commit`.
    commit_result commit(group_caller const& caller, commit_order order);
    commit_record find_record(record_request const& request);
    /// Afterwards, no leader of the group applies a commit that was decided before a loss that the caller knows of.
    commit_record find_record_after_loss(record_request const& request);
    /// Refuses a commit if more than `known_losses` of its participants have been given up.
    storage::lsn_type apply_outcome(outcome_request const& request, std::uint64_t known_losses = 0);
    /// Commits a batch of the group's own records.
    void commit_records(storage::write_batch batch, std::uint64_t epoch);

    std::string answer(std::string_view question, std::uint64_t epoch) override;
    void around_commit(storage::write_batch& batch, std::function<void()> const& commit) override;
    std::string carry_out(call_kind kind, std::string_view body, group_caller const& caller) override;

private:
    class surroundings;

    lock_result take_locks(group_caller const& caller, lock_order const& order, bool may_wait);
    order_status check_locked(lock_order const& order, lock_result& result, mvcc::interrupt const* cancel);
    commit_result prepare(group_caller const& caller, commit_order const& order, mvcc::commit_request request);
    std::optional<commit_record> stored_record(commit_id id) const;
    /// Until its rebuild is finished, a group may have outdated rows, so it serves no shard.
    bool is_rebuilding() const;
    /// Throws `not_served_here` during a rebuild, and `serialization_failure` for a snapshot from before its end.
    void require_repaired_rows(group_time time) const;
    /// A new leader must hear the oracle before it commits, because its predecessor may have served later snapshots.
    void require_time(std::uint64_t epoch);

    group_node& node_;
    group_id const group_;
    replica_parts const parts_;
    leader_services* const services_;
    group_history history_;
    std::unique_ptr<change_watch> const watch_;
    std::unique_ptr<load_meter> const load_;
    // These count the lock orders that give way in a deadlock.
    std::atomic<std::uint64_t> yielding_orders_{0}, ended_yielding_orders_{0};
    std::atomic<bool> has_history_{false}, has_rebuild_{false};
    std::atomic<raft::term_number> leading_term_{0};
    std::atomic<std::uint64_t> timed_epoch_{0};
    // The root group's host has its own participant, so these two are null there.
    std::unique_ptr<surroundings> around_;
    std::unique_ptr<participant<mvcc::local_shard>> participant_;
};

}  // namespace phantomdb::cluster
