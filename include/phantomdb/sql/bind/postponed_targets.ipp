/// @file Implements the entries of a select list that are computed after ORDER BY and DISTINCT ON have seen the others.
///
/// As in PostgreSQL, these are the volatile ones and those that return sets, unless they are keys themselves. So DISTINCT ON keeps all
/// rows of a set-returning call, and `nextval` numbers the rows in their final order and skips none for dropped rows.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>
#include <cstddef>
#include <vector>

namespace phantomdb::sql {

/// Replaces `targets` by what has to be computed before the sort: a NULL for each of the `postponed` ones, and behind all others the
/// columns of `relation` that these read.
void binding::carry_inputs(node relation, std::vector<target>& targets, std::vector<std::size_t> const& postponed) {
    plan::source_set const inputs = plan::visible(q_.view(), relation);
    std::size_t const first = targets.size();
    auto const carry = [&](node e) {
        if (expr(e).kind != query::expression_kind::column || !inputs.has(expr(e).source)) return false;
        auto const is_same = [&](target const& other) { return equal(other.value, e); };
        if (std::none_of(targets.begin() + static_cast<std::ptrdiff_t>(first), targets.end(), is_same))
            targets.push_back({"", e});
        return false;
    };
    for (std::size_t const i : postponed) {
        node const value = std::exchange(targets[i].value, add_null({type_id::boolean}));
        contains(value, carry);
        for (std::size_t const call : pending_set_calls({value}))
            relation_contains(scope_->set_calls[call].scan, carry);
    }
}

/// Makes `targets` read `rows`, whose columns are `carried`, and adds the set-returning calls that they wait for.
node binding::over_carried(bound_rows const& rows, std::vector<target> const& carried, std::vector<target>& targets,
                           std::vector<std::size_t> const& postponed) {
    replacement const replace = [&](node e) {
        for (std::size_t i = targets.size(); expr(e).kind == query::expression_kind::column && i < carried.size();
             ++i) {
            query::expression const& input = expr(carried[i].value);
            if (input.source == expr(e).source && input.column == expr(e).column)
                return column_of(rows.source, static_cast<int>(i), expr(e).position);
        }
        return none;
    };
    // As in PostgreSQL, an expression that repeats a volatile key reads that key's value.
    replacement const reuse_key = [&](node e) {
        for (std::size_t i = 0; i < targets.size(); ++i) {
            if (plan::is_volatile(q_.view(), carried[i].value) && equal(carried[i].value, e))
                return column_of(rows.source, static_cast<int>(i), expr(e).position);
        }
        return expr(e).relation != none ? e : none;
    };
    std::vector<node> values;
    for (std::size_t i = 0; i < targets.size(); ++i) {
        bool const is_postponed = std::ranges::count(postponed, i) != 0;
        values.push_back(is_postponed ? rewritten(rewritten(targets[i].value, reuse_key), replace)
                                      : column_of(rows.source, static_cast<int>(i)));
        targets[i].value = values.back();
    }
    for (std::size_t const call : pending_set_calls(values)) rewrite_relation(scope_->set_calls[call].scan, replace);
    return with_set_calls(rows.relation, values);
}

/// Puts the select list and the LIMIT over `relation`. The rows that OFFSET skips have their side effects too, as in PostgreSQL.
bound_rows binding::limited_output(node relation, std::vector<target> const& targets, node count, node offset,
                                   bool with_ties) {
    auto const has_effects = [&](target const& each) {
        return !each.hidden && plan::expression_has_side_effects(q_.view(), each.value);
    };
    if (offset == none || with_ties || std::ranges::none_of(targets, has_effects))
        return projected(limited(relation, count, offset, with_ties), targets, "");
    bound_rows rows = projected(relation, targets, "");
    rows.relation = limited(rows.relation, count, offset, false);
    return rows;
}

}  // namespace phantomdb::sql
