/// @file Defines the SQL functions about feeds and replication; docs/guides/change-feeds.md and docs/operations/replication.md say what they do. Private to the library.
#pragma once

#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/feed/change_feed.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::sql::replication {

/// "insert", "update", "delete" or "truncate".
std::string_view operation_name(exec::change_kind kind);

std::string change_position(session_core& session);
/// The arguments: tables, since, timeout.
bool await_changes(session_core& session, std::span<nullable_datum const> arguments);
/// Answers a packed `change_request` with a packed `change_reply` (messages.hpp).
std::string send_changes(session_core& session, std::string_view request);
std::int64_t forget_rejected_changes(session_context& session, std::string_view subscription);
/// Returns the LSN of the new logical message. Throws `read_only_sql_transaction` on a follower.
std::uint64_t emit_message(session_core& session, bool is_transactional, std::string_view prefix,
                           std::string_view content);
/// Answers a function of PHANTOMDB_SLOT_FUNCTIONS.
nullable_datum call_slot_function(session_core& session, function_id which, exec::call_context& context,
                                  std::span<nullable_datum const> arguments);

}  // namespace phantomdb::sql::replication
