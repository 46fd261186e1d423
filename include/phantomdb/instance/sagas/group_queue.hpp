/// @file Defines `group_queue`, which reads a queue of sagas from several Raft groups. Private to the library.
///
/// 1. It keeps a batch of due entries from each group, and hands them out with the earliest first.
/// 2. When none is left, it reads the groups that have reported a new entry or have one that is due.
/// 3. Reports can get lost, so it also reads each group once a second.
///
/// Its entries are only hints, because an attempt reads the record again. A group without a leader is passed over.
#pragma once

#include <phantomdb/instance/sagas/records.hpp>

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace phantomdb::sagas {

/// A `worker_pool` owns it, and calls it under its mutex.
class group_queue {
public:
    /// Returns whether a worker may claim the record with this key. It is called under the mutex.
    using claim_test = function_ref<bool(std::string_view)>;

    explicit group_queue(std::string queue) : queue_(std::move(queue)) {}

    /// Returns the key of a due record, or an empty one. It releases `hold` while it waits for other nodes.
    std::string take(mvcc::placed_sagas const& placed, std::int64_t now, std::unique_lock<std::mutex>& hold,
                     claim_test may_claim);
    /// Returns the time at which `take` should be called next.
    std::int64_t next_time(mvcc::placed_sagas const& placed, std::int64_t now) const;

private:
    struct last_read {
        std::uint64_t version = 0;
        std::int64_t valid_until = 0;
    };

    std::string take_known(std::map<std::uint32_t, std::uint64_t> const& reachable, claim_test may_claim);
    std::int64_t next_read_of(std::uint32_t group, std::uint64_t version, std::int64_t now) const;
    /// Returns when the group must be read again.
    std::int64_t read_group(mvcc::placed_sagas const& placed, std::uint32_t group, std::int64_t now,
                            std::unique_lock<std::mutex>& hold, claim_test may_claim);

    std::string const queue_;
    std::map<std::pair<std::int64_t, std::string>, std::uint32_t> due_;  // It maps a time and a record to a group.
    std::map<std::uint32_t, last_read> reads_;
};

}  // namespace phantomdb::sagas
