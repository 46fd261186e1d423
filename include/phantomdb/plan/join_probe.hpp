/// @file Defines `join_probe`, by which the planner has joins tried on the rows themselves.
///
/// Statistics of single tables cannot tell that the films with a certain keyword are those with the largest casts. Such errors multiply from join
/// to join.
#pragma once

#include <phantomdb/plan/join_graph.hpp>
#include <phantomdb/plan/plan.hpp>

namespace phantomdb::plan {

/// The rows of a set of leaves under their filters and all equalities of columns among them.
struct measured_join {
    leaf_set set = 0;
    double least = 0, most = 0;
};

class join_probe {
public:
    /// Measures the promising sets, smaller ones first; may measure none. `leaves`: the node of `plans` for each leaf. `cost`: what the cheapest
    /// plan by statistics is expected to take.
    virtual growing_array<measured_join> measure(query_view const& q, join_graph const& graph, plan_view plans,
                                                 array_view<node> leaves, double cost) = 0;

protected:
    constexpr join_probe() = default;
    constexpr ~join_probe() = default;
};

}  // namespace phantomdb::plan
