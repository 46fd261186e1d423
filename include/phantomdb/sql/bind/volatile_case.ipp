/// @file Implements `CASE random() WHEN …`, whose subject must be computed once for all of its comparisons.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <cstddef>
#include <vector>

namespace phantomdb::sql {

/// Where the subject is volatile, makes all `conditions` calls with the same first argument, and returns true. The executor
/// computes that argument once (exec/vector/case_subject.hpp). Throws `feature_not_supported` if the comparisons have no such form.
bool binding::share_subject(node subject, std::vector<node> const& values, std::vector<node>& conditions) {
    if (conditions.size() < 2 || !plan::calls_volatile_function(q_.view(), subject)) return false;
    auto const require = [&](bool holds) {
        if (holds) return;
        throw at(error(errc::feature_not_supported, "CASE with a volatile subject does not support values of this type")
                     .with_hint("Compute the subject in a subquery in FROM, or in a variable."),
                 location_of(subject));
    };
    std::vector<node> operands{subject};
    operands.insert(operands.end(), values.begin(), values.end());
    auto const common = try_common_type(operands);
    require(common.has_value());
    sql_type const wanted = meant_by(*common, operands);
    for (node& one : operands) require((one = coerce(one, wanted, coercion::implicit)) != none);
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        conditions[i] = operation("=", operands[0], operands[i + 1], -1);
        require(expr(conditions[i]).kind == query::expression_kind::call && expr(conditions[i]).arguments.count == 2);
    }
    return true;
}

}  // namespace phantomdb::sql
