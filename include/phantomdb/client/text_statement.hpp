/// @file Defines how the client runs SQL text whose types it does not know in advance. Private to the client.
#pragma once

#include <phantomdb/client/row_batches.hpp>
#include <phantomdb/database/sql_rows.hpp>

#include <string_view>

namespace phantomdb::client {

/// Values of types that need the catalog, such as enums and records, are sent and returned as text.
sql_rows query_rows(server_connection& connection, std::string_view text, array_view<sql_argument> arguments = {});
/// The same, row by row.
void stream_rows(round_trip_runner run, std::string_view text, array_view<sql_argument> arguments,
                 function_ref<bool(sql_row const&)> use);

enum class transaction_control { none, savepoints, ends };
/// Returns the strongest effect that a statement of the script has on the transaction around it.
transaction_control control_of(std::string_view script);

}  // namespace phantomdb::client
