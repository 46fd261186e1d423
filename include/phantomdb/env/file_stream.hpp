/// @file Defines `file_stream`.
#pragma once

#include <phantomdb/env/native.hpp>

#include <array>
#include <cstdint>
#include <istream>
#include <optional>
#include <streambuf>
#include <string>

namespace phantomdb::env {

/// Reads a file from its start. Unlike `std::ifstream`, it lets others rename the file on Windows too.
class file_stream : private std::streambuf {
public:
    /// A file that does not exist reads as empty. Throws `io_error`.
    explicit file_stream(std::string const& path) {
        if (native().exists(path)) file_ = native().open(path, open_mode::read);
    }

    std::istream& stream() { return stream_; }

protected:
    int_type underflow() override {
        std::size_t const bytes = file_ ? file_->read_at(offset_, buffer_) : 0;
        offset_ += bytes;
        setg(buffer_.data(), buffer_.data(), buffer_.data() + bytes);
        return bytes == 0 ? traits_type::eof() : traits_type::to_int_type(buffer_[0]);
    }

private:
    std::optional<native::file_type> file_;
    std::uint64_t offset_ = 0;
    std::array<char, 8192> buffer_{};
    std::istream stream_{this};
};

}  // namespace phantomdb::env
