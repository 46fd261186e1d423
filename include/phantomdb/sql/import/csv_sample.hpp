/// @file Defines what the first rows of a CSV text show about its separator, its titles and its header.
#pragma once

#include <phantomdb/sql/import/csv_reader.hpp>

#include <cstddef>
#include <span>
#include <utility>
#include <vector>

namespace phantomdb::sql::importing {

enum class field_look { missing, text, number, moment, truth };
enum class header_odds { none, possible, certain };

struct sample_row : file_row {
    bool follows_gap = false;
};
using row_sample = std::span<sample_row const>;

field_look look_of(file_field const& field);

/// Ends before a row with wrong quotes. They may be right under another separator, and otherwise the full pass reports them.
std::vector<sample_row> first_rows_of(csv_reader reader);
/// Returns the commonest number of fields above one, and how many rows have it.
std::pair<std::size_t, std::size_t> usual_width(row_sample rows);
/// Counts the fields up to the last that holds anything.
std::size_t used_width(file_row const& row);

/// Returns '\0' if the text has one column.
char detect_separator(csv_reader reader);
/// Counts the rows above the table.
std::size_t count_titles(row_sample rows);
/// Estimates whether the first of the rows names the columns of the others.
header_odds odds_of_header(row_sample rows);
/// Returns whether the first of the rows holds only units over columns of numbers, or is the rule below a header.
bool begins_with_units(row_sample rows);
/// Returns whether all fields of a row are in quotes, and one of them is a number. `reader` has the text of the row.
bool quotes_all_fields(file_row const& row, csv_reader const& reader);
/// Returns whether each row below the first begins with its name, which has no heading. R's `write.table` does that.
/// `reader` is at the first of the rows.
bool has_row_names(row_sample rows, csv_reader reader);

}  // namespace phantomdb::sql::importing
