/// @file Defines the hash of bytes and integers, for hash tables in memory. Not for anything stored.
#pragma once

#include <phantomdb/value/wide_integer.hpp>

#include <cstdint>
#include <cstring>
#include <string_view>

namespace phantomdb {

/// Mixes two words by folding their 128-bit product. (Source: Wang Yi, wyhash.)
constexpr std::uint64_t mix(std::uint64_t a, std::uint64_t b) {
    uint128 product = static_cast<uint128>(a) * b;
    return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

constexpr std::uint64_t hash_of(std::uint64_t value) { return mix(value ^ 0xa0761d6478bd642fu, 0xe7037ed1a0b428dbu); }

/// Reads eight bytes a step.
inline std::uint64_t hash_of(std::string_view bytes) {
    char const* at = bytes.data();
    std::size_t left = bytes.size();
    std::uint64_t hash = 0x8ebc6af09c88c6e3u ^ left, word = 0;
    for (; left >= 8; at += 8, left -= 8) {
        std::memcpy(&word, at, 8);
        hash = mix(hash ^ word, 0xe7037ed1a0b428dbu);
    }
    if (left != 0) {
        // Pieces that overlap: a copy of a variable length would be a call, and be read before it is written.
        auto const piece = [&](auto bits, std::size_t offset) {
            std::memcpy(&bits, at + offset, sizeof bits);
            return std::uint64_t{bits} << 8 * offset;
        };
        std::uint32_t const four = 0;
        std::uint8_t const one = 0;
        word = left >= 4 ? piece(four, 0) | piece(four, left - 4)
                         : piece(one, 0) | piece(one, left / 2) | piece(one, left - 1);
        hash = mix(hash ^ word, 0x589965cc75374cc3u);
    }
    return mix(hash, 0xa0761d6478bd642fu);
}

}  // namespace phantomdb
