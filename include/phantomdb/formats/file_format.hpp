/// @file Defines `detect_format`, which recognizes a file by its content.
#pragma once

#include <phantomdb/formats/byte_source.hpp>

namespace phantomdb::formats {

/// A workbook is a `zip` archive. Everything that is not recognized counts as `text`.
enum class file_format { text, gzip, zstd, zip, parquet, sqlite };

/// Throws `bad_copy_file_format` with the format's name if it is known but not supported.
file_format detect_format(byte_source const& source);

}  // namespace phantomdb::formats
