/// @file Takes and releases advisory locks.
#pragma once

#include <phantomdb/instance/system/advisory_locks.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

constexpr auto shared_advisory = mvcc::lock_mode::share, exclusive_advisory = mvcc::lock_mode::update;

std::string advisory_key(std::int64_t key) {
    std::string bytes;
    schema::append_id(bytes, schema::lock_names_id);
    bytes += "advisory";
    for (int shift = 56; shift >= 0; shift -= 8) bytes.push_back(static_cast<char>(key >> shift));
    return bytes;
}

/// Refuses a request that would wait for its own session.
[[noreturn]] void refuse_own_advisory_lock() {
    throw error(errc::lock_not_available, "could not obtain lock on advisory lock: this session itself keeps it")
        .with_hint("Take a key in one mode, and either for the session or for its transaction.");
}

}  // namespace

advisory_locks::session_lock* advisory_locks::find(std::string const& key, mvcc::lock_mode mode) const {
    auto const entry = held_.find({key, mode});
    return entry == held_.end() ? nullptr : entry->second.get();
}

advisory_locks::session_lock* advisory_locks::find_any(std::string const& key) const {
    session_lock* const exclusive = find(key, exclusive_advisory);
    return exclusive != nullptr ? exclusive : find(key, shared_advisory);
}

bool advisory_locks::has_lock_outside(std::uint64_t epoch) const {
    return std::ranges::any_of(held_,
                               [&](auto const& entry) { return !entry.second->link && entry.second->epoch != epoch; });
}

/// The session already holds the key in some way. Calls `grant` once it holds it in the wanted mode or a stronger one.
template <class Grant>
bool advisory_locks::lock_beside_own(request const& wanted, surroundings const& with, Grant const& grant) {
    if (wanted.mode == shared_advisory || find(wanted.key, exclusive_advisory) != nullptr ||
        with.transaction.holds(wanted.key, exclusive_advisory)) {
        grant();
    } else if (session_lock* const own = find(wanted.key, shared_advisory)) {
        if (with.transaction.holds(wanted.key, shared_advisory)) refuse_own_advisory_lock();
        if (own->link) {
            std::size_t const mark = own->link->locks();
            if (!own->link->lock(wanted.key, wanted.mode, wanted.wait, with.timeout, with.cancel)) return false;
            grant();
            own->link->release_since(mark);
            return true;
        }
        std::size_t const mark = own->owner.locks();
        if (!own->table.acquire(own->owner, wanted.key, wanted.mode, wanted.wait, with.timeout, with.cancel))
            return false;
        grant();
        own->table.release_since(own->owner, mark);
    } else {
        std::size_t const mark = with.transaction.locks();
        if (!with.transaction.lock(wanted.key, wanted.mode, wanted.wait)) return false;
        grant();
        with.transaction.release_locks_since(mark);
    }
    return true;
}

bool advisory_locks::lock_for_session(request const& wanted, surroundings const& with) {
    if (session_lock* const same = find(wanted.key, wanted.mode)) {
        ++same->count;
        return true;
    }
    session_lock const* const own = find_any(wanted.key);
    bool const has_key = own != nullptr || with.transaction.holds(wanted.key, shared_advisory);
    auto lock = std::make_unique<session_lock>(with.caller);
    bool is_granted = false;
    if (lock->link && has_key) {
        if ((own != nullptr && !own->link) || !with.caller.can_share_through_link()) refuse_own_advisory_lock();
        std::uint64_t const epoch = own != nullptr ? own->link->open() : with.transaction.leader_epoch();
        is_granted = lock_beside_own(wanted, with, [&] { lock->link->share_lock(wanted.key, wanted.mode, epoch); });
    } else if (lock->link) {
        is_granted = lock->link->lock(wanted.key, wanted.mode, wanted.wait, with.timeout, with.cancel);
    } else if (has_key) {
        is_granted = lock_beside_own(wanted, with, [&] { lock->table.impose(lock->owner, wanted.key, wanted.mode); });
    } else {
        is_granted = lock->table.acquire(lock->owner, wanted.key, wanted.mode, wanted.wait, with.timeout, with.cancel);
    }
    if (!lock->link) lock->epoch = with.caller.lock_epoch();
    if (is_granted) held_.emplace(std::pair(wanted.key, wanted.mode), std::move(lock));
    return is_granted;
}

bool advisory_locks::lock_for_transaction(request const& wanted, surroundings const& with) {
    session_lock const* const own = find_any(wanted.key);
    if (own == nullptr) return with.transaction.lock(wanted.key, wanted.mode, wanted.wait);
    if (mvcc::leader_link* const link = with.transaction.choose_leader()) {
        if (!own->link || !with.caller.can_share_through_link()) refuse_own_advisory_lock();
        return lock_beside_own(wanted, with, [&] { link->share_lock(wanted.key, wanted.mode, own->link->open()); });
    }
    if (own->link) own->link->require_locks();
    return lock_beside_own(wanted, with, [&] { with.transaction.share_lock(wanted.key, wanted.mode); });
}

bool advisory_locks::unlock(request const& wanted, surroundings const& with) {
    auto const entry = held_.find({wanted.key, wanted.mode});
    if (entry == held_.end()) {
        with.caller.warn(std::string("you don't own a lock of type ") +
                         (wanted.mode == shared_advisory ? "ShareLock" : "ExclusiveLock"));
        return false;
    }
    if (--entry->second->count == 0) held_.erase(entry);
    return true;
}

nullable_datum advisory_locks::call(function_id function, std::span<nullable_datum const> arguments,
                                    surroundings const& with) {
    datum const no_result{std::string_view("")};
    if (function == function_id::pg_advisory_unlock_all) {
        clear();
        return no_result;
    }
    function_signature const& signature = signature_of(function);
    auto const has = [&](std::string_view word) { return signature.name.find(word) != std::string_view::npos; };
    request const wanted{advisory_key(arguments[0].value.i), has("_shared") ? shared_advisory : exclusive_advisory,
                         has("_try_") ? mvcc::lock_wait::skip : mvcc::lock_wait::block};
    bool const succeeded = has("_unlock")  ? unlock(wanted, with)
                           : has("_xact_") ? lock_for_transaction(wanted, with)
                                           : lock_for_session(wanted, with);
    return signature.result == type_id::void_ ? no_result : datum{std::int64_t{succeeded}};
}

}  // namespace phantomdb::sql
