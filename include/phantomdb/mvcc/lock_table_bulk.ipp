/// @file Defines how the lock table uses the `bulk_locks` of large transactions.
#pragma once

#include <phantomdb/mvcc/lock_table.hpp>

namespace phantomdb::mvcc {

void lock_table::make_room(lock_owner& owner) {
    if (owner.bulk_ != nullptr) {
        if (owner.bulk_->has_grown()) owner.bulk_->keep_within_budget(mutex_);
        return;
    }
    if (owner.account_ == nullptr) return;
    if (owner.steps_ < most_entries_of_owner && owner.steps_ * bytes_of_a_lock < owner.account_->most_memory_bytes)
        return;
    auto bulk = std::make_unique<bulk_locks>(*owner.account_);
    std::lock_guard const hold(mutex_);
    bulk_owners_.push_back(&owner);
    owner.bulk_ = std::move(bulk);
}

std::unique_ptr<bulk_locks> lock_table::end_bulk(lock_owner& owner) noexcept {
    std::erase(bulk_owners_, &owner);
    return std::move(owner.bulk_);
}

std::optional<bool> lock_table::acquire_in_bulk(lock_owner& owner, std::string_view key, lock_mode mode,
                                                lock_wait wait) {
    if (!bulk_locks::accepts(key)) return std::nullopt;
    entry* shared = find_entry(key);
    bulk_locks::step_list const own =
        owner.bulk_ != nullptr && !is_holder(shared, owner) ? owner.bulk_->find(key) : bulk_locks::step_list();
    if (!own.empty() && own.mode() >= mode) return true;
    for (lock_owner* const other : bulk_owners_) {
        if (other == &owner || is_holder(shared, *other)) continue;
        bulk_locks::step_list const steps = other->bulk_->find(key);
        if (steps.empty() || !conflicts(steps.mode(), mode)) continue;
        if (wait == lock_wait::skip) return false;
        shared = &materialize(*other, key, steps);
    }
    if (shared != nullptr || owner.bulk_ == nullptr) {
        if (!own.empty()) materialize(owner, key, own);
        return std::nullopt;
    }
    owner.bulk_->add(key, own, mode, owner.steps_);
    ++owner.steps_;
    owner.thread_ = thread_number();
    return true;
}

lock_table::entry& lock_table::materialize(lock_owner& holder, std::string_view key,
                                           bulk_locks::step_list const& steps) {
    // The holder may be waiting, and its grant must still need no memory.
    auto& held = holder.held_;
    if (held.capacity() <= held.size() + steps.count) held.reserve(2 * (held.size() + steps.count));
    entry& shared = entry_of(key);
    reserve_for_one_more(shared, holder, false);
    shared.holders.push_back({&holder, steps.mode()});
    for (std::size_t i = 0; i < steps.count; ++i) {
        std::size_t const number = steps.items[i].number;
        held.insert(std::ranges::upper_bound(held, number, {}, &lock_owner::step::number),
                    {&shared, number, i > 0, i > 0 ? steps.items[i - 1].mode : lock_mode{}});
    }
    return shared;
}

}  // namespace phantomdb::mvcc
