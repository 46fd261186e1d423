/// @file Declares how bound expressions are translated into `schema::expression_code`, which needs no parser.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/schema/expression_code.hpp>

namespace phantomdb::query {

/// An expression over the columns of `source`. Other columns, parameters, subqueries and the rest of a huge expression become `beyond`.
schema::expression_code code_over_source(query_view const& q, node expression, node source);

/// The one column of a SELECT without FROM; the columns of the code are its parameters.
schema::expression_code code_over_parameters(query_view const& bound);

/// Returns the code that stands for an expression that only a session can evaluate.
schema::expression_code untranslatable_code();

}  // namespace phantomdb::query
