/// @file Defines `chunk_values`, the values of a column chunk that is being written, and their dictionary and bounds.
#pragma once

#include <phantomdb/formats/parquet/column_format.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::formats::parquet {

/// The values are not NULL, and have the form of `column_format::append_value`.
struct chunk_values {
    std::string bytes;
    std::vector<std::size_t> offsets{0};  ///< It has the start of each value, and then the end of the last.

    std::size_t size() const { return offsets.size() - 1; }
    /// Returns the bytes of the values from `first` up to but excluding `end`.
    std::string_view range(std::size_t first, std::size_t end) const {
        return {bytes.data() + offsets[first], offsets[end] - offsets[first]};
    }
    std::string_view operator[](std::size_t index) const { return range(index, index + 1); }
    /// Makes a value of the bytes that were appended since the last call.
    void end_value() { offsets.push_back(bytes.size()); }
};

struct chunk_dictionary {
    chunk_values entries;
    std::vector<std::uint32_t> indexes;  ///< Each value of the chunk has one.

    unsigned index_width() const;
};

/// Returns a dictionary if it is small and saves space.
std::optional<chunk_dictionary> build_dictionary(chunk_values const& values, physical_type type);

/// Sets the least and the greatest value. It sets neither if the type has no order, a value is NaN, or a bound is long.
void set_bounds(chunk_statistics& statistics, chunk_values const& values, column_format const& format);

}  // namespace phantomdb::formats::parquet
