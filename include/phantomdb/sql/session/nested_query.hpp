/// @file Declares `gives_rows`, which runs a plan that its caller has checked. Private to the library; query.ipp defines it.
#pragma once

#include <phantomdb/sql/session/compiled_query.hpp>

namespace phantomdb::sql {

/// Runs a read-only query within the current statement. Unlike `session_core::query` it never binds again, so this very plan runs.
bool gives_rows(session_core& session, compiled_query const& query, parameter_values parameters);

}  // namespace phantomdb::sql
