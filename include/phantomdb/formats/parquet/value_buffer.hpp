/// @file Defines how the Parquet writer keeps the SQL values of a column until it encodes them.
///
/// Each value has a byte that is 0 for NULL. Otherwise the 8 or 16 bytes of its datum follow, and then the digits of a
/// long numeric. Text has its length in 8 bytes instead. Only the process that wrote the bytes reads them.
#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>

namespace phantomdb::formats::parquet {

constexpr std::size_t buffered_width(physical storage) {
    return storage == physical::integer || storage == physical::floating ? 8 : 16;
}

inline void append_buffered(std::string& buffer, physical storage, nullable_datum const& entry) {
    if (entry.null) {
        buffer += '\0';
        return;
    }
    char head[1 + sizeof(datum)] = {1};
    if (storage == physical::text) {
        std::uint64_t const size = entry.value.t.size();
        std::memcpy(head + 1, &size, sizeof size);
        buffer.append(head, 1 + sizeof size).append(entry.value.t);
        return;
    }
    std::memcpy(head + 1, &entry.value, sizeof(datum));
    buffer.append(head, 1 + buffered_width(storage));
    if (storage == physical::numeric && entry.value.n.is_long()) buffer += entry.value.n.digits();
}

/// The result borrows from the buffer.
inline nullable_datum take_buffered(byte_cursor& buffer, physical storage) {
    if (buffer.number<char>() == 0) return {};
    switch (storage) {
        case physical::integer: return datum{buffer.number<std::int64_t>()};
        case physical::floating: return datum{buffer.number<double>()};
        case physical::text: return datum{buffer.take(buffer.number<std::uint64_t>())};
        case physical::interval: return datum{buffer.number<interval>()};
        case physical::uuid: return datum{buffer.number<uuid>()};
        case physical::numeric: break;
    }
    auto const number = buffer.number<numeric>();
    if (!number.is_long()) return datum{number};
    return datum{numeric::borrowing(number.is_negative(), buffer.take(number.digit_count()), number.scale())};
}

}  // namespace phantomdb::formats::parquet
