/// @file Declares the DDL of row-level security. Private to the library.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

namespace phantomdb::sql::ddl {

/// Runs CREATE POLICY, ALTER POLICY, DROP POLICY or COMMENT ON POLICY.
std::string define_policy(session_context& session, ast node, std::string_view text);

/// Runs ENABLE, DISABLE, FORCE or NO FORCE ROW LEVEL SECURITY.
void switch_row_security(session_context& session, schema::object_id table, ast command);

/// Does nothing if the table has been dropped.
void remove_policy(session_context& session, schema::object_id table, std::string const& name);
void remove_policy_conditions(session_context& session, schema::policy_descriptor const& policy);

/// Removes a role from the policies of the session's database, and drops those that name no other role.
void remove_role_from_policies(session_context& session, schema::object_id role);

}  // namespace phantomdb::sql::ddl
