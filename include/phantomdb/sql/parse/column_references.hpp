/// @file Declares which columns an expression or an index refers to.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Names of the columns a parse tree refers to, each once.
std::vector<std::string> referenced_columns(ast tree);
/// The columns in keys, expressions, INCLUDE and the predicate, rising.
std::vector<std::int16_t> columns_used(schema::table_descriptor const& table, schema::index_descriptor const& index);

}  // namespace phantomdb::sql
