/// @file Defines `text_files`, which finds the columns and types of CSV and JSON files.
#pragma once

#include <phantomdb/sql/import/file_table.hpp>
#include <phantomdb/sql/import/joined_headings.hpp>
#include <phantomdb/sql/import/type_conversion.hpp>

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::importing {

struct text_source {
    std::string name;        ///< Messages begin with it, unless it is empty.
    std::string_view bytes;  ///< They must outlive the table. They may be a mapped file that is larger than memory.
    import_options options;
    /// It is called on the caller's thread, about once for each megabyte of each pass, with the share
    /// of its work on this file that is done, from 0 to 1. It may throw to stop the work. It is never empty.
    std::function<void(double)> progress = [](double) {};
    bool needs_first_rows = true;
};

/// Reads the text files for one table. `file_import::for_one_table` documents the arguments and errors.
class text_files {
public:
    /// Finds the encodings and the headings. The arguments must outlive this.
    text_files(std::vector<text_source> const& sources, std::vector<import_column> const& existing);
    ~text_files();
    text_files(text_files const&) = delete;
    text_files& operator=(text_files const&) = delete;

    std::vector<std::string> const& headings(std::size_t file) const;

    /// Examines all rows, and returns a table for each file. `names` has the columns of each.
    /// `typed` has the columns of the typed files by name. Their types are widened to hold the text files' values too.
    std::vector<std::unique_ptr<file_table>> read(std::vector<named_columns> names,
                                                  std::map<std::string, typed_column>& typed) &&;

private:
    class reader;
    std::unique_ptr<reader> reader_;
};

}  // namespace phantomdb::sql::importing
