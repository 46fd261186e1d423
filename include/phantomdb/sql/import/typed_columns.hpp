/// @file Defines `join_typed_columns`, which finds a type for each column that holds the values of all typed files.
#pragma once

#include <phantomdb/sql/import/typed_table.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::sql::importing {

/// A column whose `import_column::type` is not empty is to be text.
struct typed_source {
    import_source const* source;
    typed_file file;
    std::set<std::size_t> without_values;  ///< These columns were found to have only NULL or empty arrays.
};

/// A column without values, which pandas writes with Parquet's null type, takes the type of the other files. So where
/// types differ, and for the columns in `text_columns`, the files are read up to their first value.
std::map<std::string, typed_column> join_typed_columns(std::vector<typed_source>& files,
                                                       std::set<std::string> const& text_columns,
                                                       import_control const& control);

}  // namespace phantomdb::sql::importing
