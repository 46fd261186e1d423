/// @file Defines `file_import`: from the bytes of a file to a table. Start here; docs/internals/clients.md has the reasons.
///
///     file_import file(bytes, options);                 // reads all rows; show file.layout() to the user
///     run(file.create_table("people"));
///     run(file.copy_statement("people"));               // and feed it with file.next_rows(piece)
///
/// The bytes may be CSV, JSON, Parquet, a workbook or an SQLite database, also compressed or in a ZIP archive. For a file on
/// disk, and for one with several tables, begin with import_sources.hpp.
#pragma once

#include <phantomdb/formats/table_reader.hpp>
#include <phantomdb/sql/import/options.hpp>
#include <phantomdb/value/fixed_time_zone.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

namespace importing {
struct table_contents;
}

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
    /// `open_import_file` and `open_import_bytes` set this, and it then replaces `bytes`.
    std::shared_ptr<importing::table_contents const> contents = {};
};

struct import_progress {
    std::string_view file;
    char const* step;  ///< It is a word such as "Unpacking".
    double share;      ///< It grows from 0 to 1 within a step, or is negative if the step's length is unknown.
};

/// How a program, rather than its user, directs an import. It is used only during the call that gets it.
struct import_control {
    /// It is called on the caller's thread, about once for each megabyte of work. It may throw to cancel the import.
    std::function<void(import_progress const&)> progress = [](import_progress const&) {};
    /// The option `max_size` cannot exceed this.
    std::optional<std::uint64_t> most_unpacked_bytes = {};
    /// If this is false, `import_layout::first_rows` may be empty, and Parquet files are read only as far as their footers.
    bool needs_first_rows = true;
};

/// It uses no database. One thread at a time may use an import, and those that come from the same file.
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
                                                  std::vector<import_column> const& existing = {},
                                                  import_control const& control = {});
    ~file_import();
    file_import(file_import&&) noexcept;
    file_import& operator=(file_import&&) noexcept;

    /// `next_rows` may append notes, because some formats show only in their rows that a value is changed.
    import_layout const& layout() const;

    /// `table` is SQL, and is put in as it is: `people`, `shop."Order"`.
    std::string create_table(std::string_view table) const;
    std::string copy_statement(std::string_view table) const;

    /// Replaces `piece` with the next rows for `copy_statement`, about 64 KB. False when all were given.
    bool next_rows(std::string& piece);

    /// Returns an independent reader of the rows, which must not outlive this. Its columns are those of `layout`.
    /// The import must be for a new table. The reader's notes may repeat those of `layout`. Local times in a column of
    /// `timestamptz` are read in `zone`, which must outlive the reader.
    std::unique_ptr<formats::table_reader> reader(time_zone const& zone = utc_time_zone()) const;

    /// The line of the file in which a row begins, both from 1: errors of COPY count rows. Reads the file again. 0: no such row.
    /// In a workbook it is the row of the sheet, and in other formats without lines it is `row`.
    std::size_t line_of_row(std::size_t row) const;
    /// Returns the same place for a message, as "line 6" or "row 6".
    std::string place_of_row(std::size_t row) const;

private:
    struct state;
    explicit file_import(std::unique_ptr<state> file);

    std::unique_ptr<state> state_;
};

/// A table's name for a file's, as SQL: `exports/Sales 2024.CSV` gives `sales_2024`, and so does `sales 2024.csv.gz`.
std::string import_table_name(std::string_view file_name);

/// Whether SQL reads a name from an import as something else unless it is in double quotes: `user`, `order`, `2019`.
bool import_name_needs_quotes(std::string_view name);

}  // namespace phantomdb::sql
