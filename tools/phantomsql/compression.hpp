/// @file Defines streaming gzip and zstd compression for output files, and `decompressed_stream` for input files.
#pragma once

#include "file_endings.hpp"
#include "queries.hpp"

#include <istream>
#include <memory>
#include <string>
#include <string_view>

namespace phantomsql {

/// Compresses one file. Its functions throw `command_error` if the library fails.
class compressor {
public:
    virtual ~compressor() = default;
    /// Passes the compressed bytes that are ready to `write`. The last call must set `is_last`.
    virtual void add(std::string_view bytes, bool is_last, text_sink const& write) = 0;
};

/// Returns null for `compression::none`.
std::unique_ptr<compressor> make_compressor(compression method);

/// Reads a gzip or zstd file, which may consist of several members, in constant memory. Other files are read as they
/// are. Reading throws `report` if the file is truncated or damaged.
class decompressed_stream final : public std::istream {
public:
    /// `file` must outlive the stream. `name` is for messages.
    decompressed_stream(std::istream& file, std::string const& name);

private:
    std::unique_ptr<std::streambuf> buffer_;
};

}  // namespace phantomsql
