/// @file Defines the stored form of logical replication slots, and what DDL preserves for them.
///
///     13 · 'i'                            →  the system identifier
///     13 · 's' · name                     →  `slot_record`
///     11 · 0 · 'h' · time · number        →  `past_definition`
///     11 · 0 · 'k' · time · number        →  the TRUNCATE of a partitioned table, a logical message or an origin
///     11 · table · 'k' · time · number    →  a retired change, which DDL has removed from the table's feed
///
/// Slots are outside the keys of feeds, so that confirming a position does not create a newer one.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/table/feed/feed_reader.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace phantomdb::exec {

/// A transaction's LSN is its commit time. A reader at an LSN has yet to receive the commits at or after it.
using logical_lsn = mvcc::commit_time;

inline logical_lsn end_lsn(sql_view const& view) { return mvcc::newest_commit_time(view.base()) + 1; }
inline feed_position position_before(logical_lsn lsn) { return {lsn - 1, UINT32_MAX}; }

struct slot_record {
    schema::object_id database = 0;
    logical_lsn confirmed = 0;
    bool is_temporary = false;
    bool is_lost = false;  ///< The slot has exceeded its size limit, and retains nothing.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & database & confirmed & is_temporary & is_lost;
    }
};

/// The definition that a table, a type or a database's publications had until the position in the key.
struct past_definition {
    schema::record_kind kind = schema::record_kind::table;
    schema::object_id id = 0, database = 0;
    std::string record;  ///< It is the catalog record, or the packed publications of a database.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & kind & id & database & record;
    }
};

inline std::string slot_prefix(char part) {
    std::string key;
    schema::append_id(key, schema::replication_slots_id);
    return key += part;
}
inline std::string system_identifier_key() { return slot_prefix('i'); }
inline std::string slot_key(std::string_view name) { return slot_prefix('s').append(name); }
/// Creating a slot takes this lock exclusively. A transaction shares it before it discards what a slot could need.
inline std::string slot_creation_lock() { return slot_prefix('c'); }

/// Returns the first key that a commit at `lsn` can have in a part that is ordered by time.
inline std::string feed_key_at(schema::object_id table, mvcc::feed_part part, logical_lsn lsn) {
    std::string key = mvcc::feed_prefix(table, part);
    mvcc::append_big_endian(key, lsn);
    return key;
}

std::map<std::string, slot_record> stored_slots(sql_view const& view);
/// Returns the oldest LSN that a slot needs, or `mvcc::unstamped` if none needs any.
logical_lsn slot_horizon(sql_view const& view);

/// Stores the definition that an object has in `before`, if slots need it to decode older changes.
void preserve_definition(sql_transaction& transaction, schema::catalog const& before, schema::catalog const& next,
                         schema::record_kind kind, schema::object_id id);
/// Copies the changes that slots need out of a feed that is about to be erased. Throws `object_in_use` if there are
/// too many for one transaction.
void retire_changes(sql_transaction& transaction, schema::table_descriptor const& table);
/// Erases the past definitions and retired changes that no slot needs.
void purge_slot_history(sql_transaction& transaction);

}  // namespace phantomdb::exec
