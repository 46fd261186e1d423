/// @file Defines how definitions keep parents and children alike (schema/inheritance.hpp). Private to the library.
#pragma once

#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/sql/define/ddl.hpp>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::ddl {

/// The table that `child` wants to inherit from, locked. The session's role has to own it.
std::shared_ptr<schema::table_descriptor const> parent_named(session_context& session, ast range,
                                                             schema::table_descriptor const& child);
/// Lists `child` among the children of `parent`, or strikes it out. The caller changes `parents` of the child.
void add_child(session_context& session, schema::object_id parent, schema::object_id child);
void remove_child(session_context& session, schema::object_id parent, schema::object_id child);

/// ALTER TABLE … INHERIT and NO INHERIT.
void attach_to_parent(session_context& session, schema::object_id child, ast range);
void detach_from_parent(session_context& session, schema::object_id child, ast range);
/// Columns and checks that no parent gives the table any more become its own.
void adopt_orphans(session_context& session, schema::object_id table);

/// The tables that a change of `table` goes on to, locked. The session's role has to own them.
std::vector<schema::object_id> lock_children(session_context& session, schema::object_id table);
std::vector<schema::object_id> lock_descendants(session_context& session, schema::object_id table);
/// The first of `descendants` that has the column or check also from a parent other than they and `table`; null if none has.
std::shared_ptr<schema::table_descriptor const> heir_of_others(schema::catalog const& catalog, schema::object_id table,
                                                               std::vector<schema::object_id> const& descendants,
                                                               std::string_view name, bool is_check);

/// 54001 where little stack is left. For what recurses once for each generation.
void require_stack_for_children();

/// Refuses a command of ALTER TABLE after which the table would lack what a parent has, or a child what the table has.
void refuse_breaking_inheritance(session_context& session, schema::object_id table, ast command, bool only);
/// Whether the command holds for each descendant as it stands. New and dropped columns and checks go down a generation at a time.
bool is_repeated_for_descendants(schema::table_descriptor const& table, ast command);

/// Throws `datatype_mismatch` unless the table has all columns and checks of its new parent.
void require_definition_of_parent(session_context const& session, schema::table_descriptor const& child,
                                  schema::table_descriptor const& parent);
/// 42804 or 42P21 unless the child's column can stand for that of its parent.
void require_matching_column(schema::table_descriptor const& child, schema::column_descriptor const& own,
                             schema::column_descriptor const& of_parent);
bool has_same_type(schema::column_descriptor const& a, schema::column_descriptor const& b);
/// Whether two stored expressions are the same but for their spelling. `table`, in the catalog, has their columns; it may be null.
bool is_same_stored_text(session_context const& session, schema::table_descriptor const* table, std::string const& a,
                         std::string const& b);
/// A parent's check as a child gets it.
schema::check_descriptor inherited_check(schema::check_descriptor check);
/// Gives all descendants a check that their ancestor has got, and verifies their rows if it is validated.
void pass_check_down(session_context& session, schema::object_id table, std::string const& name);

}  // namespace phantomdb::sql::ddl
