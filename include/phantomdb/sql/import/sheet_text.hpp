/// @file Defines how a sheet of a workbook is written as CSV, so that the same rules find its header, total and types.
#pragma once

#include <phantomdb/formats/xlsx/workbook.hpp>
#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/table_contents.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

struct sheet_table {
    std::string name;
    table_contents contents;
};

/// Returns the sheets that `options` choose, or else the first visible one that has cells. Columns without any cell are
/// left out. `limit` counts the text, because many cells can share one long string.
std::vector<sheet_table> read_sheets(formats::xlsx::workbook& book, import_options const& options,
                                     formats::unpacking_limit& limit, formats::progress_callback progress);

/// Returns the user's options with those that describe the CSV of a sheet.
import_options options_for_sheet(import_options options);

/// Returns the row of the sheet that a line of its CSV belongs to. They differ after a cell with line breaks.
std::size_t row_of_line(table_contents const& sheet, std::size_t line);
/// Replaces "line 7" in a message about the CSV with the row of the sheet.
std::string with_sheet_rows(std::string_view message, table_contents const& sheet);
/// Turns the summary and the notes of the CSV into those of the sheet.
void describe_as_sheet(import_layout& layout, table_contents const& sheet, bool is_new_table);

}  // namespace phantomdb::sql::importing
