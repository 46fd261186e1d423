/// @file Defines `checked_regex`, the bound of an index scan for a regular expression.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/functions/regex.hpp>

namespace phantomdb::exec {

/// Returns its operand. Throws `invalid_regular_expression` for it, which the filter would not do if the range is empty.
class checked_regex final : public dynamic_expression {
public:
    explicit checked_regex(any_expression pattern) : pattern_(std::move(pattern)) {}

    column_vector evaluate(dynamic_context& context, chunk const& rows) override {
        column_vector const patterns = pattern_->evaluate(context, rows);
        if (rows.count == 0) return patterns;
        nullable_datum const first =
            cell_at(patterns, rows.row(0));  // The planner takes no pattern that uses a column.
        if (!first.null) functions::text_matches(context.call, "", first.value.t);
        return patterns;
    }

private:
    any_expression pattern_;
};

}  // namespace phantomdb::exec
