/// @file Defines what the stored text of a default, condition or view names: for pg_depend. Private to the library.
#pragma once

#include <phantomdb/catalog/name_space.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

class session_context;

struct expression_uses {
    /// Types, functions (all of a name), and what constants of regclass and its kin name: their system table and their id.
    std::set<std::pair<schema::object_id, schema::object_id>> objects;
    std::set<std::string> extensions;  ///< created or not
};

/// Each parses the text, which may be empty.
expression_uses uses_of_query(name_space const& names, std::string const& query);
expression_uses uses_of_expression(name_space const& names, std::string const& expression);

/// Ordinals of the columns that an expression over a table's row reads, in the order of its text.
std::vector<std::int16_t> columns_read_by(schema::table_descriptor const& table, std::string const& expression);

struct view_reads {
    std::set<std::pair<schema::object_id, int>> columns;  ///< relation and ordinal; -1 where it reads no column of one
    std::vector<schema::object_id> keyed_tables;          ///< whose primary keys its GROUP BY relies on
};
/// Binds the view: once, and once more for each table if it has a GROUP BY.
view_reads reads_of_view(session_context const& session, schema::view_descriptor const& view);

}  // namespace phantomdb::sql
