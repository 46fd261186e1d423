/// @file Defines ALTER ROLE … SET and ALTER DATABASE … SET, and how new sessions get these values. Private to the library.
#pragma once

#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <string>

namespace phantomdb::sql::ddl {

/// Runs either statement; `text` is the value as SET would take it. Gives the command tag.
std::string alter_stored_settings(session_context& session, ast node, std::string const& text);
/// For a session that starts: the values of its database, then of its role, then of its role in this database. A value that is no
/// longer valid is skipped. Rights were checked when the values were stored, so call it before `settings.is_superuser` is set.
void apply_stored_settings(session_context& session);
/// The same for the setting `role`, once the session can change roles.
void apply_stored_role(session_context& session);

}  // namespace phantomdb::sql::ddl
