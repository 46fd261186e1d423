/// @file Defines which records of change feeds (mvcc/feed_records.hpp) can lie in any Raft group.
///
/// The changes, erasures and row versions of tables are *scattered*: the map does not say where they are. A commit
/// stores them in a group that it writes anyway, they stay there when a shard moves, and readers merge all groups.
/// If several groups have a version of one row, the greatest counts. Each group also has its own clock record. All
/// other records of feeds are in the root group.
///
/// The records of transaction outcomes (instance/system/outcome_records.hpp) are scattered in the same way.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/mvcc/feed_records.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::cluster {

inline std::string const& feed_clock_key() {
    static std::string const key = mvcc::feed_prefix(0, mvcc::feed_part::clock);
    return key;
}

/// The feed records of all tables lie between these two keys.
inline std::string table_feeds_from() {
    return storage::object_prefix(mvcc::feed_records_id) + storage::object_prefix(schema::first_user_id);
}
inline std::string table_feeds_to() { return storage::object_end(mvcc::feed_records_id); }

/// The records of outcomes lie between these two keys. The key before them, which says since when all are kept, is in
/// the root group.
inline std::string outcomes_from() { return storage::object_prefix(schema::transaction_outcomes_id) + '\0'; }
inline std::string outcomes_to() { return storage::object_end(schema::transaction_outcomes_id); }
inline bool is_outcome_key(std::string_view key) {
    return key.size() > schema::id_bytes && storage::object_of(key) == schema::transaction_outcomes_id;
}

inline std::uint32_t table_of_feed_key(std::string_view key) {
    return storage::object_of(key.substr(schema::id_bytes));
}

/// The version of a table's last TRUNCATE is not that of a row.
inline bool is_row_version(std::string_view key) {
    return mvcc::is_feed_key(key) && key.size() > mvcc::feed_prefix_bytes &&
           static_cast<mvcc::feed_part>(key[mvcc::feed_prefix_bytes - 1]) == mvcc::feed_part::versions &&
           table_of_feed_key(key) >= schema::first_user_id;
}

inline bool is_scattered(std::string_view key) {
    if (!mvcc::is_keyed_by_time(key)) return is_row_version(key) || is_outcome_key(key);
    auto const part = static_cast<mvcc::feed_part>(key[mvcc::feed_prefix_bytes - 1]);
    return part == mvcc::feed_part::changes || part == mvcc::feed_part::erasures;
}

/// Returns whether the put of a scattered key must also erase that key in all other groups. A change that has its time
/// already replaces a stored one, and a version without a time may replace a greater one.
inline bool replaces_scattered(std::string_view key, std::string_view value) {
    if (is_outcome_key(key)) return false;
    return is_row_version(key) ? mvcc::load_big_endian<mvcc::commit_time>(value) == 0
                               : mvcc::unstamped_place(key, value) == nullptr;
}

/// Returns a key that is in the shard of a version's row, provided that the table is stored in the ascending order of
/// its primary key. Returns nothing for other keys, and for a table that is not placed.
inline std::optional<std::string> likely_row_key(group_map const& map, std::string_view key) {
    object_rule const* const rule = is_row_version(key) ? map.rule_of(table_of_feed_key(key)) : nullptr;
    if (rule == nullptr) return std::nullopt;
    object_rule of_versions = *rule;
    for (key_column& column : of_versions.columns) column.order = {};
    std::string const table = storage::object_prefix(table_of_feed_key(key));
    return table + home_of_key(of_versions, table + std::string(key.substr(mvcc::feed_prefix_bytes)));
}

}  // namespace phantomdb::cluster
