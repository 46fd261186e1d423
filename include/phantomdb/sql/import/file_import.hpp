/// @file Defines `file_import`: from the bytes of a CSV or JSON file to a table. Start here; docs/internals/clients.md has the reasons.
///
///     file_import file(bytes, options);                 // reads all rows; show file.layout() to the user
///     run(file.create_table("people"));
///     run(file.copy_statement("people"));               // and feed it with file.next_rows(piece)
#pragma once

#include <phantomdb/formats/table_reader.hpp>
#include <phantomdb/sql/import/options.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct import_column {
    std::string name;     ///< in the table, unquoted: `unit_price`
    std::string heading;  ///< in the file: `Unit Price`; empty without a header
    std::string type;     ///< as SQL writes it
};

/// What was found in a file.
struct import_layout {
    std::string summary;  ///< "CSV, windows-1252, separated by semicolons, header in line 3"
    std::vector<import_column> columns;
    std::size_t rows = 0;
    std::vector<std::vector<std::optional<std::string>>> first_rows;  ///< up to five, as they will be loaded
    std::vector<std::string> notes;  ///< every guess, skipped line and changed value: the user has to see these
};

/// One of several files for the same table.
struct import_source {
    std::string name;        ///< The name by which messages refer to the file.
    std::string_view bytes;  ///< They must outlive the `file_import`.
    import_options options;
};

/// Touches no database and no file. For one thread at a time.
class file_import {
public:
    /// Finds encoding, layout and types from all of `bytes`, which have to outlive this. Throws `error` (22P04, 22021) where the file is
    /// damaged or can be read in two ways: the message names line and value, the hint the option that decides.
    /// For a table that exists, `existing` has its columns (name, and type as `format_type` writes it): headings are matched with them
    /// (42703 for one that is not there), and values are read as their types ask.
    explicit file_import(std::string_view bytes, import_options const& options = {},
                         std::vector<import_column> const& existing = {});
    /// Reads files that go into one table, and returns an import for each. Columns are matched by name, and the types of a new table
    /// come from all rows of all files. `create_table` of any of the imports creates that table; `layout` and `copy_statement` have
    /// the columns of their own file. Throws as the constructor does, with the file's name before the message.
    static std::vector<file_import> for_one_table(std::vector<import_source> const& files,
                                                  std::vector<import_column> const& existing = {});
    ~file_import();
    file_import(file_import&&) noexcept;
    file_import& operator=(file_import&&) noexcept;

    import_layout const& layout() const;

    /// `table` is SQL, and is put in as it is: `people`, `shop."Order"`.
    std::string create_table(std::string_view table) const;
    std::string copy_statement(std::string_view table) const;

    /// Replaces `piece` with the next rows for `copy_statement`, about 64 KB. False when all were given.
    bool next_rows(std::string& piece);

    /// Returns an independent reader of the rows, which must not outlive this. Its columns are those of `layout`.
    /// The import must be for a new table.
    std::unique_ptr<formats::table_reader> reader() const;

    /// The line of the file in which a row begins, both from 1: errors of COPY count rows. Reads the file again. 0: no such row.
    std::size_t line_of_row(std::size_t row) const;

private:
    struct state;
    explicit file_import(std::unique_ptr<state> file);

    std::unique_ptr<state> state_;
};

/// A table's name for a file's, as SQL: `exports/Sales 2024.CSV` gives `sales_2024`.
std::string import_table_name(std::string_view file_name);

/// Whether SQL reads a name from an import as something else unless it is in double quotes: `user`, `order`, `2019`.
bool import_name_needs_quotes(std::string_view name);

}  // namespace phantomdb::sql
