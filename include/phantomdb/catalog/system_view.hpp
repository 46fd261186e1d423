/// @file Defines `system_view`: a table of the system whose columns are computed by SQL over other ones. Private to the library.
///
/// The catalog holds it as a table, so nothing that walks the users' views meets it; the binder puts its query in its place
/// (sql/bind/system_relations.ipp). Columns are divided by semicolons:
///
///     rolname = r.rolname             of type name
///     position int4 = a.attnum        of another type; the expression is cast
///     sql_path varchar                always NULL
///     table_* = n.nspname | c.relname short for table_catalog, table_schema and table_name
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct system_view {
    schema::object_id id = 0;
    std::string_view name, columns;
    /// What follows FROM. Empty: the columns are added to the table of this name in system_table_list.hpp, and read its row; where there is
    /// no such table, there are no rows.
    std::string_view from{};
};

/// Adds the views to the tables that C++ fills, and the computed columns to those.
void add_system_views(std::vector<schema::table_descriptor>& tables);

/// The type of a short name; text stands in for those that PhantomDB does not have.
type_id system_column_type(std::string_view name);

/// A query of the system's own, in lower case, with `pg_catalog.` behind FROM and JOIN: the search path may have other schemas first.
std::string with_system_schema(std::string_view query);

/// The query that gives the rows of a system table; empty where C++ gives all of them. O(views + columns).
std::string query_of_system_table(schema::table_descriptor const& table);

/// Whether PostgreSQL has the system table of this id as a view.
constexpr bool is_shown_as_view(schema::object_id id) { return id >= 12000 && id < schema::first_user_id; }

}  // namespace phantomdb::sql
