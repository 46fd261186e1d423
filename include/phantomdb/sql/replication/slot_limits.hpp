/// @file Defines how much slots retain, and enforces `max_slot_wal_keep_size`. Private to the library.
///
/// Commits count nothing. Each measurement reads the changes since the previous one, and only while a slot exists.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/table/feed/slot_records.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql::replication {

struct slot_status {
    std::string name;
    exec::slot_record record;
    std::uint64_t retained_bytes = 0;        ///< It can be up to 16 KiB too high.
    std::optional<std::int64_t> safe_bytes;  ///< It is the distance to the limit, if the slot has one.

    bool exceeds_limit() const { return safe_bytes.value_or(0) < 0; }
};

/// Returns all slots that are not abandoned. Thread-safe.
std::vector<slot_status> measure_slots(instance::shared_state& shared);

/// On the leader, invalidates the slots that exceed the limit, erases abandoned slots and unneeded history, and updates
/// the figures behind the alert. The server calls it every second.
void enforce_slot_limits(instance::shared_state& shared);

}  // namespace phantomdb::sql::replication
