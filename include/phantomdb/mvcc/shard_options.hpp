/// @file Defines `shard_options` and `shard_statistics`: how a shard is opened, and what it counts.
#pragma once

#include <phantomdb/mvcc/background_event.hpp>
#include <phantomdb/mvcc/engine_advice.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/local_log.hpp>
#include <phantomdb/storage/persistent_store.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

namespace phantomdb::mvcc {

/// Called around the applying of what did not come from this process, for whoever keeps in memory what the store says. Calls
/// `apply` once. `changes`: whether a key was written, as far as known.
using foreign_listener =
    std::function<void(std::function<bool(std::string_view key)> const& changes, std::function<void()> const& apply)>;

struct shard_options {
    storage::local_log_options log{};
    storage::store_options store{};
    /// A checkpoint is written when the log has grown so far, or has not been empty for so long.
    std::uint64_t checkpoint_log_bytes = std::uint64_t{256} << 20;
    std::chrono::milliseconds checkpoint_timeout{60'000};
    engine_advice_options advice{};
    /// The store is in memory, and the log is all that is in files: for a log that forgets, it means a database that does.
    bool in_memory = false;
    /// Checkpoints, late syncs and maintenance on threads of their own; false: only when `checkpoint` and `maintain` are called.
    bool background = true;
    lock_table::describe_key describe_key{};  ///< how errors name a row
    /// Told, on the thread that does the work, of what failed in the background and of what works again.
    background_listener on_background_event{};
    /// Called once the directory is locked, and before the store is opened.
    std::function<void()> before_opening{};
    /// Gives the log, once the directory is locked and the store is open, which has applied so far. Empty: one of this machine.
    std::function<std::unique_ptr<storage::log_kind>(storage::lsn_type applied)> open_log{};
    foreign_listener around_foreign{};
    /// Returns whether all nodes can read staged commits (mvcc/staging/records.hpp). Empty means that they can.
    std::function<bool()> may_stage{};
    /// Puts something around the log of this machine once it was replayed.
    std::function<std::unique_ptr<storage::log_kind>(std::unique_ptr<storage::log_kind>)> wrap_log{};
    /// For simulations, in the place of the environment's: the clock that stamps commits, in microseconds since 1970, and the
    /// source of names that must differ between databases.
    std::function<std::int64_t()> wall_clock{};
    std::function<std::uint64_t()> random_source{};
};

/// Counted since the shard was opened.
struct shard_statistics {
    std::uint64_t commits = 0;  ///< with writes
    std::uint64_t rollbacks = 0;
    std::uint64_t serialization_failures = 0;
    std::uint64_t deadlocks = 0;
    std::uint64_t locked_keys = 0;  ///< now
    std::uint64_t checkpoints = 0;
    std::uint64_t replayed = 0;  ///< batches read from the log by `open`
    std::uint64_t memory_bytes = 0;
    std::uint64_t moves = 0;  ///< objects moved to another engine
    storage::log_statistics log{};
    storage::store_statistics store{};
};

}  // namespace phantomdb::mvcc
