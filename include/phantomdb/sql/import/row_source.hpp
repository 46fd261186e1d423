/// @file Defines `row_source`: the rows of a CSV or JSON text, before their values are understood.
#pragma once

#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/sql/import/options.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

struct file_field {
    std::string text;  ///< without quotes and escapes
    bool is_null = true;
    std::string_view json;  ///< the value as a JSON file writes it; empty in CSV
};

struct file_row {
    std::vector<file_field> fields;
    std::size_t line = 0;  ///< in which it begins
};

/// Gives the next row, with a field for each heading; false at the end. A copy goes on by itself from the same place.
using row_reader = std::function<bool(file_row&)>;

struct row_source {
    std::string format, details;        ///< for the summary
    std::vector<std::string> headings;  ///< one a column, empty where it has none
    char separator = ',';
    row_reader from_start;
};

/// A table cannot have more columns.
inline constexpr std::size_t most_file_columns = 1600;

/// Both check the structure of all of `text`, which has to outlive the source. They throw 22P04.
row_source csv_rows(std::string_view text, import_options const& options, note_list& notes);
row_source json_rows(std::string_view text, import_options const& options, note_list& notes);

}  // namespace phantomdb::sql::importing
