/// @file Defines `two_phase_commits`: how a transaction commits in several Raft groups, and how any node recovers it.
///
/// 1. The session's node prepares all participants at once. Once all have the record, the transaction is committed, at
///    the greatest of their times.
/// 2. A session that lacks a vote, or a participant that is undecided for a second, asks all participants. One without
///    a record first commits a refusal. A timeout alone never aborts. The session of a large commit defers this
///    while its prepares are under way, but not for good, because a refusal also ends a deadlock between prepares.
/// 3. The outcome goes to the root group first. Whoever sees it in another group therefore finds it in the root too.
/// 4. Records are kept until the session's node reports that all participants have the outcome. Without reports,
///    a record expires, and its group stores that. A refusal of such a commit no longer proves an abort to the client.
/// 5. If a participant is given up, the commit aborts unless another one has applied it. The others then refuse an
///    outcome that was decided earlier and is still in flight, so they all end alike.
#pragma once

#include <phantomdb/cluster/groups/messages.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

namespace phantomdb::cluster {

class group_node;
class group_replica;

/// A node owns one. It is thread-safe.
class two_phase_commits {
public:
    /// Prepares participant `index` and returns its vote. If it throws, the participant may or may not be prepared.
    using prepare_function = std::function<group_time(std::size_t index, commit_id id)>;

    explicit two_phase_commits(group_node& node) : node_(node) {}

    /// `participants` rise. If the transaction aborts, it throws what a prepare threw. It throws 08007 if the outcome
    /// is not known in time. With `awaits_outcomes`, it waits a limited time for the participants to apply the outcome.
    /// `bytes` is the size of the writes, which decides how long the prepares may take.
    void commit(std::vector<group_id> const& participants, prepare_function const& prepare, bool awaits_outcomes,
                std::size_t bytes);
    /// Restarts the time after which this node recovers the commit.
    void defer_recovery(commit_id id);

    /// Starts the recovery of overdue commits in the groups that this node leads.
    void tick();
    /// All commits of this process with lower numbers have reached their participants.
    std::uint64_t finished_below() const;
    /// Deletes the records that nobody will ask for, in the groups that this node leads. One thread calls it at a time.
    void forget_records(std::map<std::uint64_t, std::uint64_t> const& finished_below);
    /// Returns whether this node may have deleted a record of the commit. A late copy of its prepare must then fail.
    /// After a change of leader, the stored expiry of `commit_id::expiry_key` refuses a copy that names no epoch.
    bool is_forgotten(commit_id id) const;

private:
    using milliseconds = std::chrono::milliseconds;
    using outcome = std::optional<group_time>;  // It is absent for an abort.
    struct delivery;
    struct prepare_round;
    struct resolution {
        outcome decided;  // Every participant that is still prepared must apply this.
        // If this is false, the commit may have been made in a group whose record has expired or was lost.
        bool is_certain = true;
        std::uint64_t losses = 0;  // So many participants were known to be given up.
    };

    /// Keeps a prepared participant from starting the recovery, until the round is over or out of time.
    void await_other_prepares(commit_id id, group_id participant, prepare_round& round);
    /// Throws 57P03 if the participants that answer cannot tell. No prepare was sent before the time `earliest`.
    resolution find_outcome(commit_id id, std::vector<group_id> const& participants, group_time earliest = 0);
    /// Throws 57P03 unless all participants have applied the outcome.
    void announce(commit_id id, std::vector<group_id> const& participants, resolution const& result,
                  std::optional<milliseconds> patience = {});
    std::shared_ptr<delivery> deliver(commit_id id, std::vector<group_id> const& participants,
                                      std::optional<resolution> known);
    bool is_abandoned(commit_id id, commit_record const& record);

    group_node& node_;
    // When each record of a process that does not report was first seen. Only `forget_records` uses this map.
    std::map<commit_id, milliseconds> unreported_since_;

    mutable std::mutex mutex_;
    std::uint64_t last_number_ = 0;
    std::set<std::uint64_t> unfinished_;
    std::set<commit_id> recovering_;
    std::map<commit_id, milliseconds> deferred_until_;
    std::map<std::uint64_t, std::uint64_t> last_forgotten_;  // It has the greatest number of each process.
};

}  // namespace phantomdb::cluster
