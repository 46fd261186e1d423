/// @file Defines the *shape* of a columnar table, which tells the store how to split its rows into columns.
///
///     key     the key of the table's engine record (engine.hpp) · 'c'
///     value   one letter for each column: the `shape_letters` entry of the type that is stored in the same way
///
/// A shape is only a hint. The store splits a row only if it can restore the same bytes, and each group of rows records
/// the shape that it was written with.
#pragma once

#include <phantomdb/codec/engine.hpp>
#include <phantomdb/codec/row_format.hpp>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::codec {

/// The letters are part of the disk format.
inline constexpr std::string_view shape_letters = "bsiolnwt";
inline constexpr std::array<type_id, shape_letters.size()> shape_types{
    type_id::boolean, type_id::int2,    type_id::int4, type_id::oid,
    type_id::int8,    type_id::numeric, type_id::uuid, type_id::bytea};

/// Floats are stored as the integers that have the same bits.
constexpr char shape_letter(type_id type) {
    switch (detail::lane_of(type)) {
        case detail::lane::boolean: return 'b';
        case detail::lane::int2: return 's';
        case detail::lane::int4: return 'i';
        case detail::lane::oid:
        case detail::lane::float4: return 'o';
        case detail::lane::int8:
        case detail::lane::float8: return 'l';
        case detail::lane::number: return 'n';
        case detail::lane::wide: return 'w';
        case detail::lane::variable: break;
    }
    return 't';
}

constexpr bool is_shape(std::string_view letters) {
    return letters.size() < UINT16_MAX && letters.find_first_not_of(shape_letters) == std::string_view::npos;
}

inline std::string shape_record_key(std::uint32_t table) { return engine_record_key(table) + 'c'; }

/// Returns nothing unless `key` is that of a shape record.
inline std::optional<std::uint32_t> table_of_shape_record(std::string_view key) {
    if (key.size() != engine_record_key_bytes + 1 || key.back() != 'c') return std::nullopt;
    return object_of_engine_record(key.substr(0, engine_record_key_bytes));
}

}  // namespace phantomdb::codec
