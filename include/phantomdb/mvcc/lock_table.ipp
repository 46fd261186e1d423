/// @file Defines the waits, deadlock detection, interval locks and reports of `lock_table`.
#pragma once

#include <phantomdb/mvcc/lock_table.hpp>

namespace phantomdb::mvcc {

void lock_table::break_waits() {
    std::lock_guard const hold(mutex_);
    ++breaks_;
    for (lock_owner* const waiter : waiters_) waiter->granted_.notify_one();
}

error lock_table::leadership_lost() {
    return error(errc::serialization_failure,
                 "the transaction has lost its locks, because this node is no longer the leader")
        .with_hint("Run the transaction again.");
}

void lock_table::identify(lock_owner& owner, lock_owner::cluster_identity identity) {
    std::lock_guard const hold(mutex_);
    owner.identity_ = identity;
}

void lock_table::break_deadlock(std::uint64_t transaction, std::chrono::system_clock::time_point since) {
    std::lock_guard const hold(mutex_);
    for (lock_owner* const waiter : waiters_) {
        if (waiter->id_ != transaction || waiter->waits_since_ != since) continue;
        waiter->is_victim_ = true;
        waiter->granted_.notify_one();
    }
}

void lock_table::impose(lock_owner& owner, std::string_view key, lock_mode mode) {
    std::lock_guard const hold(mutex_);
    entry& e = entry_of(key);
    if (is_interval_key(key)) return grant_interval(owner, e);
    reserve_for_one_more(e, owner, false);
    grant(e, owner, mode);
}

void lock_table::leave_thread(lock_owner& owner) {
    std::lock_guard const hold(mutex_);
    owner.thread_ = 0;
}

std::vector<std::pair<std::string, lock_mode>> lock_table::held_by(lock_owner const& owner) const {
    std::lock_guard const hold(mutex_);
    std::vector<std::pair<std::string, lock_mode>> locks;
    for (auto const& step : owner.held_) {
        if (!step.was_held) locks.emplace_back(step.lock->key, holder_of(*step.lock, owner)->mode);
    }
    if (owner.bulk_ != nullptr) {
        owner.bulk_->for_each([&](std::string_view key, lock_mode mode) {
            if (!is_holder(find_entry(key), owner)) locks.emplace_back(key, mode);
        });
    }
    return locks;
}

bool lock_table::holds(lock_owner const& owner, std::string_view key, lock_mode mode) const {
    std::lock_guard const hold(mutex_);
    if (entry* const e = find_entry(key); is_holder(e, owner)) return holder_of(*e, owner)->mode >= mode;
    if (owner.bulk_ == nullptr) return false;
    bulk_locks::step_list const steps = owner.bulk_->find(key);
    return !steps.empty() && steps.mode() >= mode;
}

void lock_table::release_since(lock_owner& owner, std::size_t mark) {
    if (owner.steps_ <= mark) return;
    std::unique_ptr<bulk_locks> discarded;
    std::lock_guard const hold(mutex_);
    if (owner.bulk_ != nullptr) {
        owner.bulk_->release_since(mark, owner.steps_);
        if (owner.bulk_->empty()) discarded = end_bulk(owner);
    }
    owner.steps_ = mark;
    while (!owner.held_.empty() && owner.held_.back().number >= mark) {
        auto const step = owner.held_.back();
        owner.held_.pop_back();
        if (!step.was_held) {
            if (is_interval_key(step.lock->key)) forget_last_interval(owner);
            give_up(owner, *step.lock);
            continue;
        }
        holder_of(*step.lock, owner)->mode = step.before;
        grant_queued(*step.lock);
    }
}

std::size_t lock_table::locked_keys() const {
    std::lock_guard const hold(mutex_);
    return entries_.size();
}

std::size_t lock_table::waiting() const {
    std::lock_guard const hold(mutex_);
    return waiters_.size();
}

std::vector<lock_table::queued_request> lock_table::waits() const {
    std::lock_guard const hold(mutex_);
    std::vector<queued_request> requests;
    for (lock_owner const* waiter : waiters_) {
        entry const& e = *waiter->waits_for_;
        requests.push_back(
            {waiter->id_, std::string(e.key), waiter->wanted_, waiter->waits_since_, {}, waiter->identity_});
        auto& blockers = requests.back().blockers;
        for (auto const& h : e.holders) {
            if (h.owner != waiter && conflicts(h.mode, waiter->wanted_))
                blockers.push_back({h.owner->id_, h.mode, true, h.owner->identity_.id});
        }
        for (lock_owner const* earlier : e.queue) {
            if (earlier == waiter) break;
            if (conflicts(earlier->wanted_, waiter->wanted_))
                blockers.push_back({earlier->id_, earlier->wanted_, false, earlier->identity_.id});
        }
    }
    return requests;
}

std::uint64_t lock_table::deadlocks() const {
    std::lock_guard const hold(mutex_);
    return deadlocks_;
}

bool lock_table::acquire_interval(std::unique_lock<std::mutex>& hold, lock_owner& owner, std::string_view key,
                                  lock_wait wait, std::chrono::milliseconds timeout, interrupt const* cancel) {
    while (entry* const blocker = overlapping_entry(owner, lock_interval::of(key))) {
        // The weakest mode wakes all waiters together, because they need not overlap each other.
        std::size_t const mark = owner.steps_;
        auto const give_back = [&] {
            if (owner.steps_ == mark) return;
            --owner.steps_;
            owner.held_.pop_back();
            give_up(owner, *blocker);
        };
        try {
            if (!acquire_entry(hold, owner, *blocker, lock_mode::key_share, wait, timeout, cancel)) return false;
        } catch (...) {
            give_back();
            throw;
        }
        if (owner.steps_ == mark) throw leadership_lost();  // A restored lock was imposed beside its own.
        give_back();
    }
    owner.thread_ = thread_number();
    grant_interval(owner, entry_of(key));
    return true;
}

lock_table::entry* lock_table::overlapping_entry(lock_owner const& owner, lock_interval wanted) {
    for (auto const& [holder, intervals] : intervals_) {
        if (holder == &owner) continue;
        if (auto const key = intervals.find_overlap(wanted); !key.empty()) return &entry_of(key);
    }
    return nullptr;
}

void lock_table::grant_interval(lock_owner& owner, entry& e) {
    if (holder_of(e, owner) != e.holders.end()) return;
    reserve_for_one_more(e, owner, false);
    try {
        intervals_[&owner].push(e.key);
    } catch (...) {
        std::erase_if(intervals_, [](auto const& holder) { return holder.second.empty(); });
        drop_if_unused(e);
        throw;
    }
    grant(e, owner, lock_mode::update);
}

void lock_table::forget_last_interval(lock_owner const& owner) {
    auto const position = intervals_.find(&owner);
    position->second.pop();
    if (position->second.empty()) intervals_.erase(position);
}

void lock_table::leave_queue(lock_owner& owner) {
    entry& e = *owner.waits_for_;
    std::erase(e.queue, &owner);
    owner.waits_for_ = nullptr;
    std::erase(waiters_, &owner);
    grant_queued(e);
    drop_if_unused(e);
}

void lock_table::await(std::unique_lock<std::mutex>& hold, lock_owner& owner, std::chrono::milliseconds timeout,
                       interrupt const* cancel) {
    auto const start = std::chrono::steady_clock::now();
    auto const granted = [&] { return owner.waits_for_ == nullptr; };
    if (wait_) {
        hold.unlock();
        struct relock {
            std::unique_lock<std::mutex>& hold;
            ~relock() { hold.lock(); }
        } const at_the_end{hold};
        wait_([&] { return granted() || owner.is_victim_; }, timeout);
        if (!granted() && !owner.is_victim_) throw timed_out(owner);
    }
    bool has_looked_for_thread = false;
    auto const is_over = [&, breaks = breaks_] { return granted() || breaks_ != breaks || owner.is_victim_; };
    while (!granted()) {
        if (owner.is_victim_) {
            ++deadlocks_;
            throw deadlock(blame(*owner.waits_for_, owner, owner.wanted_) +
                           "\nThe cycle of waits passes through several Raft groups.");
        }
        if (is_over()) throw leadership_lost();
        // Interrupts don't know what their session waits for, so the waiter looks at them now and then.
        auto pause = cancel != nullptr ? interrupt_poll : std::chrono::milliseconds::max();
        if (!has_looked_for_thread) {
            has_looked_for_thread = std::chrono::steady_clock::now() - start >= own_thread_patience;
            if (has_looked_for_thread) refuse_own_thread(owner);
            else pause = std::min(pause, own_thread_patience);
        }
        if (timeout.count() > 0) {
            auto const waited = std::chrono::steady_clock::now() - start;
            auto const left = std::chrono::ceil<std::chrono::milliseconds>(timeout - waited);
            if (left.count() <= 0) throw timed_out(owner);
            pause = std::min(pause, left);
        }
        if (cancel != nullptr && cancel->is_raised()) cancel->stop();
        if (pause == std::chrono::milliseconds::max()) {
            owner.granted_.wait(hold, is_over);
        } else {
            owner.granted_.wait_for(hold, pause, is_over);
        }
    }
}

error lock_table::deadlock(std::string detail) {
    return error(errc::deadlock_detected, "deadlock detected")
        .with_detail(std::move(detail))
        .with_hint("Run the transaction again; transactions that lock rows in one order never deadlock.");
}

error lock_table::timed_out(lock_owner const& owner) const {
    return error(errc::lock_not_available, "canceling statement due to lock timeout")
        .with_detail(blame(*owner.waits_for_, owner, owner.wanted_));
}

void lock_table::refuse_own_thread(lock_owner& owner) {
    std::string cycle;
    ++search_;
    if (!reaches(owner, owner, true, cycle)) return;
    throw error(errc::lock_not_available,
                "could not obtain lock on " + name(owner.waits_for_->key) + ": this thread's own transaction keeps it")
        .with_detail(cycle)
        .with_hint("Use the open transaction for all that belongs to it.");
}

bool lock_table::reaches(lock_owner& from, lock_owner const& target, bool by_thread, std::string& cycle) {
    entry const& e = *from.waits_for_;
    from.search_ = search_;
    auto const step = [&](lock_owner& blocker, bool queued) {
        bool const is_own = by_thread && blocker.waits_for_ == nullptr && blocker.thread_ == target.thread_;
        if (&blocker == &target) {
            ++deadlocks_;
        } else if (!is_own) {
            if (blocker.waits_for_ == nullptr || blocker.search_ == search_) return false;
            if (!reaches(blocker, target, by_thread, cycle)) return false;
        }
        cycle = "Transaction " + std::to_string(from.id_) + " waits for a lock on " + name(e.key) +
                (queued ? ", queued behind" : ", held by") + " transaction " + std::to_string(blocker.id_) + "." +
                (cycle.empty() ? "" : "\n") + cycle;
        return true;
    };
    for (auto const& h : e.holders) {
        if (h.owner != &from && conflicts(h.mode, from.wanted_) && step(*h.owner, false)) return true;
    }
    for (lock_owner* waiter : e.queue) {
        if (waiter == &from) break;
        if (conflicts(waiter->wanted_, from.wanted_) && step(*waiter, true)) return true;
    }
    return false;
}

std::string lock_table::name(std::string_view key) const {
    if (describe_) return describe_(key);
    constexpr std::size_t shown = 24;
    std::string text = "key \\x";
    for (unsigned char const byte : key.substr(0, shown)) {
        text += "0123456789abcdef"[byte >> 4];
        text += "0123456789abcdef"[byte & 15];
    }
    return key.size() > shown ? text + "…" : text;
}

std::string lock_table::blame(entry const& e, lock_owner const& owner, lock_mode mode) const {
    for (auto const& h : e.holders) {
        if (h.owner != &owner && conflicts(h.mode, mode)) {
            return "Transaction " + std::to_string(h.owner->id_) + " holds a lock on " + name(e.key) + ".";
        }
    }
    return "Other transactions wait for a lock on " + name(e.key) + ".";
}

}  // namespace phantomdb::mvcc
