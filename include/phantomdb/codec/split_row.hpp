/// @file Defines the format of a *split row*, whose large values are stored apart, in chunks under keys of their own.
///
///     row     "\2\xff\xffL" · u16 references · u16 long numerics · u32 offset of the ends · u32 offset of the tail
///             for each reference: `large_value`
///             for each long numeric: u32 offset
///             the *inner row* (row_format.hpp), with `unread_value` for each large value. The offsets count from here.
///     chunk   u32 table ID + 2^31 · the rest of the row's key · u16 column · u32 number   →  up to `chunk_bytes`
///
/// The header lets a reader restore the row without the table's definition. Numbers in keys are big-endian.
#pragma once

#include <phantomdb/base/function_ref.hpp>

#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::codec {

inline constexpr std::uint32_t chunk_object_bit = std::uint32_t{1} << 31;
inline constexpr std::size_t chunk_suffix_bytes = 6, chunk_bytes = 4000;  // Four chunks fill a leaf.
/// This stands in a row for a large value that its reader has not requested.
inline constexpr std::string_view unread_value = "\xff\xfe<far>\xfd";

/// Selects the large values that a reader needs. By default it needs all.
struct wanted_values {
    std::uint64_t columns = ~std::uint64_t{0};
    bool is_raw = false;  ///< Split rows are returned as they are stored.

    static constexpr wanted_values none() { return {0, false}; }
    static constexpr wanted_values raw() { return {0, true}; }
    constexpr void add(std::size_t column) { columns |= std::uint64_t{1} << column % 64; }
    constexpr bool has(std::size_t column) const { return (columns >> column % 64 & 1) != 0; }
};

struct large_value {
    std::uint16_t column = 0, variable_before = 0;
    std::uint32_t bytes = 0;
    std::uint32_t stored_bytes = 0;  ///< If it is less than `bytes`, the chunks hold one LZ4 block.
    std::uint32_t checksum = 0;      ///< It is the CRC32C of the value.

    bool operator==(large_value const&) const = default;
    std::uint32_t chunks() const { return static_cast<std::uint32_t>((stored_bytes + chunk_bytes - 1) / chunk_bytes); }
};

/// The answer is certain only for a row. Other values, such as those of index entries, can have any bytes.
[[gnu::always_inline]] inline bool looks_split(std::string_view stored) {
    return stored.size() >= 32 && std::memcmp(stored.data(), "\2\xff\xffL", 4) == 0;
}

inline bool is_chunk_key(std::string_view key) { return !key.empty() && (key[0] & 0x80) != 0; }

/// Returns the position among the chunks that corresponds to a row's key, or to a bound of such keys.
inline std::string chunk_prefix(std::string_view row_key) {
    std::string key(row_key.empty() ? std::string_view("\0", 1) : row_key);
    key[0] = static_cast<char>(key[0] | 0x80);
    return key;
}

std::string chunk_key(std::string_view row_key, std::uint16_t column, std::uint32_t number);
std::string row_key_of_chunk(std::string_view key);

struct split_row {
    std::vector<large_value> values;  ///< They are in the order of the columns.
    std::vector<std::uint32_t> long_numerics;
    std::uint32_t ends_offset = 0, tail_offset = 0;
    std::string_view inner;

    /// Borrows `stored`. The result has no values unless that is a well-formed split row.
    static split_row parse(std::string_view stored);
    std::string encode() const;

    /// Returns null if the column's value is in the row.
    large_value const* find(std::size_t column) const;

    /// Returns the ordinary row with the wanted values, each of which `fill` writes to the given address.
    std::string join(wanted_values wanted, function_ref<void(large_value const&, char*)> fill) const;
};

}  // namespace phantomdb::codec
