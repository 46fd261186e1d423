/// @file Removes the rows that policies have hidden from the counters of a plan. Private to the library.
#pragma once

#include <phantomdb/plan/rewrite/properties.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>

#include <span>
#include <vector>

namespace phantomdb::sql {

/// A scan with policies reports no removed rows, and the subqueries of its policies report nothing. A lookup counts its
/// rows before their conditions are tested, so it reports those of its join instead.
inline void keep_visible_counts(compiled_query const& query, std::span<exec::operator_counters> counters) {
    if (query.bound.policy_role == 0) return;
    query::query_view const q = query.bound.query.view();
    plan::plan_view const operators = query.plan.view();
    auto const is_secured = [&](plan::plan_node const& p) {
        return p.kind == plan::operator_kind::table_scan && q.relations[p.relation].checks.count != 0;
    };
    std::vector<query::node> hidden;
    auto const hide = [&](query::node relation) {
        if (relation != query::none) hidden.push_back(operators.subplan_of(relation));
    };
    plan::deep_walk policies(
        q, [&](query::relation const& r) { hide(r.kind == query::relation_kind::common ? r.left : query::none); },
        [&](query::node e) { hide(q.expressions[e].relation); });
    for (std::size_t i = 0; i < operators.nodes.size() && i < counters.size(); ++i) {
        plan::plan_node const& p = operators.nodes[i];
        if (p.kind == plan::operator_kind::lookup_join && is_secured(operators.nodes[p.right]))
            counters[p.right].rows = counters[i].rows;
        if (!is_secured(p)) continue;
        counters[i].unfiltered = 0;
        policies.from_relation(p.relation);
    }
    while (!hidden.empty()) {
        query::node const number = hidden.back();
        hidden.pop_back();
        if (number == query::none || number >= std::ssize(counters)) continue;
        counters[number] = {};
        hidden.insert(hidden.end(), {operators.nodes[number].left, operators.nodes[number].right});
    }
}

}  // namespace phantomdb::sql
