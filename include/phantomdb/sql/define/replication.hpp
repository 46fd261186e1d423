/// @file Defines the statements about feeds, publications and subscriptions. Private to the library.
#pragma once

#include <phantomdb/sql/session/session_context.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql::ddl {

/// CREATE, ALTER and DROP of PUBLICATION and SUBSCRIPTION. Gives the command tag; nothing for any other statement.
std::optional<std::string> define_replication(session_context& session, ast node, std::string_view text);

/// Takes `keep_changes` from the WITH (…) of a new table, and has the table join the publications FOR ALL TABLES.
void begin_feed(session_context& session, schema::table_descriptor& table, ast_list options);
/// Takes `keep_changes` from ALTER TABLE … SET (…) or RESET (…).
void alter_feed(session_context& session, schema::object_id table, ast_list options, bool resets);

/// 55006 for a database with subscriptions.
void require_no_subscriptions(schema::database_descriptor const& database);

}  // namespace phantomdb::sql::ddl
