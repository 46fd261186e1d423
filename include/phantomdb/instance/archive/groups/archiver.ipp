/// @file Implements the thread of `group_archiver`.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/single_store.hpp>
#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/instance/archive/groups/archiver.hpp>
#include <phantomdb/instance/archive/groups/group_archive.hpp>
#include <phantomdb/instance/archive/groups/marking_log.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb::log_archive {

class group_archiver::state {
public:
    state(std::unique_ptr<group_archive> archive, cluster::replica& root, mvcc::background_listener listener)
        : archive_(std::move(archive)),
          root_(root),
          listener_(std::move(listener)),
          status_{archive_->location(), {}, {}} {}

    std::shared_ptr<std::atomic<storage::lsn_type>> floor_of(group_id group) {
        std::lock_guard const hold(mutex_);
        auto& floor = floors_[group];
        if (floor == nullptr) floor = std::make_shared<std::atomic<storage::lsn_type>>(0);
        return floor;
    }

    void start(cluster::group_node& node) {
        node_ = &node;
        node.serve(cluster::group_request_kind::archive,
                   [](cluster::group_replica& replica, std::string_view body, mvcc::interrupt const*) {
                       log_time(replica, codec::unpack<group_time>(body));
                       return std::string();
                   });
        // A backup without the identity could not be restored with the archive.
        for (auto const until = std::chrono::steady_clock::now() + 2 * interval;
             identity().empty() && std::chrono::steady_clock::now() < until;)
            std::this_thread::sleep_for(interval / 100);
        task_.start_with_last_round({}, [this](bool is_last) { return round(is_last); });
    }

    void stop() { task_.stop(); }

    std::shared_ptr<cluster::cluster_clock const> clock() const { return root_.options().clock; }

    archiver_status status() const {
        std::lock_guard const hold(mutex_);
        return status_;
    }

private:
    static constexpr std::chrono::milliseconds interval{1000};
    /// A follower archives once the archive has stood still for so many rounds although the follower had more.
    static constexpr unsigned follower_rounds = 3;
    static constexpr storage::lsn_type first_commit = 2;  // LSN 1 stands for an empty group.

    struct group_progress {
        std::unique_ptr<entry_writer> writer;
        storage::lsn_type archived = 0, applied = 0;  // These are of the last round.
        unsigned stalled_rounds = 0;
    };

    std::chrono::milliseconds round(bool is_last) {
        try {
            if (node_->is_active()) advance_time(is_last);
            report(archive_groups(is_last));
        } catch (std::exception const&) {  // There is no memory even to report. The next round tries again.
            groups_.clear();
        }
        if (is_last) groups_.clear();
        return interval;
    }

    /// Returns an empty string until the root group's leader has chosen one.
    std::string identity() {
        cluster::group_replica& root = node_->root();
        std::uint64_t const epoch = root.shard().epoch();
        storage::database_snapshot const stored = root.shard().stored();
        if (auto const record = stored.get(cluster::archive_identity_key())) return std::string(record->value);
        if (epoch == 0) return {};
        std::string chosen = std::to_string(node_->unique_number());
        storage::write_batch batch;
        batch.put(cluster::archive_identity_key(), chosen);
        try {
            root.commit_records(std::move(batch), epoch);
        } catch (error const&) {
            return {};  // This node is no longer the leader, or its disk is full.
        }
        return chosen;
    }

    // ---- times ----

    /// An entry with this time proves that the group's log has no more commits below it.
    static void log_time(cluster::group_replica& replica, group_time time) {
        std::uint64_t const epoch = replica.require_leader();
        if (cluster::stored_number(replica.shard().stored(), group_key(cluster::group_key_kind::time)) < time)
            replica.commit_records(time_mark(instant(std::chrono::microseconds(replica.shard().wall_time()))), epoch);
    }

    static void log_new_time(cluster::group_node& node, std::vector<group_id> const& groups) {
        using cluster::group_request_kind;
        auto const ask = [&](group_id group, group_request_kind kind,
                             std::uint64_t number) -> std::optional<std::string> {
            try {
                return node.ask(group, kind, codec::pack(number), nullptr, interval);
            } catch (std::exception const&) {
                return std::nullopt;  // The group has no leader. A later round makes up for it.
            }
        };
        if (!ask(cluster::root_group, group_request_kind::time, 1)) return;
        group_time const time = node.time().now();
        node.in_parallel(groups.size(), [&](std::size_t i) { ask(groups[i], group_request_kind::archive, time); });
    }

    /// It uses a task, because a leader without a majority can wait for long. A stopping node also asks the groups that
    /// it does not lead, because the whole cluster may be stopping.
    void advance_time(bool is_last) {
        std::vector<group_id> groups = node_->map()->ready_groups();
        if (!is_last) std::erase_if(groups, [&](group_id group) { return node_->leader_of(group) != node_->self(); });
        bool const is_busy = time_logged_.valid() && time_logged_.wait_for(interval * 0) != std::future_status::ready;
        if (groups.empty() || (is_last ? !reaches_majority() : is_busy)) return;
        auto const task = std::make_shared<std::packaged_task<void()>>(
            [node = node_, groups = std::move(groups)] { log_new_time(*node, groups); });
        std::future<void> ended = task->get_future();
        if (!node_->spawn([task] { (*task)(); })) return;
        time_logged_ = std::move(ended);
        time_logged_.wait_for(is_last ? 2 * interval : interval / 2);
    }

    bool reaches_majority() const {
        std::vector<cluster::member_status> const members = root_.status().members;
        auto const is_reached = [](auto const& member) {
            return member.is_voter && (member.is_self || member.is_reachable);
        };
        return 2 * std::ranges::count_if(members, is_reached) >
               std::ranges::count_if(members, &cluster::member_status::is_voter);
    }

    // ---- copying ----

    /// Returns the first failure. The other groups are archived all the same.
    std::optional<error> archive_groups(bool is_last) {
        try {
            std::string const cluster_identity = identity();
            if (cluster_identity.empty()) {
                throw error(errc::object_not_in_prerequisite_state, "the cluster's leader does not archive")
                    .with_hint("Start all nodes with --archive.");
            }
            archive_->claim(cluster_identity, cluster::number_of(node_->self()));
        } catch (error const& failure) {
            groups_.clear();
            return failure;
        }
        std::erase_if(groups_, [&](auto const& entry) { return node_->replica(entry.first) == nullptr; });
        std::optional<error> first_failure;
        for (auto const& replica : node_->replicas()) {
            group_progress& progress = groups_[replica->group()];
            try {
                archive_group(*replica, progress, is_last);
            } catch (error const& failure) {
                progress.writer.reset();
                if (!first_failure) first_failure = failure;
                if (failure.code == errc::connection_failure)
                    break;  // Each further group would wait for a timeout too.
            }
        }
        return first_failure;
    }

    void archive_group(cluster::group_replica& replica, group_progress& progress, bool is_last) {
        auto const end = archive_->end(replica.group());
        storage::lsn_type const archived = end ? end->position.lsn : 0, applied = replica.shard().log().last();
        note_end(replica.group(), end.value_or(archive_end{}));
        bool const is_stalled = archived == progress.archived && archived < progress.applied;
        progress.stalled_rounds = is_stalled ? progress.stalled_rounds + 1 : 0;
        progress.archived = archived;
        progress.applied = applied;

        bool const leads = replica.shard().epoch() != 0;
        if (leads && archived > applied && !is_last) require_entry(replica, archived);
        if (archived >= applied || (!leads && !is_last && progress.stalled_rounds < follower_rounds)) return;
        if (progress.writer != nullptr && (!end || progress.writer->position().bytes() != end->position.bytes()))
            progress.writer.reset();
        // The root group is older than the archive. Another group's founders get the time to archive its beginning.
        bool const is_overdue = progress.stalled_rounds >= 2 * follower_rounds;
        bool const may_begin_late = replica.group() == cluster::root_group || is_overdue;
        if (copy_entries(replica, end, may_begin_late, progress.writer)) {
            note_end(replica.group(), {progress.writer->position(), cluster::number_of(node_->self())});
            std::lock_guard const hold(mutex_);
            ++status_.statistics.copies;
            status_.statistics.copied_at_us = now().time_since_epoch().count();
        } else if (is_overdue) {
            throw error(errc::object_not_in_prerequisite_state,
                        "the archive of Raft group " + std::to_string(replica.group()) + " ends at LSN " +
                            std::to_string(archived) + ", and this node does not have the entries that follow")
                .with_hint(
                    "Start the group's other replicas. If none has the entries, start all nodes with --archive and an "
                    "empty folder, then take a backup.");
        }
    }

    /// Returns false if the replica began with a Raft snapshot, and so lacks the next entry.
    bool copy_entries(cluster::group_replica& replica, std::optional<archive_end> const& end, bool may_begin_late,
                      std::unique_ptr<entry_writer>& writer) {
        struct entries_missing : std::exception {};
        storage::lsn_type const archived = end ? end->position.lsn : 0;
        bool has_copied = false;
        auto const copy = [&](storage::lsn_type lsn, std::string_view batch) {
            if (lsn == archived) {
                if (entry_checksum(lsn, batch) != end->position.checksum) throw diverged(replica.group());
                return;
            }
            if (writer == nullptr) {
                if (!end && lsn > first_commit && !may_begin_late) throw entries_missing();
                writer = archive_->append(replica.group(), cluster::number_of(node_->self()),
                                          end ? end->position : position_before(replica, lsn));
            }
            if (lsn != writer->position().lsn + 1) throw entries_missing();
            writer->add(batch);
            has_copied = true;
        };
        try {
            replica.shard().log().read(archived, copy);
        } catch (entries_missing const&) {
            has_copied = false;
        }
        if (has_copied) writer->sync();
        else writer.reset();
        return has_copied;
    }

    /// Returns where a new archive begins, if `first` is the oldest entry that the replica has.
    static archive_position position_before(cluster::group_replica& replica, storage::lsn_type first) {
        bool const had_time =
            first > first_commit &&
            cluster::stored_number(replica.shard().stored(), group_key(cluster::group_key_kind::time)) != 0;
        return {first - 1, 0, had_time ? archive_position::unknown_time : 0};
    }

    /// The archive is ahead of a leader only if that was deposed, or if the cluster's files were set back.
    void require_entry(cluster::group_replica& replica, storage::lsn_type lsn) const {
        try {
            replica.catch_up();
        } catch (error const&) {
            return;
        }
        if (replica.shard().log().last() < lsn) throw diverged(replica.group());
    }

    error diverged(group_id group) const {
        return error(errc::object_not_in_prerequisite_state, "the log of Raft group " + std::to_string(group) +
                                                                 " does not continue archive \"" +
                                                                 archive_->location() + "\"")
            .with_hint("Start all nodes with --archive and an empty folder, then take a backup.");
    }

    /// The last archived entry stays in the log, so that the next writer can compare it with the archive.
    void note_end(group_id group, archive_end const& end) {
        floor_of(group)->store(std::max<storage::lsn_type>(end.position.lsn, 1) - 1);
        if (group != cluster::root_group || end.position.lsn == 0) return;
        std::lock_guard const hold(mutex_);
        status_.statistics.lsn = end.position.lsn;
        status_.file = archive_->file_name(group, end);
    }

    void report(std::optional<error> const& failure) {
        if (failure) {
            std::lock_guard const hold(mutex_);
            ++status_.statistics.failures;
            status_.statistics.failed_at_us = now().time_since_epoch().count();
        }
        std::string const message = failure ? failure->message : std::string();
        std::string const before = std::exchange(last_failure_, message);
        if (listener_ && (failure || !before.empty())) listener_({mvcc::background_task::archive, failure, interval});
        if (message == before) return;
        root_.tell_trouble(failure ? "archive failed: " + message + ". " + failure->hint : "archive works again");
    }

    std::unique_ptr<group_archive> const archive_;
    cluster::replica& root_;
    mvcc::background_listener const listener_;
    cluster::group_node* node_ = nullptr;

    // Only the thread uses these three.
    std::future<void> time_logged_;
    std::map<group_id, group_progress> groups_;
    std::string last_failure_;

    mutable std::mutex mutex_;
    std::map<group_id, std::shared_ptr<std::atomic<storage::lsn_type>>> floors_;
    archiver_status status_;
    env::repeating_task task_;
};

std::unique_ptr<group_archiver> group_archiver::open(std::unique_ptr<group_archive> archive, cluster::replica& root,
                                                     mvcc::background_listener listener) {
    if (!archive) return nullptr;
    return std::make_unique<group_archiver>(std::make_unique<state>(std::move(archive), root, std::move(listener)));
}

group_archiver::group_archiver(std::unique_ptr<state> parts) : state_(std::move(parts)) {}
group_archiver::~group_archiver() { stop(); }

std::shared_ptr<std::atomic<storage::lsn_type> const> group_archiver::attach(group_id group, mvcc::local_shard& store) {
    store.log().wrap<marking_log>(state_->clock());
    return state_->floor_of(group);
}
void group_archiver::start(cluster::group_node& node) { state_->start(node); }
void group_archiver::stop() { state_->stop(); }
archiver_status group_archiver::status() const { return state_->status(); }

}  // namespace phantomdb::log_archive
