/// @file Defines `transaction_host`, what a transaction needs of its shard.
#pragma once

#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/mvcc/group_transaction.hpp>
#include <phantomdb/mvcc/late_writes.hpp>
#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/mvcc/lock_owner.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <atomic>
#include <memory>
#include <optional>

namespace phantomdb::mvcc {

/// What a commit hands to its host.
struct commit_request {
    storage::write_batch batch;
    storage::lsn_type snapshot = 0;   ///< what the transaction read
    read_set const* reads = nullptr;  ///< to be validated; nullptr below SERIALIZABLE
    bool synchronous = true;
    std::uint64_t epoch = 0;  ///< in which it began
    bool is_stamped = false;  ///< the batch has keys of mvcc/feed_records.hpp
    late_commit const* late = nullptr;
};

class lock_table;
struct held_label;

/// What a transaction hands to its host to be held.
struct hold_request {
    held_label const& label;
    std::unique_ptr<lock_owner>& locks;  ///< may be null; the host takes them
    std::size_t most_held = 0;
    storage::write_batch const* first = nullptr;  ///< These changes are committed ahead of the records.
};

/// From here on, the memory that the writes and locks of a transaction took is worth giving back to the system.
inline constexpr std::uint64_t large_transaction_bytes = std::uint64_t{128} << 20;

/// Where transactions come from and commit to. All members from any thread.
template <storage::ordered_store Store>
class transaction_host {
public:
    virtual ~transaction_host() = default;

    /// The newest committed state.
    virtual typename Store::snapshot_type newest() const = 0;
    /// Validates, makes durable, applies. Returns once the batch is visible to `newest`; on error nothing is.
    virtual storage::lsn_type commit(commit_request request) = 0;
    /// Validates, and makes the commit durable without applying it: mvcc/held_transactions.hpp.
    virtual void hold(commit_request request, hold_request how) = 0;
    /// A SERIALIZABLE transaction begins, and the snapshot it reads; it says so again when it ends.
    virtual typename Store::snapshot_type begin_serializable(std::uint64_t id) = 0;
    virtual void end_serializable(std::uint64_t id) = 0;
    virtual void rolled_back() = 0;
    /// A transaction has ended that took much memory (`large_transaction_bytes`).
    virtual void freed_much() {}
    virtual lock_table& locks() = 0;
    /// The clock that commits are stamped by.
    virtual commit_time wall_time() = 0;
    /// Unlike those of any other database.
    virtual std::uint64_t random_number() = 0;
    /// A commit is taken in the epoch alone in which its transaction began (storage/any_log.hpp).
    virtual std::uint64_t epoch() const { return 0; }
    /// Null where there is no group.
    virtual std::unique_ptr<leader_link> link_to_leader() { return nullptr; }
    /// For a transaction that may be remote: the epoch in which it can write here, and then it calls `writer_ended` in the end.
    /// Nothing where it needs a link.
    virtual std::optional<std::uint64_t> admit_writer() { return epoch(); }
    virtual void writer_ended() {}
    virtual row_history& history() = 0;

    /// Returns the account of transactions that have none of their own, or null if nothing may spill.
    virtual storage::spill_account* spill_account() { return nullptr; }
    /// Returns whether a large transaction may commit by way of mvcc/staging/records.hpp.
    virtual bool can_stage() const { return false; }
    /// See `staging::merger::finish`.
    virtual void finish_staged(std::uint64_t) noexcept {}

    /// Returns null unless the cluster has several Raft groups. Once it is not null, it never changes.
    group_router<Store>* router() const { return router_.load(std::memory_order_acquire); }
    void route_by(group_router<Store>& groups) { router_.store(&groups, std::memory_order_release); }

private:
    std::atomic<group_router<Store>*> router_{nullptr};
};

}  // namespace phantomdb::mvcc
