/// @file Defines how the catalog lies in the store: one record an object, under keys that begin with the catalog's own id.
///
///     key     u32 big-endian `catalog_records_id` · kind (`record_kind`, a letter) · u32 big-endian object id
///     value   schema/catalog_archive.hpp of the descriptor; for the header (id 0): `catalog_header`
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::schema {

/// What is true of the whole catalog.
struct catalog_header {
    std::uint64_t version = 1;  ///< grows with every change that is committed
    object_id next_id = first_user_id;

    template <class Archive>
    void serialize(Archive& a, unsigned) {
        a & version & next_id;
    }
};

inline std::string record_key(record_kind kind, object_id id) {
    std::string key;
    append_id(key, catalog_records_id);
    key.push_back(static_cast<char>(kind));
    append_id(key, id);
    return key;
}

/// The record of an object of `from`, or nothing if it is not there (any more).
std::optional<std::string> record_of(catalog const& from, record_kind kind, object_id id);

/// Puts the object of a record into `into`. Headers are passed over. Throws data_corrupted for damaged bytes.
void load_record(catalog_edit& into, std::string_view key, std::string_view bytes);

}  // namespace phantomdb::schema
