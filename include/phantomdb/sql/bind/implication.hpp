/// @file Defines when expressions over one row are the same, and when a condition implies the predicate of an index.
#pragma once

#include <phantomdb/schema/expression_code.hpp>

#include <span>

namespace phantomdb::sql {

/// But for casts between text and varchar. What a code cannot say is the same as nothing.
bool is_same_expression(schema::expression_code const& a, schema::expression_code const& b);

/// True only if `predicate` holds for every row for which all of `conditions` do. False also where that was not found out.
bool implies(std::span<schema::expression_code const> conditions, schema::expression_code const& predicate);

}  // namespace phantomdb::sql
