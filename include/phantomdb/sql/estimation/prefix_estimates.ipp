/// @file Defines the part of `table_estimator` for the key ranges of patterns.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/sql/estimation/table_estimator.hpp>
#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql {

namespace {

/// Returns the parameter that a pattern such as `$1` or `lower($1) || '%'` begins with, or none.
query::node leading_text_parameter(query::query_view const& q, query::node pattern) {
    query::expression const* e = &q.expressions[pattern];
    while (e->arguments.count > 0) e = &q.expressions[q.lists[e->arguments.first]];
    bool const is_text = is_string(e->type.id) || e->type.id == type_id::bytea;
    return e->kind == query::expression_kind::parameter && is_text ? e->detail : query::none;
}

/// Whether the planner may compute a pattern. It raises `parameters` to the number of values that this takes.
bool is_plannable_pattern(query::query_view const& q, query::node number, std::size_t& parameters) {
    using kind = query::expression_kind;
    query::expression const& e = q.expressions[number];
    if (e.kind == kind::column || (e.kind == kind::call && calls_routine(e.function))) return false;
    if (e.kind == kind::parameter) parameters = std::max(parameters, static_cast<std::size_t>(e.detail) + 1);
    return std::ranges::all_of(q.list(e.arguments),
                               [&](query::node part) { return is_plannable_pattern(q, part, parameters); });
}

}  // namespace

double table_estimator::prefix_share(query::query_view const& q, std::int16_t column, query::node pattern,
                                     pattern_kind kind) const {
    double const unknown = value_facts::prefix_share(q, column, pattern, kind);
    plan_assumptions& assumptions = planning_.assumptions;
    std::size_t parameters = 0;
    if (!is_plannable_pattern(q, pattern, parameters)) return unknown;
    assumptions.uses_parameters |= parameters > 0;
    if (parameters > planning_.parameters.size() || !planning_.session.transaction()) {
        assumptions.is_provisional = true;
        return unknown;
    }
    auto const text = planning_.evaluator.constant(q, pattern);
    if (!text) return unknown;

    assumed_prefix range{leading_text_parameter(q, pattern), kind, nullptr};
    if (statistics_of(column) != nullptr && may_see_values(planning_.session, layout_.table->id, std::vector{column}))
        range.statistics = sample_->columns[static_cast<std::size_t>(column)];
    double const selectivity = range.selectivity_of(text->get());
    if (range.parameter == query::none ||
        std::ranges::count(assumptions.prefixes, range.parameter, &assumed_prefix::parameter) != 0)
        return selectivity;
    // The operand of SIMILAR TO has the wildcards of LIKE.
    query::expression const& e = q.expressions[pattern];
    if (e.kind == query::expression_kind::call && signature_of(e.function).name == "similar_to_escape")
        range.kind = pattern_kind::like;
    range.selectivity = range.selectivity_of(planning_.parameters[static_cast<std::size_t>(range.parameter)]);
    assumptions.prefixes.push_back(std::move(range));
    return selectivity;
}

}  // namespace phantomdb::sql
