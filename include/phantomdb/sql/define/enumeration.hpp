/// @file Defines how types made by CREATE TYPE … AS ENUM are found by name, and the statements that change them.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/catalog_enums.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/value/object_names.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

class session_context;

using schema::catalog_enums;

namespace ddl {

std::string create_enum(session_context& session, ast node, std::string_view text);
/// ADD VALUE and RENAME VALUE.
std::string alter_enum(session_context& session, ast node);
std::string rename_type(session_context& session, ast_list parts, std::string to);
std::string move_type(session_context& session, ast_list parts, std::string_view schema);
/// Writes what a type is called from now on into the rules of tables and the queries of views that name it. Before it is changed.
void rename_type_in_texts(session_context& session, schema::type_descriptor const& from,
                          schema::type_descriptor const& to);
void comment_on_type(session_context& session, ast_list parts, std::string comment);
/// 42710 for a name that a type or relation of the schema has.
void refuse_taken_type(session_context& session, schema::object_id schema, std::string const& name);
/// The type that a statement names; null for one that is built in. 42704.
std::shared_ptr<schema::type_descriptor const> made_type_named(session_context& session, ast_list parts);
/// The type that a statement changes. 42704; 42501 unless the session acts for its owner or, `to_drop` it, for that of its schema.
std::shared_ptr<schema::type_descriptor const> type_named(session_context& session, ast_list parts,
                                                          bool to_drop = false);

}  // namespace ddl
}  // namespace phantomdb::sql
