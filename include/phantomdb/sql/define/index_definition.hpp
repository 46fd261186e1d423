/// @file Defines how the clauses of an index become its descriptor, and what an index depends on. Private to the library.
#pragma once

#include <phantomdb/schema/descriptor.hpp>
#include <phantomdb/sql/parse/ast.hpp>
#include <phantomdb/sql/parse/column_references.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {
class session_context;
}

namespace phantomdb::sql::ddl {

/// What CREATE INDEX says, bound; without id and name.
schema::index_descriptor read_index(session_context& session, schema::table_descriptor const& table, ast node,
                                    std::string_view text);
/// Binds the elements of PARTITION BY like the keys of an index. `written` has the text of each.
schema::index_descriptor read_partition_key(session_context& session, schema::table_descriptor const& table,
                                            ast_list elements, std::vector<std::string_view> const& written);
/// The names of keys and included columns, all different.
std::vector<std::string> index_column_names(schema::table_descriptor const& table,
                                            schema::index_descriptor const& index);
/// Binds an index of an edited table anew, or all if `only` is 0. Their entries have to be made afterwards. 42P17 for what is not immutable.
void bind_indexes(session_context& session, schema::object_id table, schema::object_id only = 0);

/// WITH (…) and SET (…); RESET (…) unless `sets`. 22023.
void set_index_options(session_context& session, schema::index_descriptor& index, ast_list options,
                       std::string_view text, bool sets = true);
void alter_index_options(session_context& session, schema::object_id table, schema::object_id index, ast_list options,
                         std::string_view text, bool sets);
/// Takes the index that ADD CONSTRAINT … USING INDEX names out of the table. 42704, 42809, 55000.
schema::index_descriptor take_index(schema::table_descriptor& table, std::string const& name);
/// A primary key that is deferrable, or to which different bytes are equal, cannot be the key of the rows. It becomes a unique index.
void settle_primary_key(schema::table_descriptor const& table, schema::index_descriptor& index);

/// The predicates and expressions of a table's indexes, for who renames what they name.
std::vector<std::string*> index_texts(schema::table_descriptor& table);

}  // namespace phantomdb::sql::ddl
