/// @file Defines `node_time`, and `timed_log`, which writes that time into the entries of a group's log.
#pragma once

#include <phantomdb/cluster/groups/commit_record.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/cluster/groups/stamp_rounds.hpp>
#include <phantomdb/cluster/groups/stamped_entry.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// The greatest time that a node has heard of. It is the time of all groups that the node leads, and covers all that
/// its sessions have seen. It stays 0 while the cluster has one group. Any thread may use it.
class node_time {
public:
    group_time now() const { return time_.load(); }
    void raise(group_time time) {
        for (group_time known = time_.load(); known < time && !time_.compare_exchange_weak(known, time);) {
        }
    }
    /// Lets the oracle move the time on. Returns false if it is no longer `known`.
    bool advance(group_time known, group_time time) { return time_.compare_exchange_strong(known, time); }

private:
    std::atomic<group_time> time_{0};
};

/// One group's log shares this with its readers. Any thread may use it.
class log_times {
public:
    explicit log_times(std::shared_ptr<node_time> time) : time_(std::move(time)) {}

    std::shared_ptr<node_time> const& time() const { return time_; }

    /// From now on, the oracle gives the commits that write change feeds their times. Only the first call counts.
    void stamp_by(group_id group, call_surroundings& around, stamp_rounds::time_request issue) {
        std::lock_guard const hold(mutex_);
        is_root_ = group == root_group;
        if (!rounds_.is_started()) rounds_.start(around, std::move(issue));
    }
    void await_turn() { rounds_.await_turn(mutex_); }

    /// Raises the time. Returns the last entry of `epoch` that may have a lower one, or 0 if there is none.
    storage::lsn_type close_below(group_time time, std::uint64_t epoch) {
        time_->raise(time);
        std::unique_lock hold(mutex_);
        rounds_.await_release(hold);
        closed_ = std::max(closed_, time);
        return epoch == epoch_ ? last_ : 0;
    }

    /// An entry gets the time only if that differs from the time of the entry before it. Returns 0 if the caller must
    /// call `await_turn` and try again.
    storage::lsn_type append(storage::log_kind& log, std::string_view payload, std::uint64_t epoch) {
        std::lock_guard const hold(mutex_);
        group_time now = time_->now();
        auto entry = rounds_.is_started() ? stamped_entry::of(payload) : std::nullopt;
        std::optional<group_time> commit_time = entry ? entry->decided_time() : std::nullopt;
        if (entry ? !commit_time : wants_own_vote(payload)) {
            if (entry && is_root_ && entry->is_staged()) throw staged_before_groups();
            commit_time = rounds_.take(std::max(logged_, closed_), !entry);
            if (!commit_time) return 0;
            now = std::max(*commit_time, logged_);
        } else if (rounds_.holds_others()) {
            return 0;
        }
        PHANTOMDB_ASSERT(now >= logged_);                 // The times of a log never fall.
        PHANTOMDB_ASSERT(commit_time || now >= closed_);  // A snapshot that was served gets no further commit.
        if (entry) payload = entry->stamp(commit_time.value_or(now), now);
        bool const is_logged = now == (epoch == epoch_ ? logged_ : 0);
        storage::lsn_type const lsn =
            is_logged && !prepares(payload) ? log.append(payload, epoch) : log.append(stamped(payload, now), epoch);
        epoch_ = epoch;
        logged_ = now;
        return last_ = lsn;
    }

private:
    static bool prepares(std::string_view payload) {
        std::string_view key, value;
        return take_first_put(payload, key, value) && has_kind(key, group_key_kind::commit_record) &&
               value.starts_with(static_cast<char>(commit_state::prepared));
    }
    /// The greatest vote becomes the commit time, so the votes of a commit that writes change feeds must be unique.
    static bool wants_own_vote(std::string_view payload) {
        std::string_view key, value;
        return prepares(payload) && take_first_put(payload, key, value) &&
               mvcc::load_big_endian<group_time>(value, commit_record::time_offset) == mvcc::unstamped;
    }
    /// The oracle could not commit its bound while a staged commit of its own group waits for a time.
    static error staged_before_groups() {
        return error(errc::serialization_failure,
                     "could not serialize access, because the cluster got Raft groups during the commit")
            .with_hint("Run the transaction again.");
    }
    /// Removes the first change from `rest`, and returns whether it is a put.
    static bool take_first_put(std::string_view& rest, std::string_view& key, std::string_view& value) {
        constexpr char put = 1, erase = 2;
        if (rest.empty()) return false;
        char const kind = rest.front();
        rest.remove_prefix(1);
        codec::take_bytes(rest, key);
        if (kind != erase) codec::take_bytes(rest, value);
        return kind == put;
    }
    /// The time becomes the second change, because the first and the last one tell what kind of batch it is.
    static std::string stamped(std::string_view payload, group_time time) {
        std::string_view rest = payload, key, value;
        take_first_put(rest, key, value);
        std::string const bytes = big_endian(time);
        storage::write_batch notice;
        notice.put(group_key(group_key_kind::time), bytes);
        std::string result(payload.substr(0, payload.size() - rest.size()));
        if (prepares(payload))
            result.replace(result.size() - value.size() + commit_record::time_offset, bytes.size(), bytes);
        return result.append(notice.bytes()).append(rest);
    }

    std::shared_ptr<node_time> const time_;
    std::mutex mutex_;
    stamp_rounds rounds_;
    bool is_root_ = false;
    group_time closed_ = 0;    // This is the latest snapshot that the group has served.
    std::uint64_t epoch_ = 0;  // The next two are of the last entry that this node has proposed.
    group_time logged_ = 0;
    storage::lsn_type last_ = 0;
};

/// Wraps the log of a Raft group.
class timed_log final : public storage::log_kind {
public:
    timed_log(std::unique_ptr<storage::log_kind> log, std::shared_ptr<log_times> times)
        : log_(std::move(log)), times_(std::move(times)) {}

    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        return times_->append(*log_, payload, epoch);
    }

    void await_turn(epoch_type epoch) override {
        log_->await_turn(epoch);
        times_->await_turn();
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override { log_->wait_durable(lsn, epoch); }
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { log_->wait_written(lsn, epoch); }
    bool is_refused(storage::lsn_type lsn) const override { return log_->is_refused(lsn); }
    storage::lsn_type durable() const override { return log_->durable(); }
    storage::lsn_type last() const override { return log_->last(); }
    void read(storage::lsn_type from, storage::log_reader const& reader) override { log_->read(from, reader); }
    void truncate(storage::lsn_type below) override { log_->truncate(below); }
    storage::log_statistics statistics() const override { return log_->statistics(); }
    epoch_type epoch() const override { return log_->epoch(); }
    bool applies() const override { return log_->applies(); }
    void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) override {
        log_->repeat(from, to, reader);
    }
    bool give_up_spares() override { return log_->give_up_spares(); }
    void keep_spares(std::size_t most) override { log_->keep_spares(most); }
    void verify(storage::verification const& to) const override { log_->verify(to); }

private:
    std::unique_ptr<storage::log_kind> const log_;
    std::shared_ptr<log_times> const times_;
};

}  // namespace phantomdb::cluster
