/// @file Defines `fragments_to_run`: which parts of a statement's plan run where their rows are.
#pragma once

#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/fragments.hpp>

#include <vector>

namespace phantomdb::exec {

/// By rising root. None where the plan is too large to be sent with each.
std::vector<plan::fragment> fragments_to_run(query::query_view const& query, plan::plan_view const& plan,
                                             std::vector<table_binding> const& tables,
                                             cluster::placed_rows const& holders);

}  // namespace phantomdb::exec
