/// @file Defines `pipeline`, a part of a plan that several threads can run.
///
/// A pipeline is a scan, its *driver*, with the operators above it that pass rows on as they come. A *morsel* is a range
/// of the driver's keys. The rows of a pipeline are those that it returns for each morsel alone, in that order.
#pragma once

#include <phantomdb/query/ir.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::plan {

struct pipeline {
    enum class kind : std::uint8_t {
        rows,
        first_rows,     ///< The root is a sort with a limit. It runs on each morsel, and again on the results.
        partial_groups  ///< The root is an aggregate. The morsels return the states of their groups, which are merged.
    };

    kind form = kind::rows;
    std::vector<query::node> operators;  ///< They lead from the root down to the driver.
    bool is_clustered = false;           ///< Rows that are equal in the first key column must be in one morsel.

    query::node root() const { return operators.front(); }
    query::node driver() const { return operators.back(); }
};

}  // namespace phantomdb::plan
