/// @file Declares CREATE TYPE … AS RANGE.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

class session_context;

namespace ddl {

std::string create_range(session_context& session, ast node, std::string_view text);

/// The name in a node of `walk`, if the node could name `type`: as a type, or as its constructor.
std::vector<std::string_view> possible_type_name(schema::type_descriptor const& type, std::string_view kind, ast node);

}  // namespace ddl
}  // namespace phantomdb::sql
