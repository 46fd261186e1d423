/// @file Defines the options `shard_by`, `place` and `beside` of tables, and how definitions reach the map of shards. Private to the library.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/parse/ast.hpp>

#include <string>
#include <vector>

namespace phantomdb::sql {
class session_context;
}

namespace phantomdb::sql::ddl {

enum class option_clause : std::uint8_t { with, set, reset };

/// Takes these options from the clause, for a table that has its columns. Returns true if there was one.
bool set_place_options(session_context& session, schema::table_descriptor& table, ast_list options,
                       option_clause clause);
/// As `reloptions` has them.
std::vector<std::string> place_options(schema::catalog const& catalog, schema::table_descriptor const& table);
/// Throws 42P16 where the options do not fit the columns or the primary key. A key may still be missing: pg_dump adds it last.
void check_place_options(schema::table_descriptor const& table);

/// Checks a new option `beside`. Notes in the map where the tables and indexes lie that a statement has made, and forgets those that it has dropped.
void update_places(session_context& session, schema::catalog const& before, schema::catalog const& after,
                   schema::changed_objects const& changes);

}  // namespace phantomdb::sql::ddl
