/// @file Defines `group_history`: the recent states of a replica, and the commits in several groups that it has prepared.
///
/// Replicas apply entries in batches of their own, so the store has no snapshot at most positions. The history is a
/// row of *stretches*, each a snapshot and the few commits behind it.
#pragma once

#include <phantomdb/cluster/calls.hpp>
#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/cluster/groups/timed_log.hpp>
#include <phantomdb/mvcc/commit_queue.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/database_store.hpp>

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::cluster {

struct prepared_commit {
    commit_id id;
    std::vector<group_id> participants;
    storage::write_batch writes;
    std::chrono::milliseconds since{};

    // The history's mutex guards the rest.
    commit_state state = commit_state::prepared;  ///< It is `absent` if a Raft snapshot has skipped the outcome.
    group_time commit_time = 0;
    mvcc::queued_commit outcome{};
};

/// The state of a group at one position is `base`, changed by `later`.
struct group_moment {
    storage::database_snapshot base;
    std::vector<mvcc::queued_commit> later;
    std::vector<std::shared_ptr<prepared_commit>> prepared;  ///< These are undecided at the position.
    storage::lsn_type position = 0;
};

/// The root group's history keeps these for the last few commits that changed one of them.
struct cluster_metadata {
    group_time time = 0;  ///< This is the time of the commit.
    std::shared_ptr<group_map const> map;
    std::uint64_t schema_version = 0;
};

enum class table_change : std::uint8_t { none, locked, redefined };

/// A replica owns it. It is thread-safe, and only the members that say so wait.
class group_history {
public:
    using batch_test = std::function<bool(storage::write_batch const&)>;

    /// `around` is not used after `stop`.
    group_history(call_surroundings& around, group_id group, node_time& time, group_limits const& limits)
        : around_(around), group_(group), time_(time), limits_(limits) {}

    // ---- for the thread that applies ----

    /// Begins again from `stored`, at the start and after a Raft snapshot.
    void reset(storage::database_snapshot const& stored);
    /// `stored` is the state after `batches`. Returns them parsed.
    std::vector<mvcc::queued_commit> applied(std::span<storage::logged_batch const> batches,
                                             storage::database_snapshot const& stored);
    /// Makes waiting callers test their conditions again.
    void wake();
    /// Says that the replica has left its group. Readers then ask another one instead of waiting for an outcome.
    void retire();
    bool is_retired() const { return is_retired_; }
    void stop();
    /// Lets go of all snapshots, so that the store can close. The states then throw `admin_shutdown`.
    void close();

    // ---- states ----

    storage::lsn_type position() const;
    /// Returns whether all entries below `time` are known to be applied, because a later one is.
    bool has_passed(group_time time) const;
    /// Returns the position from which on this process has seen every entry.
    storage::lsn_type first_position() const;
    /// Waits up to `limit` for the position, or until `gives_up`. Returns whether it was reached.
    bool await_position(storage::lsn_type position, std::chrono::milliseconds limit,
                        std::function<bool()> const& gives_up) const;
    group_moment newest() const;
    /// These two return nothing if the state is no longer kept. The replica must have applied the barrier.
    std::optional<group_moment> at_time(group_time time) const;
    std::optional<group_moment> at_position(storage::lsn_type position) const;
    /// Waits for those of the moment's prepared commits that `overlaps`, and returns the outcomes of those that commit
    /// below `time`, in log order. Throws 57P03, `not_served_here`, and what `cancel` says.
    std::vector<mvcc::queued_commit> late_commits(group_moment const& moment, group_time time,
                                                  batch_test const& overlaps, mvcc::interrupt const* cancel) const;
    /// Drops the stretches that no reader needs. Without `needs`, it drops only very old ones.
    void forget(snapshot_needs const* needs);
    std::size_t stretches() const;

    // ---- commits ----

    /// Returns null unless the commit is prepared and undecided.
    std::shared_ptr<prepared_commit const> undecided(commit_id id) const;
    std::vector<std::shared_ptr<prepared_commit const>> all_undecided() const;
    /// Follows `row` through `rows`, which is the history of this replica's shard. It waits for the commit that `row`
    /// names.
    followed_row follow(mvcc::row_history& rows, followed_row row) const;
    /// See `coordinator::mark_finder`.
    std::optional<storage::lsn_type> find_mark(std::string const& mark, storage::lsn_type position) const;

    // ---- only in the root group ----

    cluster_metadata metadata() const;
    /// Returns nothing if it is no longer kept. The caller has waited for the prepared commits that change it.
    std::optional<cluster_metadata> metadata_at(group_time time) const;
    /// Returns what has happened to a table or index behind `position`. If that is not known, it says `redefined`.
    table_change change_since(std::uint32_t object, storage::lsn_type position) const;

private:
    using milliseconds = std::chrono::milliseconds;

    struct timed_commit : mvcc::queued_commit {
        group_time time = 0;
        std::shared_ptr<prepared_commit> prepares;
    };
    struct stretch {
        storage::database_snapshot base;
        group_time base_time = 0;
        std::vector<std::shared_ptr<prepared_commit>> prepared;
        std::vector<timed_commit> commits;
        std::size_t bytes = 0;
        milliseconds ended_at{};

        storage::lsn_type last_position() const { return commits.empty() ? base.lsn() : commits.back().lsn; }
        group_time last_time() const { return commits.empty() ? base_time : commits.back().time; }
    };
    struct logged_mark {
        std::array<char, 16> id;
        storage::lsn_type lsn;
    };
    /// This is the outcome of a commit in several groups that has changed the keys of rows.
    struct key_change {
        commit_id id;
        storage::lsn_type lsn = 0;
    };
    struct object_changes {
        storage::lsn_type redefined_at = 0, locked_at = 0;
    };

    // The caller of these holds the mutex.
    void add(mvcc::queued_commit const& commit);
    std::shared_ptr<prepared_commit> note_record(commit_id id, commit_record record, mvcc::queued_commit const& commit);
    void note_notice(std::string_view key, storage::lsn_type lsn);
    void note_metadata(storage::write_batch const& batch, group_time time, std::optional<std::uint64_t> version);
    void begin_stretch();
    group_moment newest_moment() const;
    static group_moment moment_of(stretch const& part, std::size_t commits);
    bool is_needed(stretch const& part, snapshot_needs const* needs, milliseconds now) const;
    void forget_marks(milliseconds now);

    call_surroundings& around_;
    group_id const group_;
    node_time& time_;
    group_limits const limits_;

    mutable std::mutex mutex_;
    mutable std::condition_variable changed_;
    bool is_stopped_ = false;
    std::atomic<bool> is_retired_{false};
    storage::database_snapshot stored_;
    group_time entry_time_ = 0;
    storage::lsn_type position_ = 0, first_position_ = 0;
    std::deque<stretch> stretches_;  // The last one is open.
    std::map<commit_id, std::shared_ptr<prepared_commit>> undecided_;

    std::deque<key_change> key_changes_;
    storage::lsn_type key_changes_from_ = 0;  // All of them behind this position are known.

    std::deque<logged_mark> marks_;
    storage::lsn_type marks_from_ = 0;  // All marks behind this position are known.
    std::deque<std::pair<milliseconds, storage::lsn_type>> past_positions_;

    std::deque<cluster_metadata> metadata_;
    std::map<std::uint32_t, object_changes> changed_objects_;
    storage::lsn_type changes_from_ = 0;
};

}  // namespace phantomdb::cluster
