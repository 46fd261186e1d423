/// @file Defines the members by which a `transaction` chooses its leader, takes locks and reports conflicts.
#pragma once

#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/mvcc/transaction.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store>
void transaction<Store>::require_own_epoch() const {
    if (is_admitted_ && host_->epoch() != epoch_) throw lock_table::leadership_lost();
}

template <storage::ordered_store Store>
void transaction<Store>::release_root_locks_since(std::size_t mark) {
    if (owner_ != nullptr) host_->locks().release_since(*owner_, mark);
    if (link_ != nullptr) link_->release_since(mark);
}

template <storage::ordered_store Store>
bool transaction<Store>::holds_in_root(std::string_view key, lock_mode mode) const {
    if (link_ != nullptr) return link_->holds(key, mode);
    return owner_ != nullptr && host_->locks().holds(*owner_, key, mode);
}

template <storage::ordered_store Store>
bool transaction<Store>::lock(std::string_view key, lock_mode mode, lock_wait wait) {
    if (collector_ != nullptr && collector_->collect(key, mode, wait)) [[unlikely]]
        return true;
    if (group_transaction<Store>* const all = groups()) [[unlikely]]
        return all->lock(*this, key, mode, wait);
    if (choose_leader() != nullptr) [[unlikely]] {
        if (!link_->lock(key, mode, wait, options_.lock_timeout, options_.cancel)) return false;
    } else if (!host_->locks().acquire(*root_owner(), key, mode, wait,
                                       std::chrono::milliseconds(options_.lock_timeout.count), options_.cancel)) {
        return false;
    }
    // The key may have moved to another Raft group during the wait.
    return host_->router() == nullptr || groups() == nullptr || groups()->lock(*this, key, mode, wait);
}

template <storage::ordered_store Store>
void transaction<Store>::lock_free_ones(std::span<lock_request const> wanted) {
    if (groups() == nullptr) link_->lock_free_ones(wanted);
    if (group_transaction<Store>* const all = groups()) all->lock_free_ones(*this, wanted);
}

template <storage::ordered_store Store>
void transaction<Store>::share_lock(std::string_view key, lock_mode mode) {
    lock_owner& owner = *root_owner();
    if (!holds_in_root(key, mode)) host_->locks().impose(owner, key, mode);
}

template <storage::ordered_store Store>
void transaction<Store>::refuse_changed_row(bool is_there) const {
    if (options_.level == isolation::read_committed) throw statement_restart();
    throw changed_since_snapshot(is_there);
}

template <storage::ordered_store Store>
void transaction<Store>::require_visible(std::string_view key) const {
    if (options_.level != isolation::read_committed && is_newer_than_snapshot(key)) throw changed_since_snapshot(true);
}

template <storage::ordered_store Store>
void transaction<Store>::refuse_taken_since_read(std::string_view key) const {
    if (reads_ != nullptr && reads_->contains(key) && is_newer_than_snapshot(key)) throw changed_since_snapshot(true);
}

template <storage::ordered_store Store>
group_transaction<Store>* transaction<Store>::find_groups() const {
    rare_parts& parts = rare();
    if (parts.groups == nullptr && !parts.stays_in_root && host_->router() != nullptr)
        parts.groups = host_->router()->join();
    return parts.groups.get();
}

template <storage::ordered_store Store>
void transaction<Store>::choose_leader_now() {
    auto const here = host_->admit_writer();
    if (!here) {
        link_ = host_->link_to_leader();
        link_->spill = spill_account();
    }
    if (!here && options_.leader_timeout_ms != 0)
        link_->patience = std::chrono::milliseconds(options_.leader_timeout_ms);
    epoch_ = here.value_or(0);
    is_admitted_ = here.has_value();
    options_.may_be_remote = false;
}

template <storage::ordered_store Store>
error transaction<Store>::changed_since_snapshot(bool is_there) {
    return error(errc::serialization_failure, is_there ? "could not serialize access due to concurrent update"
                                                       : "could not serialize access due to concurrent delete")
        .with_detail("The row was changed by a transaction that committed after this one took its snapshot.")
        .with_hint("Run the transaction again.");
}

}  // namespace phantomdb::mvcc
