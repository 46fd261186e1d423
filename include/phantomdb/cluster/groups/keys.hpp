/// @file Defines the keys that Raft groups keep about themselves. docs/internals/groups.md describes the protocol.
///
/// In the root group:
///
///     18 · 'b'                                →  the oracle's bound: no time above it has been issued
///     18 · 'm' · 'd' · u32 group              →  nothing: the surplus group has no records of change feeds left
///     18 · 'm' · 'g' · u32 group              →  `group_record`
///     18 · 'm' · 'o' · u32 object             →  `object_rule`
///     18 · 'm' · 'r' · u32 group              →  the Raft IDs of its retired replicas, if it has any
///     18 · 'm' · 's' · u64 shard              →  `group_shard`
///     18 · 'n' · 'g' or 's'                   →  the last number that was given to a group, or to a shard
///     18 · 'y' · u32 table                    →  nothing: writers of this table raise the schema version
///
/// In every group:
///
///     18 · 'k'                                →  the token of the mover that has claimed the group
///     18 · 'p' · u64 process · u64 number     →  `commit_record`, of a transaction in several groups
///     18 · 't'                                →  the time of this entry and of those that follow it
///     18 · 'v'                                →  the schema version, which rises with each DDL commit
///     18 · 'w' · u64 shard                    →  the generation of a shard that the group owns
///     18 · 'x' · u64 process                  →  the greatest commit number whose record expired without a report
///
/// Only as locks, and except for the first only in the root group:
///
///     18 · 'f'                                   no commit writes to change feeds in the group while it is exclusive
///     18 · 'g'                                   no group is added or removed while it is shared
///     18 · 'u' · u32 object                      the object is not placed while it is shared
///
/// Numbers are big-endian. Backups use 18 · 'a' and 18 · 's' (single_store.hpp), and a restore uses 18 · 'h'.
/// rebuild_record.hpp has more keys below 18 · 'n'.
#pragma once

#include <phantomdb/cluster/groups/group_id.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/schema/saga_keys.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::cluster {

/// A time is about the microseconds since 1970. Only the oracle makes new ones. The snapshot at T consists of the
/// commits with times below T.
using group_time = std::uint64_t;
inline constexpr group_time newest_time = ~group_time{0};

enum class group_key_kind : char {
    bound = 'b',
    feed_writers = 'f',
    group_list = 'g',
    move_token = 'k',
    map = 'm',
    last_number = 'n',
    commit_record = 'p',
    time = 't',
    unplaced = 'u',
    schema_version = 'v',
    ownership = 'w',
    expired_commits = 'x',
    everywhere = 'y'
};

inline std::string group_key(group_key_kind kind) {
    return storage::object_prefix(schema::group_records_id) + static_cast<char>(kind);
}
inline bool has_kind(std::string_view key, group_key_kind kind) {
    return key.size() > schema::id_bytes && key[schema::id_bytes] == static_cast<char>(kind) &&
           storage::object_of(key) == schema::group_records_id;
}

inline std::string big_endian(std::uint64_t number) {
    std::string bytes;
    mvcc::append_big_endian(bytes, number);
    return bytes;
}
/// Returns the number under `key`, or 0 if there is none.
template <class Snapshot>
std::uint64_t stored_number(Snapshot const& snapshot, std::string_view key) {
    auto const stored = snapshot.get(key);
    return stored ? mvcc::load_big_endian<std::uint64_t>(stored->value) : 0;
}

inline std::string ownership_key(std::uint64_t shard) {
    return group_key(group_key_kind::ownership) + big_endian(shard);
}
inline std::string unplaced_lock_key(std::uint32_t object) {
    return group_key(group_key_kind::unplaced) + storage::object_prefix(object);
}

/// A hand-over erases this key in the groups that objects leave by a new rule. SERIALIZABLE validates it as a read,
/// because no ownership row changes then.
inline std::string rule_change_key() { return group_key(group_key_kind::unplaced); }

/// A commit that has such a notice raises the schema version in every group. Object 0 stands for DDL on no table.
inline std::string definition_notice(std::uint32_t object) {
    return mvcc::notice_prefix(mvcc::notice_kind::definition) + storage::object_prefix(object);
}
inline std::string table_lock_notice(std::uint32_t table) {
    return mvcc::notice_prefix(mvcc::notice_kind::table_lock) + storage::object_prefix(table);
}

/// Returns whether the key belongs to a table or an index, or is a chunk of a large value.
inline bool is_user_key(std::string_view key) { return storage::object_of(key) >= schema::first_user_id; }
/// Returns whether the map can give the key to another group than the root.
inline bool is_placeable(std::string_view key) { return is_user_key(key) || schema::is_saga_record(key); }

/// Returns whether the key is of a kind that clients change in their transactions although it is in no table.
inline bool is_client_record(std::string_view key) {
    switch (storage::object_of(key)) {
        case schema::transaction_outcomes_id:
        case schema::sagas_id:
        case mvcc::feed_records_id:
        case schema::replication_slots_id:
        case schema::large_objects_id:
        case schema::origins_and_epochs_id: return true;
        default: return false;
    }
}

/// Names a commit in several groups.
struct commit_id {
    std::uint64_t process = 0;  ///< It differs with each start of the session's node.
    std::uint64_t number = 0;

    std::string bytes() const { return big_endian(process) + big_endian(number); }
    std::string record_key() const { return group_key(group_key_kind::commit_record) + bytes(); }
    std::string expiry_key() const { return group_key(group_key_kind::expired_commits) + big_endian(process); }
    /// Returns its name among the prepared transactions of a shard.
    std::string held_name() const { return '\0' + bytes(); }
    static commit_id of_record(std::string_view key) {
        return {mvcc::load_big_endian<std::uint64_t>(key, schema::id_bytes + 1),
                mvcc::load_big_endian<std::uint64_t>(key, schema::id_bytes + 9)};
    }

    friend auto operator<=>(commit_id const&, commit_id const&) = default;
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & process & number;
    }
};

}  // namespace phantomdb::cluster
