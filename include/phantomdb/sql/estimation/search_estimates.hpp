/// @file Estimates predicates from a GIN or GiST index, which is much faster than evaluating them on a sample.
#pragma once

#include <phantomdb/plan/search_access.hpp>
#include <phantomdb/sql/estimation/table_estimator.hpp>
#include <phantomdb/sql/index/planning.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/search/inverted_scan.hpp>

namespace phantomdb::sql {

/// An error gives no estimate, because the statement may never evaluate the predicate. Cancellation is raised.
inline std::optional<double> count_candidates(estimation& planning, schema::table_layout const& layout,
                                              exec::sql_view const& view, query::query_view const& q,
                                              plan::access_choice const& scan) {
    std::vector<value> operands;
    for (query::node const operand : scan.equal) {
        auto constant = plan::uses(q, operand).empty() ? planning.evaluator.constant(q, operand) : std::nullopt;
        if (!constant) return std::nullopt;
        operands.push_back(std::move(*constant));
    }
    std::vector<nullable_datum> cells(operands.size());
    std::ranges::transform(operands, cells.begin(), [](value const& operand) { return operand.get(); });
    arena memory;
    exec::call_context context = planning.session.call(memory);
    exec::search_request const request{scan.search, &context};
    exec::scan_bounds bounds;
    bounds.equal = cells;
    bounds.search = &request;
    try {
        exec::search_predicates predicates({layout, layout.indexes[static_cast<std::size_t>(scan.index)]}, view,
                                           bounds);
        return exec::estimate_matches(predicates);
    } catch (error const& failure) {
        if (failure.code.view().starts_with("57")) throw;
        return std::nullopt;
    }
}

/// Returns the number of candidate rows if one index of all rows serves all the conjuncts.
inline std::optional<double> count_in_search_index(estimation& planning, schema::table_layout const& layout,
                                                   exec::sql_view const& view, query::query_view const& q,
                                                   query::node source, array_view<query::node> conjuncts) {
    if (conjuncts.empty() || std::ranges::none_of(layout.table->indexes, &schema::index_descriptor::is_search))
        return std::nullopt;
    plan::table_facts facts = planner_facts(layout, view);
    auto const expressions = add_index_expressions(layout, facts);
    for (std::size_t i = 0; i < facts.indexes.size(); ++i) {
        if (facts.indexes[i].search_keys.empty() || !expressions->covers(q, source, i, {})) continue;
        auto const match = plan::match_search(q, facts, i, source, conjuncts, {}, false, {});
        if (match && match->decided.size() == conjuncts.size())
            return count_candidates(planning, layout, view, q, match->choice);
    }
    return std::nullopt;
}

}  // namespace phantomdb::sql
