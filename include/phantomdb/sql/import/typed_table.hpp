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
    /// It is set if the rows come from CSV or JSON, and need wider types because of other files.
    std::shared_ptr<file_table const> text;
    import_layout layout;          ///< It is complete except for its first rows.
    std::vector<sql_type> types;   ///< The reader's columns have these types.
    std::vector<column_fit> fits;  ///< The values are converted to these.
};

/// The table opens its file only while it reads rows.
std::unique_ptr<file_table> make_typed_table(typed_file file, bool needs_first_rows);

}  // namespace phantomdb::sql::importing
