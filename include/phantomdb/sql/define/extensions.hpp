/// @file Defines the statements about extensions (catalog/extension_list.hpp). Private to the library.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql {

class session_context;

namespace ddl {

struct dropped_object;

/// Runs CREATE, ALTER, DROP or COMMENT ON EXTENSION and returns the command tag. An extension belongs to the owner of
/// its database.
std::string define_extension(session_context& session, ast node);

void remove_extension(session_context& session, dropped_object const& extension);

}  // namespace ddl
}  // namespace phantomdb::sql
