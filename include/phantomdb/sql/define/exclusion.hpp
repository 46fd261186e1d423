/// @file Declares how EXCLUDE clauses become indexes. Private to the library.
#pragma once

#include <phantomdb/sql/define/index_definition.hpp>

namespace phantomdb::sql::ddl {

/// Returns the index of the constraint, without an ID and a name. The table must be in the session's edit.
schema::index_descriptor read_exclusion(session_context& session, schema::table_descriptor const& table, ast constraint,
                                        std::string_view text);

/// Throws `wrong_object_type`, `undefined_function` or `feature_not_supported` unless a bound index can enforce its
/// exclusion operators.
void check_exclusion_operators(schema::table_descriptor const& table, schema::index_descriptor const& index);

}  // namespace phantomdb::sql::ddl
