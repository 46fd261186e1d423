/// @file Defines `stored_predicate`, the form in which the catalog keeps the predicate of a `check_constraint` or a `partial` index.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/query/text_uses.hpp>
#include <phantomdb/schema/table.hpp>
#include <phantomdb/schema/table_descriptor.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::detail {

/// SQL reads `text`, and programs without SQL run `code`.
struct stored_predicate {
    /// `columns` has the stored ordinal of each member. Throws `feature_not_supported` if the predicate reads an enum column.
    stored_predicate(schema::table_descriptor const& table, table_shape const& shape, array_view<std::int16_t> columns,
                     array_view<query::term> predicate);

    /// Whether `other` is the same predicate, apart from parentheses and the widths of constants.
    bool is_same_as(schema::expression_code const& other) const;

    std::string text;
    schema::expression_code code;
    std::vector<query::text_uses> text_uses;  ///< as `query_text_uses::list` returns them, but never empty
};

/// Compares two expressions as `stored_predicate::is_same_as` does.
bool is_same_code(schema::expression_code const& a, schema::expression_code const& b);

}  // namespace phantomdb::detail
