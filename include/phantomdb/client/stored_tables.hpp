/// @file Defines `stored_table`, what a server's catalog says about a table of the program. Private to the client.
#pragma once

#include <phantomdb/client/server_connection.hpp>
#include <phantomdb/schema/table.hpp>
#include <phantomdb/schema/table_descriptor.hpp>

#include <map>
#include <string>
#include <vector>

namespace phantomdb::client {

/// Lists of columns are SQL text, as `column_list` writes it.
struct stored_index {
    std::string name, method, columns, expression, predicate;
    bool unique = false, primary = false;
    std::string definition, options;  ///< These are its CREATE INDEX and its storage parameters, separated by `;`.
    std::string exclusion;            ///< It is the definition of its exclusion constraint, if it has one.
    std::string included;

    bool is_ordinary() const { return method == "btree" || method == "hash" || method == "lsm" || method == "hybrid"; }
};

struct stored_table {
    std::string qualified_name;
    char kind = 0;  ///< It is `pg_class.relkind`, or 0 if no relation has the name.
    std::string method, options;
    bool has_children = false;
    /// Only its columns are filled. An identity column has a default expression too.
    schema::table_descriptor descriptor;
    std::map<std::string, std::string, std::less<>> enum_types;  ///< by column
    std::vector<stored_index> indexes;  ///< Only those that a typed key can stand for are listed.
    std::map<std::string, std::string, std::less<>> checks;
    std::vector<std::string> foreign_keys;  ///< Each has the form `(a, b) references t (c, d)`.

    /// Returns null if there is no such column.
    schema::column_descriptor const* column(std::string_view name) const {
        int const ordinal = descriptor.find_column(name);
        return ordinal < 0 ? nullptr : &descriptor.columns[static_cast<std::size_t>(ordinal)];
    }
};

struct stored_schema {
    std::string name;
    std::map<std::string, stored_table, std::less<>> tables;  ///< It has an entry for each table of the program.
    std::map<std::string, std::vector<std::string>> labels;   ///< by the qualified name of each enum type

    stored_table const& of(table_shape const& shape) const { return tables.find(shape.name)->second; }
};

/// Reads `pg_catalog` in a constant number of round trips. Throws `invalid_schema_name` or `insufficient_privilege`.
stored_schema read_stored_schema(server_connection& connection, std::string const& schema,
                                 array_view<table_shape const*> shapes);

/// Returns a name in double quotes, which is right for every version's keywords.
std::string identifier(std::string_view name);
std::string column_list(table_shape const& table, array_view<std::int16_t> members);

/// Appends an item to a list.
inline void append_item(std::string& list, std::string_view item, std::string_view separator = ", ") {
    if (!list.empty()) list += separator;
    list += item;
}

}  // namespace phantomdb::client
