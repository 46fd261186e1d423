// Implements a group's log as its shard uses it: commits and consistent reads. Part of replica.ipp.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/replica_state.hpp>

#include <algorithm>

namespace phantomdb::cluster {

namespace replica_codes {
inline constexpr sqlstate resolution_unknown{"08007"}, cannot_connect_now{"57P03"};
}

/// A group's log, as a shard asks it.
class replica::state::group_log final : public storage::log_kind {
public:
    explicit group_log(std::shared_ptr<state> group) : group_(std::move(group)) {}

    void await_turn(epoch_type epoch) override { group_->await_turn(epoch); }
    storage::lsn_type append(std::string_view payload, epoch_type epoch) override {
        return group_->append(payload, epoch);
    }
    void wait_durable(storage::lsn_type lsn, epoch_type epoch) override { group_->wait(lsn, epoch); }
    /// The same: what the group has not agreed on must not be seen.
    void wait_written(storage::lsn_type lsn, epoch_type epoch) override { group_->wait(lsn, epoch); }
    bool is_refused(storage::lsn_type) const override { return false; }
    storage::lsn_type durable() const override { return group_->applied(); }
    storage::lsn_type last() const override { return group_->applied(); }
    /// Gives the applied entries from `from` on, or from the oldest one that is kept. Those that are no commits are empty.
    void read(storage::lsn_type from, storage::log_reader const& reader) override {
        group_->read_log(from, group_->applied(), reader);
    }
    void truncate(storage::lsn_type below) override { group_->truncate(below); }
    storage::log_statistics statistics() const override { return group_->statistics(); }
    epoch_type epoch() const override { return group_->epoch(); }
    bool applies() const override { return true; }
    void repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) override {
        group_->repeat(from, to, reader);
    }
    void keep_spares(std::size_t most) override { group_->log_->keep_spares(most); }
    void verify(storage::verification const& to) const override { group_->log_->verify(to); }

private:
    std::shared_ptr<state> group_;
};

std::unique_ptr<storage::log_kind> replica::state::shard_log() {
    return std::make_unique<group_log>(shared_from_this());
}

// ---- commits ----

/// Nothing is taken while leadership is handed over. Where that fails, this node leads on.
void replica::state::await_turn(std::uint64_t epoch) {
    std::unique_lock hold(mutex_);
    while (epoch != 0 && epoch == this->epoch() && member_->core().transferee() != raft::nobody) {
        hold.unlock();
        std::this_thread::sleep_for(options.tick / 5);
        hold.lock();
    }
}

storage::lsn_type replica::state::append(std::string_view payload, std::uint64_t epoch) {
    if (payload.size() > frame_limits{}.message_bytes - (1u << 20)) {
        throw error(errc::program_limit_exceeded, "transaction is too large for a replicated database")
            .with_detail("Its changes have " + std::to_string(payload.size()) + " bytes.")
            .with_hint("Commit in smaller steps.");
    }
    raft::payload command{std::string(payload)};
    std::unique_lock hold(mutex_);
    if (!failed_.empty())
        throw error(errc::io_error, "this node no longer participates in its cluster").with_detail(failed_);
    if (epoch == 0) {
        hold.unlock();
        throw not_the_leader();
    }
    if (auto const place = member_->propose(std::move(command), epoch)) {
        ++records_;
        if (count_lone_commit()) return *place;  // `wait` sends it
        hold.unlock();                           // first, or the loop wakes up only to wait for it
        wake_.notify_all();
        return *place;
    }
    throw error(errc::serialization_failure,
                "the transaction was not committed, because this node is no longer the leader")
        .with_hint("Run the transaction again on the new leader.");
}

void replica::state::wait(storage::lsn_type lsn, std::uint64_t epoch) {
    std::unique_lock hold(mutex_);
    auto* const commit = member_ ? member_->find(lsn, epoch) : nullptr;
    if (commit == nullptr) return;  // the store asks about what it was given to apply
    await_fate(hold, *commit, epoch);
    commit_fate const fate = commit->fate;
    member_->forget(lsn, epoch);
    switch (fate) {
        case commit_fate::open:
        case commit_fate::applied: return;
        case commit_fate::refused:
            throw error(errc::serialization_failure,
                        "the transaction was not committed, as another node has become the leader")
                .with_hint("Run the transaction again.");
        case commit_fate::stopped:
        case commit_fate::unknown: break;
    }
    throw error(replica_codes::resolution_unknown,
                "it is not known whether the transaction was committed, as this node lost touch with its cluster")
        .with_hint("Check phantom.transaction_status before you run it again.");
}

/// While the store is opened, before anything is applied.
void replica::state::repeat(storage::lsn_type from, storage::lsn_type to, storage::log_reader const& reader) {
    log_->repeat(from, to, reader);
    applied_ = std::max<raft::log_index>(applied_, to);
}

void replica::state::read_log(storage::lsn_type from, storage::lsn_type last, storage::log_reader const& reader) const {
    constexpr std::uint64_t bytes_at_once = std::uint64_t{1} << 20;
    while (from <= last) {
        std::unique_lock hold(mutex_);
        raft::log_index const end = std::min(last, log_->last_index()) + 1;
        from = std::max(from, log_->first_index());
        if (from >= end) return;
        std::vector<raft::entry> const entries = log_->entries(from, end, bytes_at_once);
        hold.unlock();
        for (raft::entry const& entry : entries)
            reader(from++, entry.kind == raft::entry_kind::command ? entry.data.view() : std::string_view());
    }
}

void replica::state::truncate(storage::lsn_type below) {
    std::lock_guard const hold(mutex_);
    stored_ = std::max<raft::log_index>(stored_, below > 0 ? below - 1 : 0);
    wake_.notify_all();
}

storage::log_statistics replica::state::statistics() const {
    std::lock_guard const hold(mutex_);
    storage::log_statistics made = log_->statistics();
    made.records = records_;
    return made;
}

storage::lsn_type replica::state::applied() const {
    std::lock_guard const hold(mutex_);
    return member_ ? member_->applied() : applied_;
}

// ---- reads ----

std::chrono::microseconds replica::state::wait_for_reads(std::chrono::milliseconds limit,
                                                         std::chrono::milliseconds max_staleness, bool is_cancellable) {
    member_type::read mine;
    std::unique_lock hold(mutex_);
    auto const asked_at = clock::now();
    if (member_ && !stopping_ && failed_.empty()) {
        if (fresh_at_ && asked_at - *fresh_at_ < max_staleness)
            return std::chrono::ceil<std::chrono::microseconds>(asked_at - *fresh_at_);
        // The clock comes last: had the process been stopped meanwhile, ticks would be due.
        if (options.reads_by_lease && member_->is_fresh() && clock::now() < next_tick_) return {};
        member_->ask(mine);
        wake_.notify_all();
        auto const is_settled = [&] { return mine.done || stopping_ || !failed_.empty(); };
        auto const step = is_cancellable && cancellable::is_possible() ? std::chrono::milliseconds(10) : limit;
        while (!mine.settled.wait_for(hold, step, is_settled) && clock::now() < asked_at + limit &&
               !cancellable::is_requested()) {
        }
    }
    if (mine.done) {
        fresh_at_ = std::max(fresh_at_.value_or(asked_at), asked_at);
        return {};
    }
    if (member_) member_->forget(mine);
    if (is_cancellable) check_cancelled();
    throw error(replica_codes::cannot_connect_now, failed_.empty() ? "this node cannot reach a leader of its cluster"
                                                                   : "this node no longer participates in its cluster")
        .with_detail(failed_)
        .with_hint("Try again, or read what this node has: set phantomdb.read_consistency = 'local'.");
}

}  // namespace phantomdb::cluster
