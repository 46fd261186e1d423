/// @file Defines `encode_chunk`, which turns the buffered values of a column into the pages of a column chunk.
#pragma once

#include <phantomdb/formats/parquet/column_format.hpp>
#include <phantomdb/formats/parquet/metadata.hpp>

#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

struct encoded_chunk {
    std::string pages;
    column_chunk metadata;  ///< Its data offset counts from the start of the pages, and is 0 without a dictionary.
    chunk_statistics statistics;
};

/// `buffer` holds the values of at least one row, as `append_buffered` wrote them. The pages have version 1, Snappy
/// compression and checksums, and start at row boundaries.
/// Throws the errors of `column_format::append_value`, and `program_limit_exceeded` if a row needs too large a page.
encoded_chunk encode_chunk(column_format const& format, std::string_view buffer);

}  // namespace phantomdb::formats::parquet
