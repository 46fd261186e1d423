/// @file Declares `find_pipelines`, which chooses the parts of a plan that run on several threads.
#pragma once

#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/plan/pipeline.hpp>

#include <vector>

namespace phantomdb::exec {

/// Returns the longest pipelines that are worth it, or with `is_forced` all. They ascend by their roots.
std::vector<plan::pipeline> find_pipelines(query::query_view query, plan::plan_view plan,
                                           std::vector<table_binding> const& tables, bool is_forced);

}  // namespace phantomdb::exec
