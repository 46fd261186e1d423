/// @file Defines how columns become reservable, and which definitions a table with such columns refuses.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <string>

namespace phantomdb::sql {
class session_context;
}

namespace phantomdb::sql::ddl {

/// ALTER TABLE … ALTER COLUMN … SET (…) or RESET (…), for a table that is locked. Returns false if there are other options, too.
bool set_reservable(session_context& session, schema::object_id table, std::string const& column, ast_list options,
                    bool resets);

/// Throws 0A000 where something of the table keeps amounts from being added to its reservable columns. Its rules have their codes.
void check_reservable(schema::table_descriptor const& table);

}  // namespace phantomdb::sql::ddl
