/// @file Defines the stored form of replication origins. Private to the library.
///
///     17 · 'o' · ID               →  name
///     17 · 'n' · name                This key is only locked.
///     11 · 0 · 'v' · 'o' · ID     →  local commit time · remote LSN
///
/// The progress is among the keys of feeds, because a commit writes its time there (mvcc/feed_records.hpp).
#pragma once

#include <phantomdb/table/feed/slot_records.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace phantomdb::sql::replication {

using origin_id = std::uint16_t;

/// It ends the range of keys, and no origin has it.
inline constexpr origin_id origin_id_limit = UINT16_MAX;

struct origin_progress {
    mvcc::commit_time local_time = 0;
    std::uint64_t remote_lsn = 0;

    exec::logical_lsn local_lsn() const { return local_time == 0 ? 0 : local_time + 1; }
};

inline std::string origin_key(origin_id id) {
    std::string key = storage::object_prefix(schema::origins_and_epochs_id) + 'o';
    mvcc::append_big_endian(key, id);
    return key;
}

inline std::string origin_name_lock(std::string_view name) {
    return (storage::object_prefix(schema::origins_and_epochs_id) + 'n').append(name);
}

inline std::string origin_progress_key(origin_id id) {
    std::string key = mvcc::feed_prefix(0, mvcc::feed_part::versions) + 'o';
    mvcc::append_big_endian(key, id);
    return key;
}

inline origin_id origin_in_key(std::string_view key) {
    return mvcc::load_big_endian<origin_id>(key, key.size() - sizeof(origin_id));
}

inline std::map<origin_id, std::string> stored_origins(exec::sql_view const& view) {
    std::map<origin_id, std::string> names;
    auto scan = view.scan(origin_key(0), origin_key(origin_id_limit));
    for (storage::slice entry; scan.next(entry);) names.emplace(origin_in_key(entry.key), entry.value);
    return names;
}

/// Returns the origins that have been set up or advanced. `max_replication_slots` limits their number.
inline std::map<origin_id, origin_progress> stored_progress(exec::sql_view const& view) {
    std::map<origin_id, origin_progress> progress;
    auto scan = view.scan(origin_progress_key(0), origin_progress_key(origin_id_limit));
    for (storage::slice entry; scan.next(entry);) {
        progress[origin_in_key(entry.key)] = {
            mvcc::load_big_endian<mvcc::commit_time>(entry.value),
            mvcc::load_big_endian<std::uint64_t>(entry.value, sizeof(mvcc::commit_time))};
    }
    return progress;
}

inline void put_progress(exec::sql_transaction& transaction, origin_id id, origin_progress progress) {
    std::string record;
    mvcc::append_big_endian(record, progress.local_time);
    mvcc::append_big_endian(record, progress.remote_lsn);
    transaction.put(origin_progress_key(id), record);
}

}  // namespace phantomdb::sql::replication
