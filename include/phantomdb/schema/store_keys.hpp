/// @file Defines how keys in the store begin: with the id of the table, index or kind of record they belong to.
#pragma once

#include <phantomdb/codec/engine.hpp>
#include <phantomdb/schema/object_id.hpp>

#include <cstddef>
#include <string>

namespace phantomdb::schema {

inline constexpr std::size_t id_bytes = 4;

/// Prefixes of keys that belong to no table: catalog records, the states of sequences, names to lock, and which engine
/// keeps which object (codec/engine.hpp).
inline constexpr object_id catalog_records_id = 1, sequence_states_id = 2, lock_names_id = 3;
using codec::engine_records_id;  // 4
/// What clients may ask about their transactions (sql/session/transaction_outcome.hpp).
inline constexpr object_id transaction_outcomes_id = 5;
/// Indexes whose entries are being written before they are in the catalog (sql/define/index_build.hpp).
inline constexpr object_id unfinished_indexes_id = 6;
// 7: mvcc/notice_keys.hpp
// 8: mvcc/held_records.hpp
/// The goals of a cluster (sql/shards/cluster_goals.hpp).
inline constexpr object_id cluster_goals_id = 9;
/// Sagas, their definitions and their queue (instance/sagas/records.hpp).
inline constexpr object_id sagas_id = 10;
// 11: mvcc/feed_records.hpp
/// The shard map of earlier releases (cluster/shards/legacy/shard_map.hpp).
inline constexpr object_id shard_map_id = 12;
/// Logical replication slots (table/feed/slot_records.hpp).
inline constexpr object_id replication_slots_id = 13;
/// Large objects (sql/large_objects/store.hpp).
inline constexpr object_id large_objects_id = 14;
// 15: mvcc/staging/records.hpp
/// Replication origins (sql/replication/origin_records.hpp) and epochs (instance/transaction_ids.hpp).
inline constexpr object_id origins_and_epochs_id = 17;
/// Raft groups, their shards and their two-phase commits (cluster/groups/keys.hpp).
inline constexpr object_id group_records_id = 18;

/// Appends an id as it begins a key.
inline void append_id(std::string& key, object_id id) {
    char const bytes[id_bytes] = {static_cast<char>(id >> 24), static_cast<char>(id >> 16), static_cast<char>(id >> 8),
                                  static_cast<char>(id)};
    key.append(bytes, id_bytes);
}

}  // namespace phantomdb::schema
