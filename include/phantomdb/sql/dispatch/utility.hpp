/// @file Declares the handlers of the statements that concern a session. Each returns the command tag.
#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <span>
#include <string>
#include <string_view>

namespace phantomdb::sql {

std::string run_set(session_core& session, ast node, std::string_view text);
std::string run_show(session_core& session, ast node, result_sink& sink);
std::string run_prepare(session_core& session, prepared_statement const& outer);
std::string run_execute(session_core& session, prepared_statement const& outer, result_sink& sink);
std::string create_table_as_execute(session_core& session, prepared_statement const& outer);
/// EXPLAIN of a statement with parameters shows the plan for their values.
std::string explain_for_values(session_core& session, prepared_statement const& outer,
                               std::span<nullable_datum const> parameters, result_sink& sink);
std::string run_discard(session_core& session, ast node);
std::string run_lock(session_core& session, ast node, std::string_view text);
std::string run_constraints_set(session_core& session, ast node);
std::string run_deallocate(session_core& session, ast node);
std::string run_listen(session_core& session, ast node);
std::string run_unlisten(session_core& session, ast node);
std::string run_notify(session_core& session, ast node);
std::string run_checkpoint(session_core& session, ast node);
std::string run_alter_stored_setting(session_core& session, ast node, std::string_view text);

}  // namespace phantomdb::sql
