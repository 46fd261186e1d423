/// @file Defines the ways into routines: calls in queries, CALL and DO. docs/internals/routines.md has the reasons.
#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::sql::pl {

/// The result of a function. `arguments`: the call site, then the inputs. Text goes to `memory`.
nullable_datum call_function(session_core& session, std::span<nullable_datum const> arguments, arena& memory);

std::string run_do(session_core& session, ast node);
std::string run_call(session_core& session, prepared_statement const& prepared,
                     std::span<nullable_datum const> parameters, result_sink& sink);
/// The columns of a CALL; nothing where the procedure has no outputs.
std::optional<std::vector<result_column>> call_columns(session_core& session, prepared_statement const& prepared);

}  // namespace phantomdb::sql::pl
