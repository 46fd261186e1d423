/// @file Defines what a datum borrows, and how it is kept longer than its source: text, and the digits of a long numeric.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <string_view>

namespace phantomdb {

/// Whether a datum that is not NULL points to bytes outside itself.
constexpr bool borrows_bytes(type_id type, datum const& cell) {
    return physical_of(type) == physical::text || (type == type_id::numeric && cell.n.is_long());
}
/// The bytes of a datum that `borrows_bytes`.
inline std::string_view borrowed_bytes(type_id type, datum const& cell) {
    return type == type_id::numeric ? cell.n.digits() : cell.t;
}
/// The same value over `copy`, a copy of its `borrowed_bytes`.
inline datum with_bytes(type_id type, datum const& cell, std::string_view copy) {
    return type == type_id::numeric ? datum{cell.n.with_digits(copy.data())} : datum{copy};
}

/// The same value, valid as long as `memory`.
inline datum kept_in(arena& memory, type_id type, datum const& cell) {
    return borrows_bytes(type, cell) ? with_bytes(type, cell, memory.copy(borrowed_bytes(type, cell))) : cell;
}

}  // namespace phantomdb
