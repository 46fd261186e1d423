/// @file Defines the locks of whole tables, by which definitions and changes of rows keep out of each other's way.
#pragma once

#include <phantomdb/schema/store_keys.hpp>

#include <string>

namespace phantomdb::exec {

/// The key that stands for a table among the locks of transactions. Who changes rows takes it as `key_share`, who changes the
/// definition as `update`.
inline std::string table_lock_key(schema::object_id table) {
    std::string key;
    schema::append_id(key, schema::lock_names_id);
    schema::append_id(key, table);
    return key;
}

}  // namespace phantomdb::exec
