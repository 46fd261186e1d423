/// @file Defines `store_filter`: what stands between the log and a store that may keep only some of the keys.
/// cluster/shards/legacy/local_shards.hpp is the model. Embedded programs and single servers have none.
#pragma once

#include <phantomdb/storage/write_batch.hpp>

#include <memory>

namespace phantomdb::mvcc {

/// `snapshot` and `admit` from any thread; the others are called as `Store::add` is, and throw what it throws.
template <class Store>
class store_filter {
public:
    virtual ~store_filter() = default;

    /// Once, before anything is applied. `store` outlives the filter.
    virtual void open(Store& store) = 0;
    /// In the place of the store's own `add` and `publish`. It may publish earlier than it is told to.
    virtual void add(std::shared_ptr<storage::write_batch const> const& batch, storage::lsn_type lsn) = 0;
    virtual void publish(storage::lsn_type lsn) = 0;
    /// For the content of an image, which was added to the store itself.
    virtual void publish_image(storage::lsn_type lsn) = 0;
    /// Before a commit enters the log: throws if no node would store some of its rows.
    virtual void admit(storage::write_batch const& batch) const = 0;
    /// Shows all keys, also those that the store lacks.
    virtual typename Store::snapshot_type snapshot() const = 0;
};

}  // namespace phantomdb::mvcc
