/// @file Defines what rewrites ask of expressions and relations before they move them.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>

#include <algorithm>

namespace phantomdb::plan {

using query::join_kind;
using query::result_source;

/// Calls `on_relation(relation)` and `on_expression(number)` for everything in and below a relation or an expression, subqueries included.
/// The calls may change nodes, but add none.
template <class OnRelation, class OnExpression>
class deep_walk {
public:
    constexpr deep_walk(query_view query, OnRelation on_relation, OnExpression on_expression)
        : q_(query), on_relation_(on_relation), on_expression_(on_expression) {}

    constexpr void from_relation(node number) {
        check_cancelled();
        auto const visit = [&](relation const& r) {
            on_relation_(r);
            for_each_expression(q_, r, [&](node e) { from_expression(e); });
        };
        for_each_relation(q_, number, visit, seen_);
    }
    constexpr void from_expression(node number) {
        expression const& e = q_.expressions[number];
        for_each_operand(q_, e, [&](node operand) { from_expression(operand); });
        if (e.relation != none) from_relation(e.relation);
        on_expression_(number);
    }

private:
    query_view q_;
    OnRelation on_relation_;
    OnExpression on_expression_;
    common_tables_seen seen_;
};

/// A walk that calls `visit(number)` for each expression that is a column.
template <class Visit>
constexpr auto column_walk(query_view const& q, Visit visit) {
    auto const on_expression = [expressions = q.expressions, visit](node e) {
        if (expressions[e].kind == expression_kind::column) visit(e);
    };
    return deep_walk(q, [](relation const&) {}, on_expression);
}

/// Whether `test` holds for any relation in or below `number`, subqueries included.
template <class Test>
constexpr bool has_relation(query_view const& q, node number, Test test) {
    bool found = false;
    deep_walk(q, [&](relation const& r) { found = found || test(r); }, [](node) {}).from_relation(number);
    return found;
}

constexpr bool changes_or_locks(relation const& r) { return r.target != none || r.kind == relation_kind::insert; }

/// Whether a relation does more than read, or gives other rows each time.
constexpr bool has_effects(query_view const& q, node number) {
    return has_relation(q, number, [&](relation const& r) {
        bool found = changes_or_locks(r);
        for_each_expression(q, r, [&](node e) { found = found || is_volatile(q, e); });
        return found;
    });
}

/// Whether an expression may be computed elsewhere, and more or less often than it was written.
constexpr bool is_movable(query_view const& q, node number) {
    return !is_volatile(q, number) && !has_subquery(q, number);
}

/// Nodes of an expression, without those of subqueries.
constexpr std::size_t size_of(query_view const& q, node number) {
    std::size_t size = 1;
    for_each_operand(q, q.expressions[number], [&](node operand) { size += size_of(q, operand); });
    return size;
}

/// Whether computing an expression raises no error, whatever its columns hold: it may be computed for rows that nobody asked about.
constexpr bool cannot_fail(query_view const& q, node number) {
    expression const& e = q.expressions[number];
    if (e.relation != none) return false;
    bool is_safe = true;
    if (e.kind == expression_kind::cast) {
        type_id const from = q.expressions[q.lists[e.arguments.first]].type.id;
        bool const widens = is_integer(from) && (e.type.id == type_id::numeric || e.type.id == type_id::float8);
        is_safe = without_relabels(q, number) != number || (e.type.modifier < 0 && (widens || from == e.type.id));
    } else if (e.kind == expression_kind::call || e.kind == expression_kind::array_test) {
        constexpr std::string_view comparisons[] = {"=", "<>", "<", "<=", ">", ">="};
        is_safe =
            holds_for_any(comparisons, [&](std::string_view name) { return name == signature_of(e.function).name; });
    }
    if (!is_safe) return uses(q, number).empty() && is_movable(q, number);  // a constant fails before any row
    for_each_operand(q, e, [&](node operand) { is_safe = is_safe && cannot_fail(q, operand); });
    return is_safe;
}

/// Whether an expression is `(a, b) IN (subquery)`, which is bound as `true = any (select <comparison> …)`.
constexpr bool is_row_membership(query_view const& q, expression const& test) {
    if (test.kind != expression_kind::quantified || test.flag || signature_of(test.function).name != "=") return false;
    node const operand = q.lists[test.arguments.first];
    return q.expressions[operand].type.id == type_id::boolean && literal_count(q, operand) == 1;
}

/// Whether `r` may stop reading its inputs before their end. `may_stop`: whether the reader of `r` may.
constexpr bool may_stop_inputs(relation const& r, bool may_stop) {
    switch (r.kind) {
        case relation_kind::limit: return true;
        case relation_kind::aggregate:
        case relation_kind::sort:
        case relation_kind::insert:
        case relation_kind::update:
        case relation_kind::erase: return false;
        default: return may_stop || r.join == join_kind::semi || r.join == join_kind::anti;
    }
}

/// Whether a recursion that gives rows to a relation may be stopped before its end: then it need not have one. A CTE is computed whole.
constexpr bool may_stop_recursion(query_view const& q, node number, bool may_stop) {
    if (number == none || q.relations[number].kind == relation_kind::common) return false;
    relation const& r = q.relations[number];
    if (r.kind == relation_kind::recursive && may_stop) return true;
    bool const below = may_stop_inputs(r, may_stop);
    return may_stop_recursion(q, r.left, below) || may_stop_recursion(q, r.right, below);
}

/// Whether the inputs of `r` must give exactly their columns, in their order. `is_positional`: whether `r` itself must. Other inputs are read by
/// source and column, and may have any number of sources.
constexpr bool has_positional_inputs(relation const& r, bool is_positional) {
    switch (r.kind) {
        case relation_kind::project:
        case relation_kind::aggregate:
        case relation_kind::update:
        case relation_kind::erase: return false;
        case relation_kind::set_operation:
        case relation_kind::common:
        case relation_kind::recursive:
        case relation_kind::insert: return true;
        case relation_kind::distinct: return is_positional || r.expressions.count == 0;
        default: return is_positional;
    }
}

}  // namespace phantomdb::plan
