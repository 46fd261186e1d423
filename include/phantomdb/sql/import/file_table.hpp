/// @file Defines `file_table`, which is what `file_import` needs from a file in any format.
#pragma once

#include <phantomdb/formats/table_reader.hpp>
#include <phantomdb/sql/import/file_import.hpp>

#include <cstddef>
#include <memory>
#include <string>

namespace phantomdb::sql::importing {

/// The rows of a file whose columns are known. `file_import` owns it, and documents the functions.
class file_table {
public:
    file_table() = default;
    file_table(file_table const&) = delete;
    file_table& operator=(file_table const&) = delete;
    file_table(file_table&&) = delete;
    file_table& operator=(file_table&&) = delete;
    virtual ~file_table() = default;

    virtual import_layout const& layout() const = 0;
    /// The rows are in the text format of COPY, so that each ends with the only line feed in it.
    virtual bool next_rows(std::string& piece) = 0;
    virtual std::unique_ptr<formats::table_reader> reader(time_zone const& zone) const = 0;
    virtual std::size_t line_of_row(std::size_t row) const = 0;
};

}  // namespace phantomdb::sql::importing
