/// @file Defines `lock_table`, the row locks of all transactions.
///
/// 1. A lock is on a byte string, mostly a row's key; nothing has to exist under it. It is held to the end of the transaction, or
///    until that goes back to a savepoint from before.
/// 2. A request is granted when it conflicts with no other holder and with nobody queued before it; a holder that asks
///    for more goes to the front of the queue.
/// 3. Who has to wait first looks for itself in what it waits for, directly or through other waiters. Finding itself it is
///    the victim (40P01). Edges of the graph only come with a new waiter, so nothing has to be watched in between.
///    A program's thread that has two transactions can wait for itself without any edge: who has waited for `own_thread_patience` looks
///    for its thread, too.
/// 4. A release grants from the front of the queue until the first request that still conflicts.
/// 5. An interval lock (mvcc/interval_set.hpp) is always exclusive, and conflicts with the overlapping intervals of
///    other transactions. A request waits in the queue of one of those at a time, and then searches again.
/// 6. A transaction with many locks records further row locks in its own `bulk_locks`, which every request searches.
///    Such a lock gets an entry only when a request has to wait for it, or when its owner meets an entry for the key.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/base/wait_times.hpp>
#include <phantomdb/mvcc/interrupt.hpp>
#include <phantomdb/mvcc/interval_set.hpp>
#include <phantomdb/mvcc/lock_owner.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

/// Whether two transactions cannot hold these modes on one key at once (PostgreSQL's table of row-level locks).
constexpr bool conflicts(lock_mode a, lock_mode b) {
    lock_mode const weak = a < b ? a : b;
    lock_mode const strong = a < b ? b : a;
    switch (strong) {
        case lock_mode::update: return true;
        case lock_mode::no_key_update: return weak >= lock_mode::share;
        default: return false;
    }
}

/// Thread-safe. A grant that need not wait costs one hash table operation.
class lock_table {
public:
    /// How errors name a key; the default shows its bytes.
    using describe_key = std::function<std::string(std::string_view)>;

    static constexpr std::size_t bytes_of_a_lock = 200;  ///< that nobody waits for, about
    /// A transaction may go on in another thread than the one that began it: it gets this long to do so.
    static constexpr std::chrono::milliseconds own_thread_patience{1000};

    explicit lock_table(describe_key namer = {}) : describe_(std::move(namer)) {}
    lock_table(lock_table const&) = delete;
    lock_table& operator=(lock_table const&) = delete;

    /// True once `owner` holds `mode` or more on `key`; false only with `lock_wait::skip`.
    /// Throws deadlock_detected, lock_not_available (nowait, or after `timeout` where that is not 0), query_canceled.
    bool acquire(lock_owner& owner, std::string_view key, lock_mode mode, lock_wait wait,
                 std::chrono::milliseconds timeout = {}, interrupt const* cancel = nullptr) {
        if (owner.steps_ >= least_bulk_locks) [[unlikely]]
            make_room(owner);
        std::unique_lock hold(mutex_);
        if (is_interval_key(key)) [[unlikely]]
            return acquire_interval(hold, owner, key, wait, timeout, cancel);
        if (!bulk_owners_.empty()) [[unlikely]] {
            if (auto const is_granted = acquire_in_bulk(owner, key, mode, wait)) return *is_granted;
        }
        return acquire_entry(hold, owner, entry_of(key), mode, wait, timeout, cancel);
    }

    /// Returns once `is_granted()`, or after `timeout` where that is not 0.
    using wait_function = std::function<void(std::function<bool()> is_granted, std::chrono::milliseconds timeout)>;
    /// For simulations, where all transactions share one thread: waiters call `wait`, and do not block. Before the first lock.
    void wait_by(wait_function wait) { wait_ = std::move(wait); }

    /// Ends every wait with serialization_failure: this node stopped leading, so what the holders hold means nothing any more.
    void break_waits();
    static error leadership_lost();

    /// Makes `waits` report the identity, so that deadlocks between Raft groups can be found.
    void identify(lock_owner& owner, lock_owner::cluster_identity identity);
    /// Ends with `deadlock_detected` the wait that `waits` has reported with these values, if it still lasts.
    void break_deadlock(std::uint64_t transaction, std::chrono::system_clock::time_point since);

    /// Grants a lock at once, beside whoever holds it. For locks that are restored from the store.
    void impose(lock_owner& owner, std::string_view key, lock_mode mode);
    /// From now on any thread may end `owner`, so the one that took its locks can wait for them.
    void leave_thread(lock_owner& owner);
    /// Each key that `owner` holds, with its strongest mode.
    std::vector<std::pair<std::string, lock_mode>> held_by(lock_owner const& owner) const;

    /// Whether `owner` holds `mode` or more on `key`.
    bool holds(lock_owner const& owner, std::string_view key, lock_mode mode) const;

    /// Gives back everything `owner` holds. O(locks held), and the waiters granted.
    void release_all(lock_owner& owner) {
        if (owner.steps_ == 0) return;
        std::unique_ptr<bulk_locks> discarded;  // Its file is removed after the mutex is released.
        std::lock_guard const hold(mutex_);
        if (owner.bulk_ != nullptr) [[unlikely]]
            discarded = end_bulk(owner);
        owner.steps_ = 0;
        if (!intervals_.empty()) [[unlikely]]
            intervals_.erase(&owner);
        for (auto const& step : owner.held_) {
            if (!step.was_held) give_up(owner, *step.lock);
        }
        owner.held_.clear();
        // After millions of locks their buckets would take memory for ever.
        if (entries_.empty() && entries_.bucket_count() > most_idle_buckets) decltype(entries_)().swap(entries_);
    }

    /// Gives back what `owner` has taken since it held `mark` of them (`lock_owner::locks`), and makes weaker again what it has made
    /// stronger since.
    void release_since(lock_owner& owner, std::size_t mark);

    /// Keys locked now, without those in `bulk_locks`.
    std::size_t locked_keys() const;
    /// Transactions that wait now.
    std::size_t waiting() const;

    /// A request that is queued, and the transactions it has to wait for.
    struct queued_request {
        struct blocker {
            std::uint64_t transaction;
            lock_mode mode;
            bool is_granted;  ///< false: queued earlier
            std::uint64_t cluster_id = 0;
        };
        std::uint64_t transaction;
        std::string key;
        lock_mode mode;
        std::chrono::system_clock::time_point since;
        std::vector<blocker> blockers;
        lock_owner::cluster_identity identity{};
    };
    /// All of them, oldest first. Locks that nobody waits for are not visited.
    std::vector<queued_request> waits() const;
    /// Calls `visit(transaction, key, mode)` for each lock that is held. Nobody locks anything meanwhile: O(locks held).
    template <class Visit>
    void for_each_held(Visit visit) const {
        std::lock_guard const hold(mutex_);
        for (slot const& one : entries_) {
            for (auto const& h : one.lock->holders) visit(h.owner->id_, std::string_view(one.lock->key), h.mode);
        }
    }
    /// `key` as errors name it.
    std::string describe(std::string_view key) const { return name(key); }

    /// Deadlocks found so far.
    std::uint64_t deadlocks() const;

private:
    using entry = lock_owner::entry;

    struct hashed_key {
        explicit hashed_key(std::string_view bytes) : key(bytes), hash(std::hash<std::string_view>{}(bytes)) {}
        explicit hashed_key(entry const& e) : key(e.key), hash(e.hash) {}
        std::string_view key;
        std::size_t hash;
    };
    /// Has the hash beside the pointer: among millions of locks each visit to an entry misses the cache, and growing visits none.
    struct slot {
        std::size_t hash;
        std::unique_ptr<entry> lock;
    };
    struct slot_hash {
        using is_transparent = void;
        std::size_t operator()(auto const& hashed) const { return hashed.hash; }
    };
    struct same_key {
        using is_transparent = void;
        bool operator()(slot const& a, slot const& b) const { return (*this)(hashed_key(*a.lock), b); }
        bool operator()(hashed_key const& a, slot const& b) const { return a.hash == b.hash && a.key == b.lock->key; }
    };

    /// The order of IDs keeps simulations deterministic.
    struct owner_order {
        bool operator()(lock_owner const* a, lock_owner const* b) const {
            return a->id() != b->id() ? a->id() < b->id() : std::less<>()(a, b);
        }
    };

    // ---- large transactions, in lock_table_bulk.ipp ----

    static constexpr std::size_t least_bulk_locks = 16, most_entries_of_owner = 8192;

    /// Starts the owner's `bulk_locks` or lets them spill, if either is due. The caller does not hold the mutex.
    void make_room(lock_owner& owner);
    std::unique_ptr<bulk_locks> end_bulk(lock_owner& owner) noexcept;
    /// Returns nothing if the key's entry has to decide. That entry then has all holders that matter to the request.
    std::optional<bool> acquire_in_bulk(lock_owner& owner, std::string_view key, lock_mode mode, lock_wait wait);
    entry& materialize(lock_owner& holder, std::string_view key, bulk_locks::step_list const& steps);

    entry* find_entry(std::string_view key) const {
        auto const at = entries_.find(hashed_key(key));
        return at != entries_.end() ? at->lock.get() : nullptr;
    }
    static bool is_holder(entry* e, lock_owner const& owner) {
        return e != nullptr && holder_of(*e, owner) != e->holders.end();
    }

    entry& entry_of(std::string_view key) {
        hashed_key const wanted(key);
        if (auto const at = entries_.find(wanted); at != entries_.end()) return *at->lock;
        auto made = std::make_unique<entry>();
        made->key = key;
        made->hash = wanted.hash;
        return *entries_.insert(slot{wanted.hash, std::move(made)}).first->lock;
    }

    [[gnu::always_inline]] bool acquire_entry(std::unique_lock<std::mutex>& hold, lock_owner& owner, entry& e,
                                              lock_mode mode, lock_wait wait, std::chrono::milliseconds timeout,
                                              interrupt const* cancel) {
        auto const mine = holder_of(e, owner);
        bool const upgrade = mine != e.holders.end();
        if (upgrade && mine->mode >= mode) return true;
        bool const free = !blocked_by_holder(e, owner, mode) && (upgrade || !blocked_by_queue(e, e.queue.size(), mode));
        if (!free && wait == lock_wait::skip) return drop_if_unused(e), false;
        if (!free && wait == lock_wait::nowait) {
            throw error(errc::lock_not_available, "could not obtain lock on " + name(e.key))
                .with_detail(blame(e, owner, mode));
        }
        reserve_for_one_more(e, owner, !free);
        if (free) {
            owner.thread_ = thread_number();
            grant(e, owner, mode);
            return true;
        }
        e.queue.insert(upgrade ? e.queue.begin() : e.queue.end(), &owner);
        owner.waits_for_ = &e;
        waiters_.push_back(&owner);
        owner.wanted_ = mode;
        owner.is_victim_ = false;
        owner.waits_since_ = std::chrono::system_clock::now();
        owner.thread_ = thread_number();
        try {
            std::string cycle;
            ++search_;
            if (reaches(owner, owner, false, cycle)) throw deadlock(cycle);
            timed_wait const waiting(&wait_times::lock_ns);
            await(hold, owner, timeout, cancel);
        } catch (...) {
            if (owner.waits_for_ != nullptr) leave_queue(owner);
            throw;
        }
        return true;
    }

    [[gnu::noinline]] bool acquire_interval(std::unique_lock<std::mutex>& hold, lock_owner& owner, std::string_view key,
                                            lock_wait wait, std::chrono::milliseconds timeout, interrupt const* cancel);

    entry* overlapping_entry(lock_owner const& owner, lock_interval wanted);

    void grant_interval(lock_owner& owner, entry& e);

    [[gnu::noinline]] void forget_last_interval(lock_owner const& owner);

    /// Memory for `owner` and all who wait to become holders, so that granting, which is done while locks are given back, takes
    /// none; and to be queued where it `has_to_wait`.
    void reserve_for_one_more(entry& e, lock_owner& owner, bool has_to_wait) {
        try {
            auto const grow = [](auto& list, std::size_t size) {
                if (list.capacity() < size) list.reserve(std::max(size, 2 * list.capacity()));
            };
            grow(owner.held_, std::max<std::size_t>(owner.held_.size() + 1, 8));
            grow(e.holders, e.holders.size() + e.queue.size() + 1);
            if (has_to_wait) grow(e.queue, e.queue.size() + 1);
            if (has_to_wait) grow(waiters_, waiters_.size() + 1);
        } catch (...) {
            drop_if_unused(e);
            throw;
        }
    }

    void drop_if_unused(entry& e) {
        if (e.holders.empty() && e.queue.empty()) entries_.erase(entries_.find(hashed_key(e)));
    }

    static bool blocked_by_holder(entry const& e, lock_owner const& owner, lock_mode mode) {
        return std::any_of(e.holders.begin(), e.holders.end(),
                           [&](auto const& h) { return h.owner != &owner && conflicts(h.mode, mode); });
    }
    static bool blocked_by_queue(entry const& e, std::size_t before, lock_mode mode) {
        return std::any_of(e.queue.begin(), e.queue.begin() + static_cast<std::ptrdiff_t>(before),
                           [&](lock_owner const* w) { return conflicts(w->wanted_, mode); });
    }

    static entry::holder_list::iterator holder_of(entry& e, lock_owner const& owner) {
        return std::find_if(e.holders.begin(), e.holders.end(), [&](auto& h) { return h.owner == &owner; });
    }

    static void grant(entry& e, lock_owner& owner, lock_mode mode) {
        if (auto const mine = holder_of(e, owner); mine != e.holders.end()) {
            owner.held_.push_back({&e, owner.steps_++, true, std::exchange(mine->mode, mode)});
            return;
        }
        e.holders.push_back({&owner, mode});
        owner.held_.push_back({&e, owner.steps_++, false});
    }

    void give_up(lock_owner& owner, entry& e) {
        e.holders.erase(holder_of(e, owner));
        grant_queued(e);
        drop_if_unused(e);
    }

    void grant_queued(entry& e) {
        while (!e.queue.empty()) {
            lock_owner& next = *e.queue.front();
            if (blocked_by_holder(e, next, next.wanted_)) return;
            grant(e, next, next.wanted_);
            next.waits_for_ = nullptr;
            std::erase(waiters_, &next);
            e.queue.erase(e.queue.begin());
            next.granted_.notify_one();
        }
    }

    void leave_queue(lock_owner& owner);

    void await(std::unique_lock<std::mutex>& hold, lock_owner& owner, std::chrono::milliseconds timeout,
               interrupt const* cancel);

    static error deadlock(std::string detail);

    error timed_out(lock_owner const& owner) const;

    /// 55P03 where only the thread that waits could end what it waits for. No deadlock to try again: it would come back.
    void refuse_own_thread(lock_owner& owner);

    /// Whether `from`, a waiter, waits for `target`, or where `by_thread` for what its thread has open; then `cycle` tells how.
    /// Depth-first, each waiter once.
    bool reaches(lock_owner& from, lock_owner const& target, bool by_thread, std::string& cycle);

    std::string name(std::string_view key) const;

    std::string blame(entry const& e, lock_owner const& owner, lock_mode mode) const;

    static constexpr std::chrono::milliseconds interrupt_poll{10};
    static constexpr std::size_t most_idle_buckets = 1 << 16;

    describe_key describe_;
    wait_function wait_;
    mutable std::mutex mutex_;
    boost::unordered_flat_set<slot, slot_hash, same_key> entries_;
    std::map<lock_owner const*, interval_set, owner_order> intervals_;
    std::vector<lock_owner*> waiters_, bulk_owners_;
    std::uint64_t deadlocks_ = 0, breaks_ = 0;
    std::uint64_t search_ = 0;  // number of the deadlock search under way
};

}  // namespace phantomdb::mvcc
