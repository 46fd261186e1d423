/// @file Defines the `file_table` of a format that has types, such as Parquet.
#pragma once

#include <phantomdb/sql/import/file_table.hpp>
#include <phantomdb/sql/import/table_contents.hpp>
#include <phantomdb/sql/import/type_conversion.hpp>

#include <memory>
#include <vector>

namespace phantomdb::sql::importing {

struct typed_file {
    reader_factory open_reader;
    import_layout layout;          ///< It is complete except for its first rows.
    std::vector<sql_type> types;   ///< The reader's columns have these types.
    std::vector<column_fit> fits;  ///< The values are converted to these.
};

/// The table opens its file only while it reads rows.
std::unique_ptr<file_table> make_typed_table(typed_file file, bool needs_first_rows);

/// Returns a table without rows for an empty file. It has the columns of `model`.
std::unique_ptr<file_table> make_empty_table(file_table const& model, bool is_new_table);

}  // namespace phantomdb::sql::importing
