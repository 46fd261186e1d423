/// @file Defines `advisory_locks`, which answers the advisory lock functions for one session.
///
/// A session can hold a key in both modes and at both levels, and releases each separately. Each session-level lock
/// therefore has an owner of its own in the lock table. That table does not know which owners belong to one session, so
/// a further lock is granted through the owner that already holds the key.
#pragma once

#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/query/function.hpp>
#include <phantomdb/table/sql_transaction.hpp>
#include <phantomdb/value/datum.hpp>

#include <map>
#include <memory>
#include <span>

namespace phantomdb::sql {

/// What differs between a SQL session and a typed transaction.
class advisory_caller {
public:
    virtual mvcc::lock_table& lock_table() const = 0;
    virtual std::uint64_t new_lock_owner() const = 0;
    /// Returns null unless the lock must be held at the leader of a cluster.
    virtual std::unique_ptr<mvcc::leader_link> new_link(std::uint64_t /*owner*/) const { return nullptr; }
    /// Returns the epoch of `lock_table()`, if that can change.
    virtual std::uint64_t lock_epoch() const { return 0; }
    /// Returns false if the leader is of a release that lacks `leader_link::share_lock`.
    virtual bool can_share_through_link() const { return true; }
    virtual void warn(std::string const& /*message*/) const {}

protected:
    ~advisory_caller() = default;
};

/// It is used by one thread at a time.
class advisory_locks {
public:
    struct surroundings {
        advisory_caller const& caller;
        exec::sql_transaction& transaction;
        std::chrono::milliseconds timeout;
        mvcc::interrupt const* cancel = nullptr;
    };

    /// Calls a function of query/function_advisory_list.hpp. Throws as `lock_table::acquire` does.
    nullable_datum call(function_id function, std::span<nullable_datum const> arguments, surroundings const& with);

    bool empty() const { return held_.empty(); }
    /// Returns whether a session-level lock without a link was taken in another epoch of this node's lock table.
    bool has_lock_outside(std::uint64_t epoch) const;
    /// Releases all session-level locks.
    void clear() { held_.clear(); }

private:
    struct request {
        std::string key;
        mvcc::lock_mode mode;
        mvcc::lock_wait wait;
    };
    struct session_lock {
        explicit session_lock(advisory_caller const& caller)
            : table(caller.lock_table()), owner(caller.new_lock_owner()), link(caller.new_link(owner.id())) {}
        // NOLINTNEXTLINE(bugprone-exception-escape): The table has reserved the memory for granting to waiters.
        ~session_lock() { table.release_all(owner); }

        mvcc::lock_table& table;
        mvcc::lock_owner owner;
        std::unique_ptr<mvcc::leader_link> link;  ///< If there is one, it holds the lock instead of `owner`.
        std::uint64_t epoch = 0;                  ///< It is set if there is no link.
        std::int64_t count = 1;
    };

    session_lock* find(std::string const& key, mvcc::lock_mode mode) const;
    session_lock* find_any(std::string const& key) const;
    bool lock_for_session(request const& wanted, surroundings const& with);
    bool lock_for_transaction(request const& wanted, surroundings const& with);
    bool unlock(request const& wanted, surroundings const& with);
    template <class Grant>
    bool lock_beside_own(request const& wanted, surroundings const& with, Grant const& grant);

    std::map<std::pair<std::string, mvcc::lock_mode>, std::unique_ptr<session_lock>> held_;
};

}  // namespace phantomdb::sql
