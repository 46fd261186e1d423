/// @file Defines `table_mapping`, the C++ form of one table, and the steps that fill it.
#pragma once

#include "structs_catalog.hpp"
#include "structs_documents.hpp"

#include <phantomdb/value/type.hpp>

namespace phantomsql::structs {

struct member_mapping {
    std::string name, type;
    phantomdb::type_id sql_type{};  ///< The typed API gives the member this type.
    bool is_sql_text = false;       ///< The type needs the header's `sql_text`.
};

/// A table as the header declares it. It states only what `bind_schema` finds in the stored table, and nothing that
/// `migrate` would add to it.
struct table_mapping {
    table_entry const* source = nullptr;
    std::string name, record;               ///< These name the `table` and its struct.
    std::map<int, member_mapping> members;  ///< The key is `attnum`. A table without members is left out.
    int generated_column = 0;
    bool is_adapted = false;  ///< The header lists the members and their column names for Boost.Hana.
    bool has_search_index = false, needs_stemmer = false;
    document_structs documents;
    std::vector<column_numbers> unique_keys;  ///< Foreign keys can refer to these.
    std::string predicates;                   ///< These are the definitions of the constants of partial indexes.
    std::vector<std::string> options;
    std::vector<std::string> warnings;     ///< They appear as comments and on the standard error.
    std::vector<std::string> constraints;  ///< The options do not state these in full, so comments show their SQL.

    bool is_collection() const { return !documents.name.empty(); }
    std::string pointer(int column) const { return "&" + record + "::" + members.at(column).name; }
    void leave_out(std::string const& kind, std::string const& object, std::string const& reason) {
        warnings.push_back(kind + " " + cpp_literal(object) + " is left out, because " + reason + ".");
    }
};

/// Chooses the members. `enums` has the qualified names of enumerations, and `root` is the header's namespace.
void map_columns(table_mapping& table, std::map<oid, std::string> const& enums, std::string const& root);
/// Whether the table has exactly the columns and the primary key of a `collection`.
bool has_collection_layout(table_mapping const& table);
/// Adds the options for the primary key, unique keys, indexes and engines. Predicates get their names from `scope`.
void map_indexes(table_mapping& table, name_scope& scope);
/// Returns the option that declares a GIN, GiST or BM25 index without its predicate, or an empty string if there is none.
std::string search_index_option(table_mapping const& table, index_entry const& index);

/// Adds the options for foreign keys. The indexes of all tables must be mapped first.
void map_foreign_keys(table_mapping& table, std::map<oid, table_mapping> const& tables);
/// Adds the options `generated`, `default_value` and `renamed`.
void map_column_options(table_mapping& table);

/// Returns the predicate of a partial index as a C++ expression, or an empty string if it is not a conjunction of
/// NULL tests, boolean columns, and tests for the equality of a column with an integer or a string.
std::string translate_predicate(table_mapping const& table, std::string_view sql);
/// Removes a quoted SQL string or name from the start of `sql`, and returns its content.
std::optional<std::string> take_quoted(std::string_view& sql, char quote);

}  // namespace phantomsql::structs
