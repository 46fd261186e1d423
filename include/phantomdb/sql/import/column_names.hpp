/// @file Defines how the headings of a file become the names of columns, in every format.
#pragma once

#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/file_text.hpp>

#include <string>
#include <vector>

namespace phantomdb::sql::importing {

/// Returns the signs of a heading that have a meaning, such as `%` and `€`. A name loses them.
std::string signs_in(std::string_view heading);

/// Returns whether a heading is too long for a name.
inline bool is_cut_in_name(std::string const& heading) { return plain_name(heading + " x") == plain_name(heading); }

/// Matches by heading, or by position in a file without any. A column that is not in the table keeps an empty type.
void match_columns(std::vector<import_column>& columns, std::vector<import_column> const& existing, bool has_header);

/// Gives the columns of a file without a header the names of the columns of earlier files.
void join_by_position(std::vector<import_column>& columns, std::vector<import_column> const& earlier);

/// Applies one name of `import_options::text`. Returns whether the file has such a column.
/// A `name_of_position` gives way to the names in `numbers`.
bool keep_as_text(std::vector<import_column>& columns, std::string const& name,
                  std::vector<std::string> const& numbers = {});

/// Returns a name for `import_options::text` that stands for the field at this position, and that no heading can equal.
inline std::string name_of_position(std::size_t field) { return '\0' + std::to_string(field); }

/// Adds a note if the name of a new column needs quotes, or has lost symbols, words or their boundaries.
void explain_name(import_column const& column, note_list& notes);

/// Throws `undefined_column` for a column that the table lacks, and adds a note for each that the file lacks.
void compare_with_table(import_layout& layout, std::vector<import_column> const& existing);

}  // namespace phantomdb::sql::importing
