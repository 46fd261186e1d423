/// @file Defines `join_headings`, which decides which columns of several files are the same column.
#pragma once

#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/sql/import/file_text.hpp>

#include <string>
#include <vector>

namespace phantomdb::sql::importing {

struct named_columns {
    std::vector<import_column> columns;  ///< There is one for each heading, without a type.
    note_list notes;
};

/// Returns the columns of each file. Equal headings get the same name in all files, wherever they stand.
///
/// Similar headings, such as `FirstName` and `first_name`, also do, unless one file has both, their signs differ as in
/// `Price (€)` and `Price ($)`, or there are several candidates. A file without any heading gets `column1` and so on.
std::vector<named_columns> join_headings(std::vector<std::vector<std::string>> const& files, bool is_new_table);

}  // namespace phantomdb::sql::importing
