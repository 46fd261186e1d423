/// @file Defines the names by which `phantomdb.skip_rewrites` switches rewrites off.
#pragma once

#include <string_view>

namespace phantomdb::plan {

/// In the order in which they run. Without the last one, subqueries and ORs over several indexes become joins whatever that costs.
inline constexpr std::string_view rewrite_names[] = {
    "roll_up_sets",    "fold_projects",   "split_conditions",  "simplify_outer_joins",  "spread_constants",
    "push_conditions", "read_index_ends", "unnest_subqueries", "keep_cheap_subqueries",
};

}  // namespace phantomdb::plan
