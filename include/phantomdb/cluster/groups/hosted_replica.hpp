/// @file Defines `hosted_replica`: one open replica of a Raft group other than the root. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/group_role.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <atomic>
#include <chrono>
#include <memory>
#include <span>
#include <string>
#include <utility>

namespace phantomdb::cluster {

/// Joins a store, a Raft replica and a `group_replica`. Only the thread of `replica_host` opens, starts and stops it.
class hosted_replica final : private state_machine {
public:
    using shared_timeout = std::shared_ptr<std::atomic<std::chrono::milliseconds>>;

    /// Opens the files in `options.directory`, or creates them. Throws `data_corrupted` if they are damaged or lost.
    hosted_replica(group_node& node, replica_options const& options, std::unique_ptr<group_role> role,
                   mvcc::shard_options how)
        : node_(node), role_(*role), raft_(std::make_shared<replica>(options, std::move(role))) {
        how.before_opening = [raft = raft_] { raft->before_opening(); };
        how.open_log = [raft = raft_](storage::lsn_type applied) { return raft->open_log(applied); };
        shard_ = mvcc::local_shard::open(options.directory, std::move(how));
    }
    hosted_replica(hosted_replica const&) = delete;
    hosted_replica& operator=(hosted_replica const&) = delete;
    /// Snapshots may keep the shard open afterwards.
    ~hosted_replica() override {
        shard_->leave_key_rotations();
        if (served_ != nullptr) node_.detach(role_.group());
        raft_->stop();
    }

    /// Takes part in the group from now on. A consistent read waits for `read_timeout` at most.
    void start(shared_timeout const& read_timeout, bool has_rebuild) {
        auto barrier = [raft = raft_, read_timeout] { raft->wait_for_reads(read_timeout->load(), {}, true); };
        // The Raft replica owns the role, so capturing it keeps the role alive.
        auto read_log = [raft = raft_, &role = role_](storage::lsn_type from, storage::log_reader const& reader) {
            role.read_whole_log(from, reader);
        };
        served_ = node_.attach(role_.group(), {shard_, raft_->times(), std::move(barrier), std::move(read_log)});
        if (has_rebuild) served_->note_rebuild();
        raft_->start(*this);
    }

    /// See `group_role::follow_rebuild`. Any thread may call this after `start`.
    void follow_rebuild(std::optional<rebuild_record> const& rebuild, group_role::clock::time_point current_at) {
        if (rebuild) served_->note_rebuild();
        role_.follow_rebuild(rebuild, current_at);
    }

    /// Keeps the entries behind `floor`. It must be called before `start`.
    void keep_for_archive(std::shared_ptr<std::atomic<storage::lsn_type> const> floor) { floor_ = std::move(floor); }
    /// The floor lies one entry below the end of the archive.
    bool has_unarchived_entries() const { return floor_ != nullptr && *floor_ + 1 < shard_->log().last(); }

    node_id id() const { return raft_->id(); }
    group_role& role() const { return role_; }
    std::shared_ptr<mvcc::local_shard> const& shard() const { return shard_; }

private:
    void apply(std::span<storage::logged_batch const> batches) override {
        shard_->apply_log(batches);
        served_->applied(batches);
    }
    void begin_epoch() override {
        shard_->begin_epoch();
        served_->begin_epoch();
    }
    void install(std::string const& file, storage::lsn_type lsn) override {
        shard_->install_image(file, lsn);
        served_->installed();
        shard_->checkpoint();
    }
    raft::log_index write_image(std::string const& file, raft::log_index applied) override {
        auto const content = shard_->stored();
        storage::write_image(shard_->environment(), file, content);
        return std::max<raft::log_index>(applied, content.lsn());
    }
    placement_goals goals() override { return {}; }
    void follow(node_id leader, raft::term_number term) override {
        served_->follow(leader == id(), term);
        node_id const node = leader != id() ? role_.node_of(leader) : raft::nobody;
        if (node != raft::nobody) node_.follow(role_.group(), node, term);
    }
    bool hold_writers(bool holds) override { return served_->hold_writers(holds); }
    raft::log_index log_floor() const override { return floor_ != nullptr ? floor_->load() : raft::no_limit; }

    group_node& node_;
    group_role& role_;  // `raft_` owns it.
    std::shared_ptr<replica> const raft_;
    std::shared_ptr<mvcc::local_shard> shard_;
    std::shared_ptr<group_replica> served_;
    std::shared_ptr<std::atomic<storage::lsn_type> const> floor_;
};

}  // namespace phantomdb::cluster
