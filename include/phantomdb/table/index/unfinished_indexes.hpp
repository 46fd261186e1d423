/// @file Defines the records of indexes whose entries are in the store before the catalog names them (sql/define/index_build.hpp).
#pragma once

#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/slice.hpp>

#include <set>
#include <string>

namespace phantomdb::exec {

inline std::string unfinished_index_key(schema::object_id index) {
    return storage::object_prefix(schema::unfinished_indexes_id) + storage::object_prefix(index);
}

/// CREATE INDEX CONCURRENTLY holds this lock from its start. Other DDL shares it before it locks the table, and so waits
/// without blocking writers or the end of the build.
inline std::string concurrent_build_lock_key(schema::object_id table) { return unfinished_index_key(table) + 'c'; }

/// Those that have one, as `view` sees it.
template <class View>
std::set<schema::object_id> unfinished_indexes(View const& view) {
    std::set<schema::object_id> found;
    auto scan = view.scan(storage::object_prefix(schema::unfinished_indexes_id),
                          storage::object_end(schema::unfinished_indexes_id));
    storage::slice record;
    while (scan.next(record)) found.insert(storage::object_of(record.key.substr(schema::id_bytes)));
    return found;
}

}  // namespace phantomdb::exec
