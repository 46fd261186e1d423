/// @file Declares the statements about composite types, and what other definitions have to respect of them and of row types.
#pragma once

#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {
class session_context;
}

namespace phantomdb::sql::ddl {

/// Runs CREATE TYPE … AS (…), or an ALTER TYPE of attributes, and returns the command tag.
std::string define_composite(session_context& session, ast node, std::string_view text);

/// 42P16 for a column of anonymous records or `void`, and for one that would make the type `owner` a member of itself.
void require_storable(session_context& session, schema::column_descriptor const& column, schema::object_id owner);

/// 0A000 while a column of a table holds values of the type within records or arrays, which nothing rewrites or checks again.
void require_not_nested(session_context& session, schema::object_id type);
/// Before an attribute or column goes or gets another type: 0A000 while stored values or rules know the type's fields by their places.
void require_movable_fields(session_context& session, schema::object_id type);
/// Before an attribute goes from stored values, too: locks and gives the tables whose rows or rules have the type's fields. 0A000 while a
/// rule of a domain has them.
std::vector<schema::object_id> lock_tables_with_fields(session_context& session, schema::object_id type);
/// After the fields of a type have changed: 0A000 if a view or rule cannot be bound any more, or gives other columns.
void check_uses_of_fields(session_context& session, schema::object_id type);

/// Before a table or view gets another name or schema: writes it into the definitions that name the row type.
void rename_row_type(session_context& session, schema::object_id relation, std::string const& qualified_name);

void remove_attribute(session_context& session, schema::object_id type, std::string const& name);

}  // namespace phantomdb::sql::ddl
