/// @file Defines `input_file`, the bytes of a file, a pipe, an upload or something that was unpacked.
#pragma once

#include <phantomdb/env/readable_file.hpp>
#include <phantomdb/formats/byte_source.hpp>
#include <phantomdb/formats/reading.hpp>
#include <phantomdb/formats/spool.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace phantomdb::formats {

/// Copies share the bytes. An input keeps no file open, so that an import may have thousands. It never maps a user's
/// file, because another program could truncate that, and reading the lost pages would kill this process.
class input_file {
public:
    /// The bytes must outlive the input and its sources.
    explicit input_file(std::string_view bytes = {}) : bytes_(bytes) {}
    explicit input_file(spool bytes);
    /// A pipe is read to its end at once. Throws `io_error`.
    static input_file open(std::string const& path, progress_callback progress);
    static input_file from_standard_input(progress_callback progress);

    std::uint64_t size() const { return path_.empty() ? bytes_.size() : stamp_.size; }
    /// Returns an empty string unless the bytes are read from a regular file.
    std::string const& path() const { return path_; }

    /// The source may outlive this. If a file has grown, as logs do, the source has its earlier size.
    std::shared_ptr<byte_source const> source() const;
    /// Throws `io_error` if the file has changed since `open`.
    void require_unchanged() const;

    /// Copies a regular file into a spool, and returns all bytes. They are valid while this input or a later copy lives.
    std::string_view load(progress_callback progress);

private:
    std::string path_;
    env::file_stamp stamp_;
    std::shared_ptr<spool> spool_;
    std::string_view bytes_;
};

/// Calls `take` with consecutive pieces of the source, from `offset` to its end.
void for_each_piece(byte_source const& source, std::uint64_t offset, progress_callback progress,
                    function_ref<void(std::string_view)> take);

}  // namespace phantomdb::formats
