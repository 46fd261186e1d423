/// @file Defines `wire_modifier`, for the messages that describe columns.
#pragma once

#include <phantomdb/value/type.hpp>

#include <cstdint>

namespace phantomdb {

/// The modifier of a type as PostgreSQL puts it on the wire.
constexpr std::int32_t wire_modifier(sql_type type) {
    if (is_catalog_type(type.id)) return -1;
    type_id const plain = is_array(type.id) ? element_of(type.id) : type.id;
    constexpr std::int32_t unused_scale_bits = 0xf800;  // a negative scale has 11 bits on the wire
    if (plain == type_id::numeric && type.modifier >= 0) type.modifier &= ~unused_scale_bits;
    bool const counts_header = plain == type_id::numeric || plain == type_id::varchar || plain == type_id::bpchar;
    return type.modifier >= 0 && counts_header ? type.modifier + 4 : type.modifier;
}

}  // namespace phantomdb
