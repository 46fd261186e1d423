/// @file Implements `CASE random() WHEN …`, whose subject must be computed once for all of its comparisons.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Where the subject is volatile, replaces `subject = a`, `subject = b`, … by `n = 1`, `n = 2`, … and returns true. The executors
/// compute n, the place of the subject among the values, once. Throws `feature_not_supported` where that would give
/// another result or other side effects than comparing the values in turn.
bool binding::number_branches(node subject, std::vector<node>& conditions) {
    if (conditions.size() < 2 || !plan::calls_volatile_function(q_.view(), subject)) return false;
    std::vector<node> values{subject};
    for (node const test : conditions) values.push_back(argument(test, 1));
    auto const common = try_common_type(values);
    auto const refuse = [&](std::string const& what) {
        throw at(error(errc::feature_not_supported, "CASE with a volatile subject does not support " + what)
                     .with_hint("Compute the subject in a subquery in FROM, or in a variable."),
                 location_of(subject));
    };
    if (!common) refuse("values of this type");
    auto const has_effects = [&](node value) { return plan::expression_has_side_effects(q_.view(), value); };
    if (std::any_of(values.begin() + 1, values.end(), has_effects)) refuse("volatile functions in WHEN");
    sql_type const wanted = meant_by(*common, values);
    for (node& one : values) {
        if ((one = coerce(one, wanted, coercion::implicit)) == none) refuse("values of this type");
    }
    subject = std::exchange(values[0], add_null(wanted));          // a NULL subject finds this, and no WHEN NULL
    if (is_array(*common) || !is_known_type(array_of(*common))) {  // No array can hold these, but a record can.
        subject = inline_expression("ROW(arg1)", {subject});
        for (node& one : values) one = inline_expression("ROW(arg1)", {one});
    }
    node const number = inline_expression("nullif(pg_catalog.array_position(arg1, arg2) - 1, 0)",
                                          {function_call(function_id::array_of_elements, values, -1), subject});
    std::int64_t place = 0;
    for (node& test : conditions) test = operation("=", number, add_literal({type_id::int4}, datum{++place}, -1), -1);
    return true;
}

}  // namespace phantomdb::sql
