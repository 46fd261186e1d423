/// @file Declares CREATE TYPE … AS RANGE, and how calls find the constructors of such types.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

class session_core;

/// The range or multirange type that a call of this name constructs; null for other names. A constructor has its type's name.
std::shared_ptr<schema::type_descriptor const> find_constructed_range(name_space const& names,
                                                                      std::vector<std::string_view> const& parts);

namespace ddl {

std::string create_range(session_core& session, ast node, std::string_view text);

/// The name in a node of `walk`, if the node could name `type`: as a type, or as its constructor.
std::vector<std::string_view> possible_type_name(schema::type_descriptor const& type, std::string_view kind, ast node);

}  // namespace ddl
}  // namespace phantomdb::sql
