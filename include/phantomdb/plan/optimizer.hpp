/// @file Defines `optimize`, which plans a query at run time: first the rewrites of plan/rewrite/, then `make_plan`.
#pragma once

#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/plan.hpp>

#include <string_view>

namespace phantomdb::plan {

class join_probe;

struct optimizer_options {
    std::string_view skipped_rewrites{};  ///< names separated by commas, or "all"
    double wanted_share = 1;              ///< of the result: a cursor may never be read to its end
    join_probe* probe = nullptr;
};

/// Rewrites `query` in place and gives its plan. Tables, sources and parameters keep their numbers. `tables` as `make_plan` takes them.
/// Can be cancelled.
plan optimize(query::query_builder& query, array_view<table_facts> tables, optimizer_options const& options);

}  // namespace phantomdb::plan
