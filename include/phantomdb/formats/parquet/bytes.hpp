/// @file Defines `byte_cursor`, which reads the numbers of a Parquet file with bounds checks, and how they are written.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/error.hpp>

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

static_assert(std::endian::native == std::endian::little, "numbers are copied as they are in memory");

/// Throws `bad_copy_file_format`. The reason is a clause, such as "a page is too short".
[[noreturn, gnu::cold, gnu::noinline]] inline void throw_damaged(std::string_view reason) {
    throw error(errc::bad_copy_file_format, "the Parquet file is damaged: " + std::string(reason));
}

/// The caller must have checked that the number lies within the bytes.
template <class Number>
Number load(std::string_view bytes, std::size_t offset = 0) {
    PHANTOMDB_HOT_ASSERT(offset + sizeof(Number) <= bytes.size());
    Number number;
    std::memcpy(&number, bytes.data() + offset, sizeof number);
    return number;
}

template <class Number>
void append_number(std::string& out, Number number) {
    out.append(reinterpret_cast<char const*>(&number), sizeof number);
}

inline void append_uleb128(std::string& out, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
    out += static_cast<char>(number);
}

/// Consumes borrowed bytes from the front. Each call throws `bad_copy_file_format` if too few are left.
class byte_cursor {
public:
    byte_cursor() = default;
    explicit byte_cursor(std::string_view bytes) : rest_(bytes) {}

    std::string_view rest() const { return rest_; }

    std::string_view take(std::uint64_t count) {
        if (count > rest_.size()) throw_damaged("a page or the footer ends too early");
        std::string_view const bytes = rest_.substr(0, static_cast<std::size_t>(count));
        rest_.remove_prefix(bytes.size());
        return bytes;
    }

    template <class Number>
    Number number() {
        return load<Number>(take(sizeof(Number)));
    }

    /// Takes bytes that follow their length, which has four bytes.
    std::string_view take_with_length() { return take(number<std::uint32_t>()); }

    std::uint64_t uleb128() {
        std::uint64_t value = 0;
        for (unsigned shift = 0; shift < 64; shift += 7) {
            auto const byte = number<std::uint8_t>();
            value |= std::uint64_t{byte & 0x7fu} << shift;
            if (byte < 0x80) return value;
        }
        throw_damaged("a number has more than 64 bits");
    }

    std::int64_t zigzag() {
        std::uint64_t const value = uleb128();
        return static_cast<std::int64_t>((value >> 1) ^ (0 - (value & 1)));
    }

private:
    std::string_view rest_;
};

}  // namespace phantomdb::formats::parquet
