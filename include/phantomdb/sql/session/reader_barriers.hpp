/// @file Defines `reader_barriers`, which makes readers wait for LOCK TABLE in ACCESS EXCLUSIVE mode.
///
/// Readers take no table locks, and must not pay for a statement that is rarely used:
///   1. LOCK TABLE takes the table's lock, a barrier lock for the table, and a shared lock that stands for all barriers. It then raises
///      a counter; in a cluster, it commits a notice that raises the counter of every node.
///   2. A reader compares the counter with the value at which this node last found no barrier. If they are equal, it goes on.
///   3. Otherwise it tests the barriers of its tables, and waits for the table's lock where one is held.
#pragma once

#include <phantomdb/mvcc/change_counts.hpp>
#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>

namespace phantomdb::sql {

class session_core;

/// The instance owns it. Thread-safe.
class reader_barriers {
public:
    explicit reader_barriers(mvcc::change_counts& changes) : notices_(changes.watch(schema::lock_names_id)) {}

    /// Keeps other sessions from reading `table` for as long as the session holds its locks. The session has the table's exclusive lock.
    void raise(session_core& session, schema::object_id table);

    bool may_exist() const { return version() != clear_version_.load(std::memory_order_acquire); }
    /// Waits for the barriers of `tables`, and throws as `transaction::lock` does. Afterwards the statement needs a new snapshot.
    void await(session_core& session, std::span<std::shared_ptr<schema::table_descriptor const> const> tables);

private:
    /// A Raft snapshot may have replaced notices, so it counts as one.
    std::uint64_t version() const {
        return raised_here_ + notices_->notices + notices_->writes / mvcc::change_counts::writes_of_image;
    }

    std::shared_ptr<mvcc::change_counts::object_counts const> notices_;
    std::atomic<std::uint64_t> raised_here_{
        1};  // a prepared transaction or another node may hold a barrier at the start
    std::atomic<std::uint64_t> clear_version_{0};
};

}  // namespace phantomdb::sql
