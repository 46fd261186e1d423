/// @file Defines `read_text_files`, which finds the columns and types of CSV and JSON files.
#pragma once

#include <phantomdb/sql/import/file_table.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

struct text_source {
    std::string name;        ///< Messages begin with it, unless it is empty.
    std::string_view bytes;  ///< They must outlive the table. They may be a mapped file that is larger than memory.
    import_options options;
    /// `read_text_files` calls this on the caller's thread, about once for each megabyte of each pass, with the share
    /// of its work on this file that is done, from 0 to 1. It may throw to stop the work. It is never empty.
    std::function<void(double)> progress = [](double) {};
};

/// Returns a table for each file. Columns of the same name have the same type in all of them.
/// `file_import::for_one_table` documents the arguments and errors.
std::vector<std::unique_ptr<file_table>> read_text_files(std::vector<text_source> const& files,
                                                         std::vector<import_column> const& existing);

}  // namespace phantomdb::sql::importing
