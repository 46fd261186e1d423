/// @file Declares the functions of query/function_information_list.hpp. Private to the library.
#pragma once

#include <phantomdb/sql/session/core.hpp>

#include <span>

namespace phantomdb::sql {

/// The text of the result is in `memory`.
nullable_datum call_information_function(session_core& session, function_id which,
                                         std::span<nullable_datum const> arguments, arena& memory);

}  // namespace phantomdb::sql
