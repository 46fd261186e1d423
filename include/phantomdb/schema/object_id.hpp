/// @file Defines the IDs and kinds of catalog objects.
///
/// Object ids are unique in a data directory; ids below 16384 belong to the system. The id of a table or index is the
/// prefix of its keys in the store.
#pragma once

#include <cstdint>
#include <string_view>

namespace phantomdb::schema {

using object_id = std::uint32_t;
inline constexpr object_id first_user_id = 16384;
/// The role that every database's owner belongs to, and nobody else: `pg_database_owner`. It owns the schemas `public`.
inline constexpr object_id database_owner_role = 6171;

/// The kinds of catalog records, as they stand in the keys of the store.
enum class record_kind : char {
    header = 'H',
    database = 'D',
    schema = 'S',
    table = 'T',
    view = 'V',
    sequence = 'Q',
    type = 'Y',
    routine = 'F',
    operator_ = 'O',
    ts_dictionary = 'W',
    ts_configuration = 'X',
    role = 'R'
};

/// How SQL speaks of a kind of object.
struct kind_terms {
    std::string_view word;       ///< in messages
    char letter = 0;             ///< which rights there are, as pg_default_acl says it; 0: none
    object_id system_table = 0;  ///< which lists the objects: `classid` in pg_depend
};
inline constexpr object_id pg_type_id = 1247, pg_class_id = 1259, pg_authid_id = 1260, pg_database_id = 1262,
                           pg_namespace_id = 2615;

}  // namespace phantomdb::schema
