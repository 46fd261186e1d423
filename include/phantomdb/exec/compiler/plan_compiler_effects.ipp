/// @file Defines the part of `plan_compiler` for side effects: pacing (exec/vector/row_pacing.hpp), CTEs, and the locks of cursors.
#pragma once

#include <phantomdb/exec/vector/operators/common.hpp>
#include <phantomdb/exec/vector/operators/cursor_locks.hpp>
#include <phantomdb/exec/vector/operators/paused_common.hpp>
#include <phantomdb/exec/vector/operators/single_rows.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/plan/conjuncts.hpp>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::exec {

void plan_compiler::read_by_cursor(transaction_source transaction) {
    cursor_transaction_ = std::move(transaction);
    above_.limited = true;
}

void plan_compiler::pace(compiled& child) {
    child.run = detail::erased<single_rows>(none, std::move(child.run));
    child.scan = nullptr;
}

bool plan_compiler::needs_pacing(query::relation const& r) {
    if (!pacing_.has_side_effects() && !shares_subqueries(r)) return false;
    std::vector<node> computed;
    plan::for_each_expression(q_, r, [&](node e) { computed.push_back(e); });
    return shares_subqueries(r) || needs_pacing(computed);
}

/// `SET (a, b) = (SELECT …)` keeps the result of its subquery from one column to the next, which works for one row at a time.
bool plan_compiler::shares_subqueries(query::relation const& r) const {
    auto const is_shared = [](query::expression const& e) {
        return e.kind == query::expression_kind::scalar_subquery && e.flag;
    };
    return r.kind == query::relation_kind::update && r.expressions.count > 1 &&
           std::ranges::any_of(q_.expressions, is_shared);
}

/// PostgreSQL tests cheap conditions first, which decides for which rows the others are called. Policies stay in front.
std::size_t plan_compiler::move_side_effects_last(std::vector<node>& conjuncts) const {
    if (!pacing_.has_side_effects()) return conjuncts.size();
    std::vector<node> plain, others;
    auto const is_policy = [&](node c) {
        return std::ranges::any_of(q_.relations, [&](query::relation const& r) {
            return query::is_secured_scan(r) && std::ranges::count(plan::conjuncts_of(q_, r.checks), c) != 0;
        });
    };
    for (node const c : conjuncts)
        (plan::expression_has_side_effects(q_, c) && !is_policy(c) ? others : plain).push_back(c);
    std::ranges::copy(others, std::ranges::copy(plain, conjuncts.begin()).out);
    return plain.size();
}

/// PostgreSQL computes the assignments in the order of the table's columns.
std::pair<std::vector<std::size_t>, expression_row> plan_compiler::assignments(slice columns, slice values,
                                                                               output_layout const& in) {
    std::vector<std::size_t> ordinals(q_.list(columns).begin(), q_.list(columns).end());
    if (!pacing_.has_side_effects()) return {std::move(ordinals), row_of(q_.list(values), in)};
    std::vector<std::pair<std::size_t, node>> pairs;
    for (std::size_t i = 0; i < ordinals.size(); ++i) pairs.emplace_back(ordinals[i], q_.list(values)[i]);
    std::ranges::sort(pairs);
    std::vector<node> ordered;
    for (std::size_t i = 0; i < pairs.size(); ++i) ordinals[i] = pairs[i].first, ordered.push_back(pairs[i].second);
    return {std::move(ordinals), row_of(ordered, in)};
}

compiled plan_compiler::common_use(node number) {
    using query::relation_kind;
    query::relation const& r = q_.relations[plan_.nodes[number].relation];
    output_layout const layout = columns_of_source(r.source);
    node const body = plan_.subplan_of(r.left);
    bool const has_effects = pacing_.has_side_effects() && plan::relation_has_side_effects(q_, r.left) &&
                             !plan::has_relation(q_, r.left, plan::changes_rows);
    auto const is_use = [&](query::relation const& other) {
        return other.kind == relation_kind::common && other.left == r.left;
    };
    if (has_effects && !above_.reruns && std::ranges::count_if(q_.relations, is_use) == 1)
        return {detail::erased<streamed_common_rows>(number, compile(body).run), layout};
    // Without anything that could stop a use early, the first use reads all rows.
    auto const stops_input = [](query::relation const& part) {
        return part.kind == relation_kind::limit || (part.lateral && part.join != query::join_kind::inner);
    };
    auto const is_exists = [](query::expression const& e) { return e.kind == query::expression_kind::exists; };
    bool const may_pause = has_effects && (cursor_transaction_ || std::ranges::any_of(q_.expressions, is_exists) ||
                                           std::ranges::any_of(q_.relations, stops_input));
    auto& child = common_tables_[r.left];
    if (!child) {
        // A CTE is computed again for each outer row or round of a recursion that it reads.
        bool const reruns =
            pacing_.has_side_effects() && (!plan::uses_of_relation(q_, r.left).empty() || reads_round_outside(r.left));
        child = std::make_shared<any_operator>(compile(body, {.limited = may_pause, .reruns = reruns}).run);
    }
    if (!may_pause) return {detail::erased<common_rows>(number, child, r.left, layout.types), layout};
    return {detail::erased<paused_common_rows>(number, child, r.left, layout.types, above_.limited), layout};
}

compiled plan_compiler::locked_by_cursor(node number, compiled child) {
    query::relation const& lock = q_.relations[plan_.nodes[number].relation];
    pace(child);
    return {detail::erased<cursor_locks>(number, std::move(child.run), claimed_by(lock, child.layout),
                                         recheck_of(lock, child.layout), cursor_transaction_),
            child.layout};
}

}  // namespace phantomdb::exec
