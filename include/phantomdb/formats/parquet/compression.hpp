/// @file Defines the compression and the checksum of Parquet pages.
#pragma once

#include <phantomdb/formats/parquet/metadata.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

/// Returns exactly `size` bytes, which borrow from `input` or from `buffer`. Both sizes must fit in an `int`.
///
/// The size comes from the file, so the buffer grows to it only as far as the input really expands.
/// Throws `bad_copy_file_format` for damaged input or another size, and `feature_not_supported` for other codecs.
std::string_view decompress(codec method, std::string_view input, std::size_t size, std::string& buffer);

/// Replaces the contents of `out`.
void compress_snappy(std::string_view input, std::string& out);

std::uint32_t page_checksum(std::string_view bytes);

}  // namespace phantomdb::formats::parquet
