/// @file Defines the members that end a `transaction`: commit, staging and prepare.
#pragma once

#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/mvcc/staging/commit_writer.hpp>
#include <phantomdb/mvcc/staging/records.hpp>
#include <phantomdb/mvcc/transaction.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store>
storage::lsn_type transaction<Store>::commit() {
    PHANTOMDB_ASSERT(is_active());
    if (!has_writes()) {
        if (has_joined()) [[unlikely]]
            return commit_in_groups();
        bool const has_lost_locks = is_admitted_ && locks() > 0 && host_->epoch() != epoch_;
        auto const link = std::move(link_);
        if (link != nullptr) reads_.reset();
        finish();
        if (link != nullptr) link->require_locks();
        if (has_lost_locks) throw lock_table::leadership_lost();
        return 0;
    }
    if (groups() != nullptr) [[unlikely]]
        return commit_in_groups();
    choose_leader();
    commit_request request{{}, snapshot_.lsn(), reads_.get(), options_.synchronous, epoch_};
    storage::lsn_type lsn = 0;
    try {
        if (staging::is_large(writes_->tree)) [[unlikely]] {
            rare().stays_in_root = true;
            stage_writes();
        }
        if (has_late_writes()) request.late = &late_->begin_commit(*this);
        request.batch = rare_ != nullptr && rare_->staged != nullptr
                            ? rare_->staged->final_batch(own_writes(writes_), request.is_stamped)
                            : staging::whole_batch(own_writes(writes_), request.is_stamped);
        lsn = link_ != nullptr ? link_->commit(std::move(request)) : host_->commit(std::move(request));
        if (late_ != nullptr) late_->committed();
    } catch (...) {
        host_->rolled_back();
        finish();
        throw;
    }
    finish();
    return lsn;
}

template <storage::ordered_store Store>
storage::lsn_type transaction<Store>::commit_in_groups() {
    storage::lsn_type lsn = 0;
    try {
        if (has_writes()) {
            settle({});  // They were reserved while there was one group.
            if (staging::is_large(writes_->tree)) stage_writes();
            lsn = rare_->groups->commit(*this, own_writes(writes_), reads_.get());
        } else {
            rare_->groups->require_locks();
            if (link_ != nullptr) link_->require_locks();
            if (root_locks() > 0) require_own_epoch();
        }
    } catch (...) {
        rollback();
        throw;
    }
    finish();
    return lsn;
}

template <storage::ordered_store Store>
void transaction<Store>::hold(held_label const& label, std::size_t most_held) {
    PHANTOMDB_ASSERT(is_active());
    try {
        choose_leader();
        settle({});  // what is only in memory would not outlive a restart
        late_.reset();
        if (group_transaction<Store>* const all = groups()) {
            all->hold(*this, own_writes(writes_), has_writes() ? reads_.get() : nullptr, label, most_held);
            return finish();
        }
        commit_request request{{}, snapshot_.lsn(), nullptr, true, epoch_};
        if (bool has_feed_keys = false; has_writes()) {
            request.batch = staging::whole_batch(own_writes(writes_), has_feed_keys, std::uint64_t{1} << 30);
            request.reads = reads_.get();
        }
        if (link_ != nullptr) link_->hold(std::move(request), label, most_held);
        else host_->hold(std::move(request), {label, owner_, most_held});
    } catch (...) {
        rollback();
        throw;
    }
    finish();
}

template <storage::ordered_store Store>
void transaction<Store>::stage_writes() {
    if (rare().staged != nullptr || !host_->can_stage()) return;
    if (group_transaction<Store>* const all = groups()) {
        settle({});
        return all->stage(*this, own_writes(writes_));
    }
    // Reservations become row locks, which only a transaction that is really large should have to wait for.
    if (has_late_writes() &&
        writes_->tree.spilled_bytes() + writes_->tree.resident_bytes() <= staging::most_unstaged_bytes)
        return;
    settle({});
    rare_->stays_in_root = true;
    std::uint64_t const number = host_->random_number() >> 1;
    lock(staging::key_of(staging::key_kind::owner_lock, number));
    auto writer =
        std::make_shared<staging::commit_writer>(number, [host = host_, number] { host->finish_staged(number); });
    std::uint64_t const part_bytes = std::min(std::uint64_t{1} << 20, spill_account()->most_memory_bytes.load());
    writer->stage(own_writes(writes_), part_bytes, [&](storage::write_batch part) {
        if (options_.cancel != nullptr) options_.cancel->check();
        commit_part({std::move(part), 0, nullptr, options_.synchronous, epoch_});
    });
    rare_->staged = std::move(writer);
}

template <storage::ordered_store Store>
void transaction<Store>::commit_part(commit_request part) {
    try {
        if (link_ == nullptr) return static_cast<void>(host_->commit(std::move(part)));
        link_->require_locks();
        host_->link_to_leader()->commit(std::move(part));
    } catch (error const& failure) {
        // The part may have committed, but the transaction has not.
        if (failure.code == sqlstate{"08007"}) throw lock_table::leadership_lost();
        throw;
    }
}

template <storage::ordered_store Store>
void transaction<Store>::finish() {
    transaction_host<Store>& host = *std::exchange(host_, nullptr);
    late_.reset();  // before the locks
    std::uint64_t memory = writes_ != nullptr ? writes_->tree.memory_bytes() : 0;
    if (owner_ != nullptr) {
        memory += owner_->locks() * lock_table::bytes_of_a_lock;
        host.locks().release_all(*owner_);
    }
    if (is_admitted_) host.writer_ended();
    if (link_ != nullptr) link_.reset();
    else if (reads_ != nullptr) host.end_serializable(id_);
    savepoints_.clear();
    writes_.reset();
    snapshot_ = {};
    if (memory >= large_transaction_bytes) host.freed_much();
    rare_.reset();
}

template <storage::ordered_store Store>
std::shared_ptr<void> transaction<Store>::stage() {
    if (writes_ != nullptr && staging::is_large(writes_->tree)) [[unlikely]]
        stage_writes();
    return rare_ != nullptr ? rare_->staged : nullptr;
}

}  // namespace phantomdb::mvcc
