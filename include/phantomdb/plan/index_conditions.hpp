/// @file Defines which lists and ORs lead into an index: several values of one column, and bounds that all sides of an OR share.
#pragma once

#include <phantomdb/plan/access_path.hpp>

#include <optional>
#include <utility>

namespace phantomdb::plan {

/// `column in (…)`, `column = any (array)`, or equalities with one column on both sides of OR.
struct alternatives {
    node column = none;
    growing_array<node> values;
    bool in_array = false;  ///< the only value is an array of them

    /// How long an array is shows when the statement runs: 10 is a guess.
    constexpr double count() const { return in_array ? 10 : static_cast<double>(values.size()); }
};

/// Recognises several values of one column of `source`, under the conditions of `as_comparison`.
constexpr std::optional<alternatives> as_alternatives(query_view const& q, node conjunct, node source,
                                                      source_set const& unbound,
                                                      index_expressions const* computed = nullptr) {
    expression const& e = q.expressions[conjunct];
    alternatives made;
    if (e.kind == expression_kind::logical_or) {
        for (node i = 0; i < e.arguments.count; ++i) {
            node const part = q.lists[e.arguments.first + i];
            if (auto one = as_comparison(q, part, source, unbound)) {
                if (one->op != comparison::equal || (i > 0 && one->column != made.column)) return std::nullopt;
                made.column = one->column;
                made.values.push_back(one->bound);
                continue;
            }
            auto const several = as_alternatives(q, part, source, unbound);
            if (!several || several->in_array || (i > 0 && several->column != made.column)) return std::nullopt;
            made.column = several->column;
            made.values.append(several->values);
        }
        return made;
    }
    made.in_array = e.kind == expression_kind::array_test;
    if (e.flag || !(made.in_array || e.kind == expression_kind::in_list)) return std::nullopt;
    if (signature_of(e.function).name != "=") return std::nullopt;
    expression const& column = q.expressions[without_relabels(q, q.lists[e.arguments.first])];
    made.column = key_column(q, q.lists[e.arguments.first], source, computed);
    if (made.column == none) return std::nullopt;
    for (node i = 1; i < e.arguments.count; ++i) {
        node const value = q.lists[e.arguments.first + i];
        type_id const type = q.expressions[value].type.id;
        if (!seekable(column.type.id, made.in_array ? element_of(type) : type)) return std::nullopt;
        if (is_volatile(q, value) || uses(q, value).touches(unbound)) return std::nullopt;
        if (has_subquery(q, value) && !(made.in_array && uses(q, value).empty())) return std::nullopt;
        made.values.push_back(value);
    }
    return made;
}

/// The values of a conjunct that a plan has as its `any_of`, and the type of the key that they are for.
constexpr std::pair<alternatives, type_id> listed_values(query_view const& q, node conjunct, node source) {
    if (auto const list = as_alternatives(q, conjunct, source, {}))
        return {*list, q.columns_of(source)[static_cast<std::size_t>(list->column)].type.id};
    expression const& e = q.expressions[conjunct];  // IN or ANY over a computed key
    alternatives list;
    list.in_array = e.kind == expression_kind::array_test;
    for (node i = 1; i < e.arguments.count; ++i) list.values.push_back(q.lists[e.arguments.first + i]);
    return {list, q.expressions[without_relabels(q, q.lists[e.arguments.first])].type.id};
}

/// Whether two expressions are one, or the same parameter. Equal literals are not: the plan serves other literals, too.
constexpr bool same_value(query_view const& q, node a, node b) {
    expression const &x = q.expressions[a], &y = q.expressions[b];
    bool const constant = x.kind == expression_kind::parameter || x.kind == expression_kind::literal;
    return a == b || (constant && x.kind == y.kind && x.detail == y.detail && x.type == y.type);
}

/// What holds where one of two comparisons with the same value does.
constexpr comparison either_of(comparison a, comparison b) {
    using enum comparison;
    auto const is_below = [](comparison c) { return c == equal || c == less || c == less_equal; };
    auto const is_above = [](comparison c) { return c == equal || c == greater || c == greater_equal; };
    if (a == b) return a;
    if (is_below(a) && is_below(b)) return less_equal;
    return is_above(a) && is_above(b) ? greater_equal : no;
}

/// Adds the comparisons that hold wherever a condition does. Those that all sides of an OR have in common belong to no conjunct:
/// `(a, b) > ($1, $2)`, which stands here as `a > $1 or (a = $1 and b > $2)`, is true nowhere below `a = $1`.
constexpr void add_implied(query_view const& q, node condition, node source, source_set const& unbound,
                           growing_array<column_comparison>& into) {
    expression const& e = q.expressions[condition];
    if (e.kind == expression_kind::logical_and) {
        for (node part : q.list(e.arguments)) add_implied(q, part, source, unbound, into);
    } else if (e.kind != expression_kind::logical_or) {
        if (auto found = as_comparison(q, condition, source, unbound)) into.push_back(*found);
    } else {
        growing_array<column_comparison> common;
        for (node i = 0; i < e.arguments.count; ++i) {
            growing_array<column_comparison> here;
            add_implied(q, q.lists[e.arguments.first + i], source, unbound, here);
            if (i == 0) common = here;
            for (std::size_t k = common.size(); i > 0 && k-- > 0;) {
                comparison weakest = comparison::no;
                for (auto const& one : here) {
                    bool const same = one.column == common[k].column && same_value(q, one.bound, common[k].bound);
                    if (same && weakest == comparison::no) weakest = either_of(common[k].op, one.op);
                }
                common[k].op = weakest;
                if (weakest == comparison::no) common.erase_at(k);
            }
        }
        for (column_comparison one : common) {
            one.conjunct = none;
            into.push_back(one);
        }
    }
}

}  // namespace phantomdb::plan
