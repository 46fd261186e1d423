/// @file Defines `output_file`: a file, a device or a command that the shell writes to.
#pragma once

#include "compression.hpp"
#include "file_endings.hpp"
#include "staged_file.hpp"

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace phantomsql {

/// A file to write or, with `|` before it, a command to write to. A command may stop reading at any time.
///
/// A regular file gets its name in `close`, so an object that is destroyed without it leaves nothing behind. Plain text
/// gets its name earlier, at the first `checkpoint` that has output, so that others can read it between statements.
/// The file is compressed if its name says so.
class output_file {
public:
    /// `contents` is empty for text. Throws `command_error`, also if the name promises another format.
    explicit output_file(std::string const& name, std::optional<binary_format> contents = {});
    ~output_file();
    output_file(output_file const&) = delete;
    output_file& operator=(output_file const&) = delete;

    std::string const& name() const { return name_; }
    bool is_empty() const { return size_ == 0; }
    bool is_regular() const { return staged_.has_value(); }
    /// Returns whether every checkpoint is a valid end of the file.
    bool is_plain_text() const { return is_plain_text_; }

    /// `check` and `close` report the errors of this function and the next two.
    void write(std::string_view bytes);
    /// Marks what has been written as complete.
    void checkpoint();
    /// Removes what has been written since the last checkpoint. Returns false if that is not possible.
    bool roll_back();

    /// Throws `report` if a write has failed.
    void check() const;
    /// Completes the file, or waits for the command. Throws `command_error` if either fails.
    void close();

private:
    template <class Work>
    void record_failure_of(Work const& work);
    void drain(bool is_last);
    void publish();
    /// Returns false if the command failed.
    bool release();

    std::string name_;
    std::optional<staged_file> staged_;
    std::FILE* stream_ = nullptr;  ///< It is the command or the device. Only its descriptor is used.
    std::unique_ptr<compressor> compressor_;
    bool is_plain_text_ = true;
    std::string pending_;
    std::uint64_t size_ = 0, checkpoint_size_ = 0;  ///< These count bytes before compression.
    std::string failure_;                           ///< It is the message for the first write that failed.
};

}  // namespace phantomsql
