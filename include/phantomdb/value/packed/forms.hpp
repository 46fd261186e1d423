/// @file Defines `forms`, what a packed type says about itself, and small tools for its bytes.
#pragma once

#include <phantomdb/value/binary_io.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::packed {

/// Values are bytes. Types that lie in `datum::i` are given and taken in their binary form. `read` and `receive` check their
/// input and throw as PostgreSQL does; the others trust theirs.
struct forms {
    std::string (*read)(type_id, std::string_view text, format_settings const&) = nullptr;
    void (*print)(std::string& out, type_id, std::string_view value, format_settings const&) = nullptr;
    /// Null: all bytes of the type's size are a value.
    std::string (*receive)(type_id, std::string_view bytes) = nullptr;
    /// Null: the value is its own binary form.
    void (*send)(std::string& out, type_id, std::string_view value) = nullptr;
    /// See `packed_key`. Null: the value is its own key.
    void (*key)(std::string& out, std::string_view value) = nullptr;
};

using detail::append_big_endian;
using detail::invalid_input;
using detail::is_digit;
using detail::is_space;
using detail::take_big_endian;
using detail::throw_bad_binary;

inline constexpr std::uint64_t sign_bit = std::uint64_t{1} << 63;

/// The last `size` bytes of the number, big-endian.
inline std::string bytes_of(uint128 number, std::size_t size) {
    std::string bytes(size, '\0');
    for (; size-- > 0; number >>= 8) bytes[size] = static_cast<char>(number);
    return bytes;
}
template <class Number = std::uint64_t>
Number number_of(std::string_view bytes) {
    uint128 number = 0;
    for (char c : bytes) number = number << 8 | static_cast<unsigned char>(c);
    return static_cast<Number>(number);
}

/// Bytes behind their length, as binary forms nest them.
inline void append_sized(std::string& out, std::string_view bytes) {
    append_big_endian(out, static_cast<std::uint32_t>(bytes.size()));
    out += bytes;
}
inline std::string_view take_sized(std::string_view& bytes) {
    std::size_t const size = take_big_endian<std::uint32_t>(bytes);
    if (size > bytes.size()) throw_bad_binary();
    std::string_view const part = bytes.substr(0, size);
    bytes.remove_prefix(size);
    return part;
}

inline void skip_spaces(std::string_view& text) {
    while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
}
/// Removes `prefix` if the text begins with it.
inline bool take(std::string_view& text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}
/// Removes up to `most` digits and gives their value; -1 where there is none, or the value does not fit.
inline std::int64_t take_number(std::string_view& text, int base = 10, std::size_t most = 64) {
    std::uint32_t number = 0;
    auto const [end, fault] = std::from_chars(text.data(), text.data() + std::min(most, text.size()), number, base);
    if (fault != std::errc{}) return -1;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return number;
}
inline std::string in_quotes(std::string_view text) { return '"' + std::string(text) + '"'; }

}  // namespace phantomdb::packed
