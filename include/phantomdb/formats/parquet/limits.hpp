/// @file Defines the limits of the Parquet reader, which docs/reference/parquet.md states.
#pragma once

#include <phantomdb/base/error.hpp>

#include <cstddef>
#include <cstdint>
#include <string>

namespace phantomdb::formats::parquet {

inline constexpr std::size_t max_schema_fields = 100'000;
inline constexpr std::size_t max_schema_depth = 128;  ///< Levels must fit in a byte.
inline constexpr std::int64_t max_group_rows = INT32_MAX;
inline constexpr int max_decimal_precision = 16'383;
inline constexpr std::size_t max_page_header_bytes = std::size_t{16} << 20;
inline constexpr std::size_t max_page_bytes = std::size_t{1} << 30;
inline constexpr std::uint64_t max_buffered_bytes = std::uint64_t{4} << 30;
inline constexpr std::size_t max_nested_row_bytes = std::size_t{256} << 20;

/// Throws `program_limit_exceeded`. `excess` completes the sentence "the Parquet file has ...".
[[noreturn, gnu::cold]] inline void throw_past_limit(std::string const& excess) {
    throw error(errc::program_limit_exceeded, "the Parquet file has " + excess);
}

/// Counts the bytes of the pages and dictionaries that the columns of one row group hold at the same time.
class memory_budget {
public:
    void charge(std::uint64_t bytes) {
        used_ += bytes;
        if (used_ > max_buffered_bytes) throw_past_limit("pages that together need more than 4 GB of memory");
    }

private:
    std::uint64_t used_ = 0;
};

}  // namespace phantomdb::formats::parquet
