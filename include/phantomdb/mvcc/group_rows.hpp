/// @file Defines `group_rows`, through which code outside cluster/ uses a snapshot of several Raft groups.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/storage/routed_rows.hpp>

#include <cstdint>
#include <memory>
#include <vector>

namespace phantomdb::mvcc {

class placed_sagas;

/// Outside the root group, a transaction on the leader's own node locks under its ID with this bit set.
inline constexpr std::uint64_t local_owner_bit = std::uint64_t{1} << 61;

/// `cluster::group_snapshot` implements this interface. It is thread-safe.
class group_rows : public storage::routed_rows {
public:
    /// Returns null for a snapshot of one log.
    static group_rows const* of(storage::database_snapshot const& snapshot) {
        storage::routed_rows const* const rows = snapshot.routed();
        return rows != nullptr && rows->serial() != 0 ? dynamic_cast<group_rows const*>(rows) : nullptr;
    }

    /// Gets the time now, if it has none. Returns whether the root snapshot has all DDL before that time.
    virtual bool fix_time() const = 0;
    /// Returns the database at the snapshot's time as a single server would store it. `self` reads through this object.
    virtual storage::database_snapshot as_single_store(storage::database_snapshot const& self) const = 0;
    /// Returns this node's stores of the groups other than the root.
    virtual std::vector<std::shared_ptr<local_shard>> other_stores() const = 0;
    /// Returns a number that rises when a group is given up, and at each stage of a rebuild. Before that, it is 0.
    /// With `is_current`, this node's root replica first catches up.
    virtual std::uint64_t loss_generation(bool is_current) const = 0;
    /// Returns null if the root snapshot has all records of sagas.
    virtual placed_sagas const* sagas() const = 0;
};

/// Makes the catalog, the tables and the clients' records of a snapshot show the same moment. `take` takes a new
/// snapshot and returns it. With several Raft groups, it is called again if DDL has come in between.
template <class Take>
void take_consistent_snapshot(Take const& take) {
    constexpr int most_snapshots = 100;  // After these, reading a table that DDL has changed fails.
    for (int snapshots = 1; snapshots <= most_snapshots; ++snapshots) {
        storage::database_snapshot const snapshot = take();
        group_rows const* const rows = group_rows::of(snapshot);
        if (rows == nullptr || rows->fix_time()) return;
    }
}

/// Returns this node's stores of the Raft groups other than the root. There are none without a cluster.
inline std::vector<std::shared_ptr<local_shard>> other_stores(local_shard const& root) {
    if (root.router() == nullptr) return {};
    storage::database_snapshot const snapshot = root.newest();
    return group_rows::of(snapshot)->other_stores();
}

/// Writes a checkpoint of each of this node's stores.
inline void checkpoint_all(local_shard& root) {
    root.checkpoint();
    for (auto const& store : other_stores(root)) store->checkpoint();
}

}  // namespace phantomdb::mvcc
