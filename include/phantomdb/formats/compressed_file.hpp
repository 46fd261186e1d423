/// @file Defines the decompression of whole gzip and zstd files.
#pragma once

#include <phantomdb/formats/input_file.hpp>

namespace phantomdb::formats {

/// Both join all members or frames, and verify their checksums. They throw `bad_copy_file_format` for a file that is
/// truncated or damaged.
input_file unpack_gzip(byte_source const& source, unpacking_limit& limit, progress_callback progress);
input_file unpack_zstd(byte_source const& source, unpacking_limit& limit, progress_callback progress);

}  // namespace phantomdb::formats
