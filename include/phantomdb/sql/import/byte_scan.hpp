/// @file Defines searches through text that test 16 bytes at a time.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace phantomdb::sql::importing {

/// The bytes are signed, so `bytes < ' '` holds for control characters and for everything beyond ASCII.
using byte_block [[gnu::vector_size(16)]] = signed char;

inline byte_block repeated_byte(char byte) { return byte_block{} + static_cast<signed char>(byte); }

inline byte_block load_block(char const* at) {
    byte_block bytes;
    std::memcpy(&bytes, at, sizeof bytes);
    return bytes;
}

/// Returns a bit for each byte of the result of a comparison, with the first byte in the lowest bit.
inline unsigned matching_bits(byte_block matches) {
#ifdef __SSE2__
    return static_cast<unsigned>(_mm_movemask_epi8(reinterpret_cast<__m128i>(matches)));
#else
    static_assert(std::endian::native == std::endian::little);
    std::uint64_t halves[2];
    std::memcpy(halves, &matches, sizeof halves);
    auto const gather = [](std::uint64_t half) { return ((half & 0x8080808080808080u) * 0x0002040810204081u) >> 56; };
    return static_cast<unsigned>(gather(halves[0]) | gather(halves[1]) << 8);
#endif
}

/// Returns the first byte that `test` matches, or `end`. `test` maps a `byte_block` to the result of a comparison.
/// No byte at or behind `end` is read.
template <class Test>
[[gnu::always_inline]] inline char const* find_byte(char const* at, char const* end, Test test) {
    for (; end - at >= 16; at += 16) {
        if (unsigned const bits = matching_bits(test(load_block(at)))) return at + std::countr_zero(bits);
    }
    if (at == end) return end;
    char rest[16] = {};
    std::memcpy(rest, at, static_cast<std::size_t>(end - at));
    return at + std::countr_zero(matching_bits(test(load_block(rest))) | 1u << (end - at));
}

/// Returns the offset of the first byte from `from` on that `test` matches, or the size of the text.
template <class Test>
std::size_t find_byte(std::string_view text, std::size_t from, Test test) {
    return static_cast<std::size_t>(find_byte(text.data() + from, text.data() + text.size(), test) - text.data());
}

/// Matches the bytes that `file_field::is_plain` rules out.
inline byte_block is_not_plain(byte_block bytes) { return (bytes < ' ') | (bytes == '\\'); }
inline byte_block is_line_end(byte_block bytes) { return (bytes == '\n') | (bytes == '\r'); }

}  // namespace phantomdb::sql::importing
