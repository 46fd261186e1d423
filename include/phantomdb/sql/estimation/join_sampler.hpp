/// @file Defines `join_sampler`, which measures joins on samples while a query is planned (after Leis et al., "Cardinality Estimation Done
/// Right: Index-Based Join Sampling", CIDR 2017).
///
/// 1. A table whose scan is cheap beside the query is read whole. Of others the kept sample is used, and their indexes.
/// 2. A set of tables has some hundred of its joined rows. Their partners in one more table give the size and the sample of the larger set.
/// 3. Of the sets of each size, those that were reached over the fewest rows are extended.
///
/// Work is counted by plan/costs.hpp and not timed, so the same rows give the same plan, unless a statement timeout cuts it short.
#pragma once

#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/join_probe.hpp>
#include <phantomdb/sql/estimation/table_estimator.hpp>

#include <vector>

namespace phantomdb::sql {

/// For one planning. Reads committed rows, and only of tables that the session's role may read itself. An error in a condition gives no
/// measurements; cancellation is raised.
class join_sampler final : public plan::join_probe {
public:
    join_sampler(estimation& planning, std::vector<exec::table_binding> const& tables)
        : planning_(planning), tables_(tables) {}

    growing_array<plan::measured_join> measure(query::query_view const& q, plan::join_graph const& graph,
                                               plan::plan_view plans, array_view<query::node> leaves,
                                               double cost) override;

private:
    estimation& planning_;
    std::vector<exec::table_binding> const& tables_;
    double budget_ns_ = 100e6;  ///< for all joins of the statement
};

}  // namespace phantomdb::sql
