/// @file Defines the conversion between SQL numerics and Parquet's decimals, which are scaled integers.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

/// Throws `numeric_value_out_of_range` if the integer has more digits than `precision`.
/// A long result borrows from `memory`.
numeric decimal_from_integer(int128 unscaled, int precision, int scale, arena& memory);
/// Does the same for a big-endian integer in two's complement, which may have any length.
numeric decimal_from_bytes(std::string_view bytes, int precision, int scale, arena& memory);

/// Appends a finite number times 10^scale, as `width` big-endian bytes in two's complement. The width must suffice for
/// the precision. Throws `numeric_value_out_of_range` unless the product is an integer of at most `precision` digits.
void append_decimal(std::string& out, numeric number, int precision, int scale, std::size_t width);

}  // namespace phantomdb::formats::parquet
