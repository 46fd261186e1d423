/// @file Defines CREATE, ALTER, COMMENT ON and DROP STATISTICS. Private to the library.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

namespace phantomdb::sql::ddl {

/// Runs CREATE, ALTER, COMMENT ON or DROP STATISTICS and returns the command tag.
std::string define_statistics(session_context& session, ast node, std::string_view text);

/// LIKE … INCLUDING STATISTICS: gives `table` a copy of an object, whose columns are ordinals of `table` already.
void copy_statistics(session_context& session, schema::table_descriptor& table, schema::statistics_descriptor object);

/// Does nothing if the object has gone with its table or a column.
void remove_statistics(session_context& session, schema::object_id id);

}  // namespace phantomdb::sql::ddl
