/// @file Declares the statements about databases. Private to the library.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <string>
#include <string_view>

namespace phantomdb::sql {
class session_context;
}

namespace phantomdb::sql::ddl {

std::string create_database(session_context& session, ast node, std::string_view text);
/// IS_TEMPLATE, ALLOW_CONNECTIONS, CONNECTION LIMIT and SET TABLESPACE.
std::string alter_database(session_context& session, ast node, std::string_view text);
std::string drop_database(session_context& session, ast node);

/// Adds `database`, which has its id, with the objects and rows of `model` as the statement's snapshot has them. Finishes the session's edit.
void copy_database(session_context& session, schema::database_descriptor const& model,
                   schema::database_descriptor database);

}  // namespace phantomdb::sql::ddl
