/// @file Defines `dynamic_bounds`, the expressions that bound an access path of a run-time plan.
#pragma once

#include <phantomdb/exec/vector/dynamic_expression.hpp>
#include <phantomdb/table/scan_bounds.hpp>

#include <optional>
#include <vector>

namespace phantomdb::exec {

/// Bounds of an access path, evaluated for one row of a chunk (or for none, when they use no columns).
struct dynamic_bounds {
    expression_row equal;
    any_expression lower, upper;
    bool lower_inclusive = false, upper_inclusive = false;
    pattern_kind pattern = pattern_kind::absent;
    std::uint32_t null_keys = 0;
    column_vector lower_input{}, upper_input{};
    /// The value of the column after `equal`, where a scan is for several (`listed_scan`).
    std::optional<nullable_datum> one_of;
    /// Conditions without columns. Where one does not hold nothing is read, nor are the bounds computed, which it may guard:
    /// `$1 <> 0 and id = 100 / $1`.
    std::vector<expression_row> guards;
    search_request search;

    void prepare(dynamic_context& context, chunk const& rows) {
        search.context = &context.call;
        equal.prepare(context, rows);
        if (lower) lower_input = lower->evaluate(context, rows);
        if (upper) upper_input = upper->evaluate(context, rows);
    }
    scan_bounds at(std::size_t row) {
        scan_bounds made;
        made.equal = equal.get(row);
        made.search = &search;
        if (one_of) {
            prefix_.assign(made.equal.begin(), made.equal.end());
            prefix_.push_back(*one_of);
            made.equal = prefix_;
        }
        if (lower) made.lower = cell_at(lower_input, row);
        if (upper) made.upper = cell_at(upper_input, row);
        made.lower_inclusive = lower_inclusive;
        made.upper_inclusive = upper_inclusive;
        made.pattern = pattern;
        made.null_keys = null_keys;
        return made;
    }
    bool may_read(dynamic_context& context) {
        chunk one;
        one.count = 1;
        for (expression_row& guard : guards) {
            guard.prepare(context, one);
            nullable_datum const held = guard.get(0)[0];
            if (held.null || held.value.i == 0) return false;
        }
        return true;
    }
    scan_bounds evaluate(dynamic_context& context) {
        if (!may_read(context)) {  // no key equals null
            scan_bounds nothing;
            prefix_.assign(1, {});
            nothing.equal = prefix_;
            return nothing;
        }
        chunk one;
        one.count = 1;
        prepare(context, one);
        return at(0);
    }

private:
    std::vector<nullable_datum> prefix_;
};

}  // namespace phantomdb::exec
