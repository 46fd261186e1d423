/// @file Defines the statements of materialized views. Each is a table and a view that no name finds: docs/internals/catalog.md.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

namespace phantomdb::sql::ddl {

std::string create_materialized_view(session_context& session, prepared_statement const& prepared);
std::string refresh_materialized_view(session_context& session, ast node, std::string_view text);
/// 42809 where a definition takes a materialized view for a table, or another relation for a materialized view.
void check_materialized_targets(session_context& session, ast statement);

}  // namespace phantomdb::sql::ddl
