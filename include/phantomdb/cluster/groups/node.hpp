/// @file Defines `group_node`: all that one node does about Raft groups. Start reading here.
///
///     group_snapshot            reads all groups at one time, or one group's newest state
///     distributed_transaction   takes each lock in the key's group, and divides the commit
///     two_phase_commits         commits in several groups, and recovers such commits
///     group_replica             serves one group: its reads from a `group_history`, and its locks and commits
///     oracle                    issues the times of snapshots, on the root group's leader
///     snapshot_barrier          makes the times of SERIALIZABLE snapshots agree with real time
///     snapshot_reports          tells replicas which past states are still read
///     deadlock_detector         finds cycles of lock waits that pass through several groups
///     saga_groups               lets the workers of sagas read the queues in all groups
///
/// None of them has threads, clocks or sockets of its own, so a simulation runs the same code.
/// docs/internals/groups.md describes the protocol.
#pragma once

#include <phantomdb/cluster/coordinator.hpp>
#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/cluster/groups/replica.hpp>
#include <phantomdb/cluster/shards/shard_caller.hpp>
#include <phantomdb/mvcc/group_transaction.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

class deadlock_detector;
class estimate_cache;
class saga_groups;
class snapshot_barrier;
class snapshot_reports;
class time_source;
class two_phase_commits;

/// These count what the node's own sessions have done since it started.
struct group_counters {
    std::atomic<std::uint64_t> times{0};  ///< requests to the oracle
    std::atomic<std::uint64_t> calls{0};  ///< reads, locks and commits that went to another node
    std::atomic<std::uint64_t> one_group_commits{0}, two_phase_commits{0}, recovered_commits{0};
    std::atomic<std::uint64_t> attempts{0}, failed_attempts{0};  ///< writes that sent their locks with their commit
};

/// It is thread-safe. The tasks of the surroundings, and all transactions and snapshots, must be gone before it is.
class group_node final : public mvcc::group_router<storage::database_store> {
public:
    using milliseconds = std::chrono::milliseconds;
    /// Serves one kind of request. It runs on a task, and may throw `not_served_here`.
    using request_handler =
        std::function<std::string(group_replica& replica, std::string_view body, mvcc::interrupt const* cancel)>;

    /// `process` differs with each start. `root` is the open replica of the root group, and `services` its leader's.
    group_node(call_surroundings& around, raft::node_id self, std::uint64_t process, replica_parts root,
               leader_services& services, group_limits limits = {});
    group_node(group_node const&) = delete;
    group_node& operator=(group_node const&) = delete;
    ~group_node();

    // ---- for the host: none of these waits ----

    /// Requests to other nodes go through `caller`, and their `answer` serves them. It must be called first.
    void send_requests_by(std::shared_ptr<shard_caller> caller) { caller_ = std::move(caller); }
    /// `shard` is open and has replayed its log, and nothing is being applied. The host reports to the result.
    std::shared_ptr<group_replica> attach(group_id group, replica_parts parts);
    /// Ends the transactions that the replica serves. The host then stops its Raft replica.
    void detach(group_id group);
    /// `listener` is called on the thread that applies the root group's log, so it may only wake another thread.
    void on_map_change(std::function<void()> listener);
    void serve(group_request_kind kind, request_handler handler);
    void set_members(std::set<raft::node_id> members);
    /// Says which node leads a group. An older term than the known one is ignored.
    void follow(group_id group, raft::node_id leader, raft::term_number term);
    /// Takes a message of kind `about_group` or `leads_group`. Throws `data_corrupted`.
    void receive(raft::node_id from, call_message const& message);
    /// It must be called about ten times a second, by one thread at a time.
    void tick();
    void stop();
    /// Serves the bytes of a `group_request`. Unlike the others, it waits, so the host calls it on a task.
    std::string answer(std::string_view request, mvcc::interrupt const& cancel);

    /// Serves a hold, or a read of a few keys that needs no wait and no disk, which costs less than waking a task.
    /// Returns nothing for other requests. If it throws, `answer` must serve the request too.
    std::optional<std::string> answer_at_once(std::string_view request);

    // ---- group_router ----

    storage::database_snapshot route(storage::database_snapshot const& root) override;
    std::unique_ptr<mvcc::group_transaction<storage::database_store>> join() override;

    // ---- what this node knows ----

    raft::node_id self() const { return self_; }
    std::uint64_t process() const { return process_; }
    group_limits const& limits() const { return limits_; }
    call_surroundings& around() const { return around_; }
    node_time& time() const { return *time_; }
    group_counters& counters() { return counters_; }
    /// Returns whether the map has any record. Until then, the root group works as it does without this class.
    bool is_active() const { return root_->has_history(); }
    /// Returns the map as of what this node has applied.
    std::shared_ptr<group_map const> map() const { return root_->history().metadata().map; }
    group_replica& root() const { return *root_; }
    /// Returns null if this node has no replica of the group.
    std::shared_ptr<group_replica> replica(group_id group) const;
    std::vector<std::shared_ptr<group_replica>> replicas() const;
    /// Returns `raft::nobody` if no leader is known.
    raft::node_id leader_of(group_id group) const;
    /// Returns whether a leader of the group has announced itself lately.
    bool has_leader(group_id group) const;
    /// Returns a number that no other call in the cluster returns, with overwhelming probability.
    std::uint64_t unique_number();

    // ---- requests ----

    /// Has the group's leader serve a request. Throws what the leader throws, and 57P03 if none does in time.
    std::string ask(group_id group, group_request_kind kind, std::string const& body,
                    mvcc::interrupt const* cancel = nullptr, std::optional<milliseconds> patience = {});
    /// Sends a request to another node.
    pending_call send(raft::node_id node, group_id group, group_request_kind kind, std::string body);
    /// Returns nothing if the node does not answer, or cannot serve the request.
    std::optional<std::string> await(pending_call& call, mvcc::interrupt const* cancel);
    /// Waits until the root replica has applied the log up to `lsn`. Throws 57P03.
    void await_root(storage::lsn_type lsn) const;
    /// Returns the calls to the leader of a group other than the root. They live as long as this node.
    coordinator& calls_to(group_id group);
    static error no_leader(group_id group);

    // ---- tasks ----

    /// Returns false, and does not run the task, if the node is stopping or has no thread for it.
    bool spawn(std::function<void()> task) noexcept;
    /// Calls `work(i)` for each i below `count`, all at once, and waits for them. `work` must not throw.
    void in_parallel(std::size_t count, std::function<void(std::size_t)> const& work);
    /// Waits for `duration`, or less if a group gets a new leader. Throws `admin_shutdown` after `stop`.
    void pause(milliseconds duration) const;

    // ---- the parts ----

    time_source& times() const { return *times_; }
    two_phase_commits& commits() const { return *commits_; }
    snapshot_reports& reports() const { return *reports_; }
    estimate_cache& estimates() const { return *estimates_; }
    saga_groups& sagas() const { return *sagas_; }
    snapshot_barrier& barrier() const { return *barrier_; }
    /// Returns the LSN of this node's last commit of a key, or of one with the same hash.
    std::atomic<storage::lsn_type>& last_commit_of(group_id group, std::string_view key);
    /// Returns a position that covers this node's commits and prepares in a group other than the root.
    storage::lsn_type own_position_in(group_id group) const;
    void raise_own_position(group_id group, storage::lsn_type position);

private:
    friend class group_replica;
    struct group_route;

    void add_handlers();
    std::optional<std::string> serve_here(group_id group, group_request_kind kind, std::string_view body,
                                          mvcc::interrupt const* cancel);
    group_route& route_to(group_id group);
    void announce(group_id group, raft::term_number term);
    void map_changed();

    call_surroundings& around_;
    raft::node_id const self_;
    std::uint64_t const process_;
    group_limits const limits_;
    std::shared_ptr<node_time> const time_;
    std::shared_ptr<shard_caller> caller_;
    group_counters counters_;
    std::atomic<std::uint64_t> last_number_{0};
    std::vector<std::atomic<storage::lsn_type>> last_commits_;
    milliseconds next_announcement_{};  // Only `tick` uses it.

    mutable std::mutex mutex_;  // It is never held while another part is called, except the surroundings.
    mutable std::condition_variable changed_;
    bool is_stopped_ = false;
    std::uint64_t leader_changes_ = 0;
    std::set<raft::node_id> members_;
    std::map<group_id, std::pair<raft::node_id, raft::term_number>> leaders_;
    std::map<group_id, milliseconds> announced_at_;
    std::map<group_id, storage::lsn_type> own_positions_;
    std::map<group_id, std::unique_ptr<group_route>> routes_;
    std::map<group_id, std::shared_ptr<group_replica>> replicas_;
    std::map<group_request_kind, request_handler> handlers_;
    std::vector<std::function<void()>> map_listeners_;

    std::shared_ptr<group_replica> const root_;
    std::unique_ptr<time_source> const times_;
    std::unique_ptr<two_phase_commits> const commits_;
    std::unique_ptr<snapshot_reports> const reports_;
    std::unique_ptr<deadlock_detector> const deadlocks_;
    std::unique_ptr<estimate_cache> const estimates_;
    std::unique_ptr<saga_groups> const sagas_;
    std::unique_ptr<snapshot_barrier> const barrier_;
};

}  // namespace phantomdb::cluster
