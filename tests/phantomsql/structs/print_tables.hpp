/// @file Defines `print_schema`, which prints all rows that a program reads through a generated header.
#pragma once

#include <phantomdb/phantomdb.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cstdio>

namespace structs_test {

/// Prints a field in hexadecimal, so that any text fits on one line.
inline void print_field(std::string_view text) {
    std::printf("|");
    for (char const c : text) std::printf("%02x", static_cast<unsigned char>(c));
}

inline void print_row(phantomdb::table_shape const& table, phantomdb::array_view<phantomdb::nullable_datum> cells,
                      std::size_t width) {
    for (std::size_t i = 0; i < width; ++i) {
        if (cells[i].null) std::printf("|null");
        else print_field(to_text(table.record->members[i].type, cells[i].value));
    }
    std::printf("\n");
}

/// Prints a line with the names of the schema, the table and its columns, and then a line for each row.
template <class Table>
void print_table(auto& db, char const* schema) {
    using record = typename Table::record;
    // A document gains nulls for its absent fields when it is encoded again, so only its key is printed.
    constexpr bool is_collection = requires(record row) { row.doc.encode(); };
    constexpr std::size_t width = is_collection ? 1 : Table::shape.record->members.size();
    std::printf("table");
    print_field(schema);
    print_field(Table::shape.name);
    for (std::size_t i = 0; i < width; ++i) print_field(Table::shape.column_name(i));
    std::printf("\n");
    phantomdb::row_cells<record> cells;
    db.template for_each<phantomdb::from<Table>>(
        [&](record const& row) { print_row(Table::shape, cells.fill(row), width); });
}

/// Opens the directory without migration and prints every table. Then it opens the directory with migration.
template <class... Tables>
void print_schema(phantomdb::schema_of<Tables...>, char const* path, char const* database, char const* schema) {
    using tables = phantomdb::schema_of<Tables...>;
    {
        auto db = phantomdb::open<tables>(path, {.database = database, .schema = schema, .migrate = false});
        (print_table<Tables>(db, schema), ...);
    }
    phantomdb::open<tables>(path, {.database = database, .schema = schema});
}

}  // namespace structs_test
