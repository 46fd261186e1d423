/// @file Defines the transaction IDs that `txid_current` shows, and their status. Private to the library.
///
/// The shard numbers transactions from 1 at each start. Outside a cluster, a shown ID has that number in its lower 32
/// bits and an epoch in its upper 32 bits, so that no ID is shown twice. The first request after a start or a
/// wraparound takes the next epoch from the store:
///
///     17 · 'e'    →  the number of epochs that have been taken
#pragma once

#include <phantomdb/mvcc/shard_fwd.hpp>

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>

namespace phantomdb {

enum class transaction_state : std::uint8_t { running, committed, aborted, in_doubt };

/// The open data directory owns it. Thread-safe. A `number` is the shard's number of a transaction.
class transaction_ids {
public:
    /// Returns the ID to show. It throws the errors of a commit if it needs a new epoch.
    std::uint64_t id_of(mvcc::local_shard& shard, std::uint64_t number);

    /// Starts to track a running transaction, and discards the oldest ended one if there are too many.
    void track(std::uint64_t number);
    /// Does nothing unless the transaction is tracked and running.
    void finish(std::uint64_t number, transaction_state state);
    /// Returns the result of `pg_xact_status`. Throws `invalid_parameter_value` for a future ID,
    /// `object_not_in_prerequisite_state` for a recent one of unknown status, and `feature_not_supported` in a cluster.
    std::optional<std::string_view> status_of(mvcc::local_shard& shard, std::uint64_t id) const;

private:
    std::optional<std::uint64_t> number_of(std::uint64_t id) const;

    mutable std::mutex mutex_;
    std::map<std::uint64_t, std::uint64_t> epochs_;  // The key is the upper half of a number.
    std::map<std::uint64_t, transaction_state> states_;
    std::uint64_t newest_discarded_ = 0;
};

}  // namespace phantomdb
