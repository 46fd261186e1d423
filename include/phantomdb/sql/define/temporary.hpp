/// @file Defines the rules that definitions of temporary objects keep. Private to the library.
///
/// sql/session/temporary_objects.hpp says how long the objects live.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

#include <string_view>

namespace phantomdb::sql::ddl {

/// The session's temporary schema if a new object goes there: by TEMPORARY, by its name or by the search path. Null otherwise.
/// 42501 without the right TEMPORARY on the database; 42P16 where the name and TEMPORARY or UNLOGGED disagree.
schema::schema_descriptor const* temporary_place(session_context& session, written_name const& name);
/// Makes a view temporary, with a NOTICE, if its query names a temporary relation.
void follow_temporary_relations(session_context& session, written_name& view, ast query);
/// Notes the ON COMMIT of a new table; `action` is libpg_query's word. 42P16 unless the table is temporary.
void set_commit_action(session_context& session, schema::table_descriptor const& table, std::string_view action);
/// Refuses an edit that makes a temporary object permanent or the reverse, or joins the two kinds by a foreign key.
void check_temporary_objects(schema::catalog const& before, schema::catalog_edit const& edit);
/// 0A000 for a temporary table of another session.
void refuse_other_sessions_table(session_context const& session, schema::table_descriptor const& table);

}  // namespace phantomdb::sql::ddl
