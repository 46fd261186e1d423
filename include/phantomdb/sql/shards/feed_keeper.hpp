/// @file Defines `feed_keeper`, which maintains the change feeds of a cluster with several Raft groups. Private to the
/// library.
#pragma once

#include <phantomdb/cluster/groups/feed_drain.hpp>
#include <phantomdb/sql/instance_state.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace phantomdb::sql {

/// The rebalancer has one for each term of the root group's leader, and only its thread uses it.
class feed_keeper {
public:
    using log_function = std::function<void(std::string)>;

    feed_keeper(instance::shared_state& shared, log_function log) : shared_(shared), log_(std::move(log)) {}

    /// Erases expired changes and transaction outcomes, and moves the others out of surplus groups. It returns within about a second, and with
    /// true if it has more to do.
    bool round();

private:
    using clock = std::chrono::steady_clock;

    void expire_due_tables(clock::time_point until);
    void expire(schema::object_id table) const;
    void expire_outcomes();
    bool drain(clock::time_point until);

    instance::shared_state& shared_;
    log_function const log_;
    std::map<schema::object_id, clock::time_point> checked_at_;
    std::uint64_t outcomes_erased_before_ = 0;
    std::optional<cluster::feed_drain> drain_;
    clock::time_point next_attempt_, next_progress_;
};

/// Must be called by a transaction that removes a lost Raft group, which may have had changes of any table. All feeds
/// then start at the present, and all slots are invalidated, so that no reader misses a change without an error.
/// A transaction without a record of its outcome no longer counts as aborted.
void give_up_feeds(instance::shared_state& shared, exec::sql_transaction& transaction, cluster::group_id group);

}  // namespace phantomdb::sql
