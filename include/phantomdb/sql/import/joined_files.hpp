/// @file Defines `join_files`, which gives files of any formats the columns of one table.
#pragma once

#include <phantomdb/sql/import/file_table.hpp>

#include <memory>
#include <vector>

namespace phantomdb::sql::importing {

struct joined_files {
    std::vector<std::unique_ptr<file_table>> tables;  ///< There is one for each source.
    std::vector<import_column> columns;               ///< These are the columns of all files, in order of appearance.
};

/// All sources must have their contents, which must outlive the tables.
joined_files join_files(std::vector<import_source> const& sources, std::vector<import_column> const& existing,
                        import_control const& control);

}  // namespace phantomdb::sql::importing
