/// @file Defines the statements about feeds, publications and subscriptions. Private to the library.
#pragma once

#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql::ddl {

/// Runs CREATE, ALTER or DROP of a publication or a subscription, and returns the command tag.
std::string define_replication(session_context& session, ast node, std::string_view text);

/// Gives a role's publications and subscriptions in the session's database to another role.
void reassign_replication(session_context& session, schema::object_id owner, schema::object_id new_owner);
/// Drops a role's publications in the session's database. As in PostgreSQL, its subscriptions stay.
void drop_owned_publications(session_context& session, schema::object_id owner);

/// Takes `keep_changes` from the WITH (…) of a new table, and has the table join the publications FOR ALL TABLES.
void begin_feed(session_context& session, schema::table_descriptor& table, ast_list options);
/// Takes `keep_changes` from ALTER TABLE … SET (…) or RESET (…).
void alter_feed(session_context& session, schema::object_id table, ast_list options, bool resets);

/// 55006 for a database with subscriptions.
void require_no_subscriptions(schema::database_descriptor const& database);

}  // namespace phantomdb::sql::ddl
