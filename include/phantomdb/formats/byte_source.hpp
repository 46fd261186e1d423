/// @file Defines `byte_source`, which reads parts of a file, and its implementation for bytes in memory.
#pragma once

#include <phantomdb/base/error.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::formats {

/// One thread at a time may use a source.
class byte_source {
public:
    byte_source() = default;
    byte_source(byte_source const&) = delete;
    byte_source& operator=(byte_source const&) = delete;
    byte_source(byte_source&&) = delete;
    byte_source& operator=(byte_source&&) = delete;
    virtual ~byte_source() = default;

    virtual std::uint64_t size() const = 0;

    /// Returns exactly these bytes. They are valid until `buffer` changes or the source is destroyed.
    /// Throws `bad_copy_file_format` if the file ends before them.
    std::string_view read(std::uint64_t offset, std::uint64_t count, std::string& buffer) const {
        if (offset > size() || count > size() - offset)
            throw error(errc::bad_copy_file_format, "the file is truncated or damaged");
        return read_within(offset, static_cast<std::size_t>(count), buffer);
    }

private:
    virtual std::string_view read_within(std::uint64_t offset, std::size_t count, std::string& buffer) const = 0;
};

/// The bytes must outlive the source.
class memory_source final : public byte_source {
public:
    explicit memory_source(std::string_view bytes) : bytes_(bytes) {}
    std::uint64_t size() const override { return bytes_.size(); }

private:
    std::string_view read_within(std::uint64_t offset, std::size_t count, std::string& /*buffer*/) const override {
        return bytes_.substr(static_cast<std::size_t>(offset), count);
    }

    std::string_view bytes_;
};

}  // namespace phantomdb::formats
