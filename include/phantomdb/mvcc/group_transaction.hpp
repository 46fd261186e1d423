/// @file Defines what a transaction and its shard need in a cluster with several Raft groups.
///
/// The shard is the node's replica of the *root* group. Once other groups exist, its snapshots read through a
/// `group_router`, and each transaction passes its locks and its commit to a `group_transaction`. cluster/groups/ has
/// the implementations, and docs/internals/groups.md describes the protocol.
#pragma once

#include <phantomdb/mvcc/leader_link.hpp>
#include <phantomdb/mvcc/options.hpp>
#include <phantomdb/mvcc/own_writes.hpp>
#include <phantomdb/mvcc/read_set.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::mvcc {

template <storage::ordered_store Store>
class transaction;

/// Says what commits have done to a key since a snapshot.
enum class row_fate : std::uint8_t { unchanged, changed, removed };

/// Belongs to one transaction, which passes itself as `owner` because it can move. The members have the contracts of
/// the transaction's members of the same names. The destructor releases the locks outside the root group.
template <storage::ordered_store Store>
class group_transaction {
public:
    using snapshot_type = typename Store::snapshot_type;

    virtual ~group_transaction() = default;

    virtual bool lock(transaction<Store>& owner, std::string_view key, lock_mode mode, lock_wait wait) = 0;
    /// Shares the lock of a saga's definition in the group of `neighbor`, so that it adds no participant.
    virtual bool share_beside(transaction<Store>& owner, std::string_view key, std::string_view neighbor,
                              lock_wait wait) = 0;
    virtual void lock_free_ones(transaction<Store>& owner, std::span<lock_request const> wanted) = 0;
    /// Returns true while locks are only recorded, to be sent with the commit.
    virtual bool defers_locks() const = 0;
    virtual bool holds(transaction<Store> const& owner, std::string_view key, lock_mode mode) const = 0;
    virtual std::size_t locks(transaction<Store> const& owner) const = 0;
    virtual void release_locks_since(transaction<Store>& owner, std::size_t mark) noexcept = 0;
    /// Throws `serialization_failure` if a change of leader has cost the transaction a lock.
    virtual void require_locks() const = 0;

    /// Returns the newest state of each group. It is not consistent between groups.
    virtual snapshot_type newest(transaction<Store> const& owner) = 0;
    virtual row_fate fate_since(transaction<Store> const& owner, snapshot_type const& seen, std::string_view key) = 0;
    virtual row_history::outcome follow_row(std::string& key, snapshot_type const& seen) = 0;
    /// Makes `snapshot`, which is still unread, agree with the real-time order of commits. With `keeps_commits`, the
    /// groups keep what SERIALIZABLE validates against for as long as it is open.
    virtual void make_serializable(snapshot_type const& snapshot, bool keeps_commits) = 0;
    /// Returns a number for a row without a primary key. No other call in the cluster returns the same one.
    virtual std::uint64_t next_row_number() = 0;

    /// Makes the root group's leader write the catalog's header and publish the catalog.
    virtual void leave_catalog_to_leader() = 0;
    virtual void stage(transaction<Store>& owner, own_writes const& writes) = 0;
    /// `reads` is null below SERIALIZABLE. Returns an LSN in one of the participants' logs.
    virtual storage::lsn_type commit(transaction<Store>& owner, own_writes const& writes, read_set const* reads) = 0;
    virtual void hold(transaction<Store>& owner, own_writes const& writes, read_set const* reads,
                      held_label const& label, std::size_t most_held) = 0;
};

/// Any thread may call it. It outlives the transactions and snapshots of its shard.
template <storage::ordered_store Store>
class group_router {
public:
    /// Returns a snapshot of all groups. It makes no call until a key outside the system tables is read.
    virtual typename Store::snapshot_type route(typename Store::snapshot_type const& root) = 0;
    virtual std::unique_ptr<group_transaction<Store>> join() = 0;

protected:
    ~group_router() = default;
};

}  // namespace phantomdb::mvcc
