/// @file Defines what plan/optimizer.hpp declares.
#pragma once

#include <phantomdb/plan/optimizer.hpp>
#include <phantomdb/plan/planner.hpp>
#include <phantomdb/plan/rewrite/rewrite.hpp>

namespace phantomdb::plan {

plan optimize(query::query_builder& query, array_view<table_facts> tables, optimizer_options const&) {
    rewrite(query, tables);
    return make_plan(query.view(), tables);
}

}  // namespace phantomdb::plan
