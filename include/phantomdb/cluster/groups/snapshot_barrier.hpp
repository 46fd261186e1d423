/// @file Defines `snapshot_barrier`, which gives a SERIALIZABLE snapshot a time that agrees with real time.
///
/// A leader that has not heard of time T gives its commits lower times, even if they begin after T was issued. The
/// snapshot at T could then see such a commit, and miss an earlier one of another leader. The barrier prevents that:
///
/// 1. The snapshot places a *hold* on each node that leads a group. A commit waits for the holds that it meets when it
///    arrives, and not for later ones.
/// 2. The snapshot gets T from the oracle, and releases the holds. That message raises each node's time to T.
/// 3. A commit breaks a hold that has expired, so a failed reader cannot stop the writers.
/// 4. A group is *covered* if all its nodes had intact holds, or if one of them has led it throughout. The snapshot
///    reads only covered groups. The root group needs no hold, because its leader is the oracle.
#pragma once

#include <phantomdb/cluster/groups/messages.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

namespace phantomdb::cluster {

class group_node;

struct barrier_time {
    issued_time issued;
    std::set<group_id> covered{root_group};  ///< In these groups, each commit below the time began before its issue.
};

/// A node owns one barrier, and any thread may use it.
class snapshot_barrier {
public:
    /// Registers the handlers for holds with `node`.
    explicit snapshot_barrier(group_node& node);

    /// Returns a time like `time_source::issue_shared`, and throws like it. Groups without a leader are not covered.
    barrier_time issue();

    /// A leader must call this before it gives a commit or a prepare its time.
    void await_holds();

private:
    using milliseconds = std::chrono::milliseconds;
    using node_messages = std::map<raft::node_id, std::string>;
    using group_epochs = std::map<group_id, std::uint64_t>;

    /// The snapshots that arrive while one round runs share the next one.
    struct round {
        bool is_over = false;
        std::optional<barrier_time> result;
    };

    barrier_time issue_with_retries();
    /// Leaves out the `silent` nodes, and adds those that do not answer.
    barrier_time issue_once(milliseconds hold_for, std::set<raft::node_id>& silent);
    void find_covered_groups(barrier_time& time, std::map<raft::node_id, group_epochs> const& intact);
    /// Sends each node its request, and returns the replies of those that answer.
    node_messages ask_all(group_request_kind kind, node_messages const& requests);
    std::string serve(group_request_kind kind, std::string_view body);

    group_node& node_;
    std::atomic<milliseconds> last_duration_{milliseconds(0)};

    std::mutex rounds_mutex_;
    std::condition_variable rounds_changed_;
    std::shared_ptr<round> next_round_;
    bool has_running_round_ = false;

    std::mutex holds_mutex_;
    std::condition_variable holds_changed_;
    // This node chooses the IDs, so a late copy of a request cannot bring a broken hold back.
    std::map<std::uint64_t, milliseconds> hold_deadlines_;
    std::atomic<bool> has_holds_{false};
};

}  // namespace phantomdb::cluster
