/// @file Defines `open_parquet`, which reads Parquet files. docs/reference/parquet.md lists the types and the limits.
#pragma once

#include <phantomdb/formats/byte_source.hpp>
#include <phantomdb/formats/table_reader.hpp>

#include <memory>

namespace phantomdb::formats {

/// Reads only the footer. The reader then holds one page and one dictionary of each wanted column at a time, and its
/// notes may grow while it reads. Errors in values name their column.
///
/// This function and the reader throw `bad_copy_file_format` for a damaged file, `feature_not_supported` for encryption
/// and for unknown codecs and encodings, and `program_limit_exceeded` for input past a limit.
std::unique_ptr<table_reader> open_parquet(std::shared_ptr<byte_source const> file);

}  // namespace phantomdb::formats
