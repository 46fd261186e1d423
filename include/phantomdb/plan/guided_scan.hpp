/// @file Finds the scan of a vector index that a top-k sort guides (table/top_k_feedback.hpp).
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/search_steps.hpp>

namespace phantomdb::plan {

/// Returns the scan, or none. Between the two, leaving out a row of the scan must only leave out the rows made from it.
constexpr node candidate_scan(query::query_view const& q, plan_view const& operators, plan_node const& sort) {
    for (node below = sort.left;; below = operators.nodes[below].left) {
        plan_node const& p = operators.nodes[below];
        switch (p.kind) {
            case operator_kind::filter: continue;
            case operator_kind::hash_join:
            case operator_kind::loop_join:
            case operator_kind::lookup_join:
            case operator_kind::apply_join:
                if (p.mirrored || p.join == query::join_kind::full_outer) return none;
                continue;
            default: break;
        }
        if (p.access != access::candidates) return none;
        query::sort_key const key = q.keys(q.relations[sort.relation].sort)[0];
        bool const is_served = key.expression == step_at(operators.list(p.search), 0).expression;
        return is_served && !key.descending && !key.nulls_first ? below : none;
    }
}

/// The same for a sort of a finished plan, if it keeps only its first rows.
constexpr node guided_scan(query::query_view const& q, plan_view const& operators, plan_node const& sort) {
    return sort.bound == none || sort.left_keys.count != 0 ? none : candidate_scan(q, operators, sort);
}

/// Returns the columns of an `early_filter` for a scan, or 0 if its filter should not be computed twice.
constexpr std::uint64_t early_filter_columns(query::query_view const& q, plan_view const& operators,
                                             plan_node const& scan) {
    std::uint64_t columns = 0;
    growing_array<node> parts(operators.list(scan.filter));
    if (holds_for_any(parts, [&](node c) { return is_volatile(q, c) || has_subquery(q, c); })) return 0;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        expression const& e = q.expressions[parts[i]];
        if (e.kind == expression_kind::column && e.source == q.relations[scan.relation].source)
            columns |= std::uint64_t{1} << e.column % 64;
        for_each_operand(q, e, [&](node operand) { parts.push_back(operand); });
    }
    return columns;
}

}  // namespace phantomdb::plan
