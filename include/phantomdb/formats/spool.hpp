/// @file Defines `spool`, which collects any number of bytes and then shows them as one string.
#pragma once

#include <phantomdb/env/temporary_file.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::formats {

/// More than 256 KB go to a temporary file that is mapped. Smaller spools stay in memory until those of the process have
/// 8 MB together, and further ones share temporary files. If no such file can be created, as on a read-only system,
/// everything stays in memory. One thread at a time may use a spool.
class spool {
public:
    /// Throws `disk_full` or `io_error`. Small pieces are buffered.
    void append(std::string_view bytes) {
        size_ += bytes.size();
        if (buffer_.size() + bytes.size() <= buffer_bytes || !has_file()) {
            buffer_ += bytes;
            return;
        }
        file_->append(buffer_);
        buffer_.clear();
        if (bytes.size() > buffer_bytes / 2) file_->append(bytes);
        else buffer_ = bytes;
    }

    std::size_t size() const { return size_; }

    /// Returns all bytes, which are valid until the spool is destroyed. Nothing may be appended afterwards.
    /// No zero byte follows them, and reading past their end may fault.
    std::string_view finish();

private:
    static constexpr std::size_t buffer_bytes = std::size_t{256} << 10;

    bool has_file() {
        if (!has_tried_file_) file_ = env::temporary_file::create();
        has_tried_file_ = true;
        return file_.has_value();
    }

    std::string buffer_;
    std::size_t size_ = 0;
    bool has_tried_file_ = false;
    std::optional<env::temporary_file> file_;
    std::shared_ptr<void const> owner_;  ///< It holds the finished bytes.
    std::string_view finished_;
};

}  // namespace phantomdb::formats
