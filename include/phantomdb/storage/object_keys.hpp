/// @file Converts between keys and the IDs of tables and indexes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::storage {

/// The number that the first four bytes of `key` are; shorter keys belong to object 0.
inline std::uint32_t object_of(std::string_view key) {
    if (key.size() < 4) return 0;
    auto const byte = [&](std::size_t i) { return std::uint32_t{static_cast<unsigned char>(key[i])}; };
    return byte(0) << 24 | byte(1) << 16 | byte(2) << 8 | byte(3);
}

inline std::string object_prefix(std::uint32_t object) {
    return {static_cast<char>(object >> 24), static_cast<char>(object >> 16), static_cast<char>(object >> 8),
            static_cast<char>(object)};
}

/// The first key behind those of `object`; empty where there is none.
inline std::string object_end(std::uint32_t object) {
    return object == 0xffff'ffffu ? std::string() : object_prefix(object + 1);
}

}  // namespace phantomdb::storage
