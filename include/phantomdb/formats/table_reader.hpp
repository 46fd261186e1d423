/// @file Defines `table_reader`, the interface to the rows of a file in any format.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::formats {

struct file_column {
    std::string name;  ///< It is valid UTF-8, but may be empty, long or repeated.
    sql_type type;
};

/// Reads one table of a file from its start. One thread at a time may use it.
class table_reader {
public:
    table_reader() = default;
    table_reader(table_reader const&) = delete;
    table_reader& operator=(table_reader const&) = delete;
    table_reader(table_reader&&) = delete;
    table_reader& operator=(table_reader&&) = delete;
    virtual ~table_reader() = default;

    virtual std::vector<file_column> const& columns() const = 0;
    virtual std::uint64_t row_count() const = 0;
    /// Returns a sentence for each way in which the values differ from those of the file, such as a lost precision.
    virtual std::vector<std::string> notes() const { return {}; }

    /// Starts again at the first row. The reader may return NULL for each column whose flag in `wanted` is false.
    /// A new reader is at the first row, and reads all columns.
    virtual void rewind(std::vector<bool> const& wanted) = 0;
    /// Returns a valid value of its type for each column, or nothing after the last row. The values are borrowed
    /// until the next call. Throws `error` if the file is damaged.
    virtual std::span<nullable_datum const> next_row() = 0;
};

}  // namespace phantomdb::formats
