/// @file Defines `row_place`, which computes the system column `ctid` from a row's key.
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::exec::functions {

/// Different rows of a table have different places. A row's number or integer key (`is_number`) below 2^48 gives the 6 bytes of a tid,
/// big-endian. Any other key gives a longer value, which can be compared but has no text: a hash would let DELETE hit the wrong row.
inline std::string_view row_place(call_context& context, std::string_view key, bool is_number, bool is_signed) {
    constexpr std::size_t width = 6;
    if (key.size() <= schema::id_bytes) raise(errc::invalid_parameter_value, "not the key of a row");
    std::string place = std::string(width, '\0').append(key.substr(schema::id_bytes));
    if (is_signed) place[width] ^= '\x80';  // as codec/key.hpp did
    bool const fits = is_number && place.find_first_not_of('\0') >= place.size() - width;
    return context.memory.copy(std::string_view(place).substr(fits ? place.size() - width : 0));
}

/// Returns the table that stores a row: `tableoid`.
inline std::int64_t row_table(std::string_view key) {
    if (key.size() <= schema::id_bytes) raise(errc::invalid_parameter_value, "not the key of a row");
    std::int64_t id = 0;
    for (char const byte : key.substr(0, schema::id_bytes)) id = id << 8 | static_cast<unsigned char>(byte);
    return id;
}

}  // namespace phantomdb::exec::functions
