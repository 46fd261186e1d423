/// @file Defines how SQL writes types: `TypeName` nodes to `sql_type`.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// The type a `TypeName` node means. 42704 for an unknown name, 22023 for impossible modifiers; errors have
/// their position in `text`.
/// `names`: where types that the catalog has are looked up.
sql_type type_of(ast type_name, std::string_view text, name_space const* names = nullptr);

}  // namespace phantomdb::sql
