/// @file Defines `parquet_writer`, which writes Parquet files. docs/reference/parquet.md lists the types.
#pragma once

#include <phantomdb/formats/table_reader.hpp>

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats {

/// Writes one file, and holds one row group in memory. One thread at a time may use it.
///
/// The Parquet type of an interval, an array or a numeric without a precision depends on all values of its column.
/// With such a column, full row groups wait in a temporary file until `finish`.
///
/// The writer has no catalog, so the caller must pass enumerations, records and object references as text.
/// After an error, the output is incomplete and the writer can only be destroyed.
class parquet_writer {
public:
    /// `write` receives the bytes of the file in order. Throws `feature_not_supported` if there are no columns.
    parquet_writer(std::vector<file_column> columns, std::function<void(std::string_view)> write);
    parquet_writer(parquet_writer&&) noexcept;
    parquet_writer& operator=(parquet_writer&&) noexcept;
    ~parquet_writer();

    /// Copies a value for each column. This call or a later one throws an `error` that names the column if Parquet
    /// cannot hold a value, and `disk_full` or `io_error` if the temporary file cannot be written.
    void add_row(std::span<nullable_datum const> row);
    /// Writes the remaining rows and the footer. Call it once.
    void finish();

    /// After `finish`, returns a sentence for each column that was renamed, or that other programs may read unexpectedly.
    std::vector<std::string> const& notes() const;

private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace phantomdb::formats
