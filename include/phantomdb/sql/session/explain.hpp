/// @file Defines `plan_of_run`: what EXPLAIN ANALYZE would have said of a run that is over. Private to the library.
#pragma once

#include <phantomdb/sql/session/compiled_query.hpp>

#include <span>
#include <string>

namespace phantomdb::plan {
struct explained_node;
}  // namespace phantomdb::plan

namespace phantomdb::sql {

class name_context;

struct counted_run {
    std::span<exec::operator_counters const> counters;  ///< by plan node
    double duration_ms = 0;
    bool has_times = true;       ///< of operators
    bool hides_strings = false;  ///< in conditions and keys
};

/// The lines of EXPLAIN. Constants are written in the formats of `session`, which need not be the one that runs the query.
plan::explained_node explained_plan(name_context const& session, compiled_query const& query);

/// In the format JSON; empty for a plan that is too large to keep.
std::string plan_of_run(name_context const& session, compiled_query const& query, counted_run const& run);

}  // namespace phantomdb::sql
