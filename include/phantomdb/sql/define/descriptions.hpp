/// @file Defines what UPDATE and DELETE of pg_description do: the same as COMMENT. Private to the library.
#pragma once

#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <functional>
#include <string>

namespace phantomdb::sql::ddl {

/// Runs a statement with `bound_statement::changes_descriptions`, and gives its tag. `run` runs its query, perhaps more than once: for each
/// row that changes, that has the key so far (objoid, classoid, objsubid), then the whole new row. 23502, 23505, 25006, 42501.
std::string change_descriptions(session_core& session, bound_statement const& bound,
                                std::function<void(row_forwarder&)> const& run);

}  // namespace phantomdb::sql::ddl
