/// @file Declares the SQL functions of large objects.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <span>

namespace phantomdb::sql {

constexpr bool uses_large_objects(function_id which) {
    return which >= function_id::lo_create && which <= function_id::lo_get_part;
}
constexpr bool writes_large_objects(function_id which) {
    return uses_large_objects(which) && which < function_id::lo_open;
}

/// Calls a function of query/function_large_object_list.hpp. The bytes of its result are in `memory`.
nullable_datum call_large_object_function(session_core& session, function_id which,
                                          std::span<nullable_datum const> arguments, arena& memory);

}  // namespace phantomdb::sql
