/// @file Declares the SQL functions about keys, tokens and archived backups.
#pragma once

#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql {

/// Answers the functions of `PHANTOMDB_SECURITY_FUNCTIONS`. The caller has checked the privilege.
nullable_datum call_security_function(session_context& session, function_id which,
                                      std::span<nullable_datum const> arguments, arena& memory);

}  // namespace phantomdb::sql
