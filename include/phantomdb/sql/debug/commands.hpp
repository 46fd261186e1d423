/// @file Declares `answer`: the SQL functions of the debugger. Private to the library; docs/guides/debugging.md is the manual.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/value/datum.hpp>

#include <span>
#include <string>

namespace phantomdb::sql {
class session_core;
}  // namespace phantomdb::sql

namespace phantomdb::sql::debug {

/// Runs phantom.debug or one of its kin, and returns a sentence that says where the statement stands.
std::string answer(session_core& session, function_id which, std::span<nullable_datum const> arguments);

}  // namespace phantomdb::sql::debug
