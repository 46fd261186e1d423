/// @file Defines `require_valid`, which checks values that a program made rather than SQL.
///
/// A C++ type can hold more than its SQL type: a std::string any bytes, a `date` any integer. SQL cannot read the text form of
/// such a value, so a dump that contained it could not be loaded.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb {

/// Whether `require_valid` has anything to check in values of this type.
constexpr bool can_be_invalid(type_id type) {
    using enum type_id;
    constexpr std::uint64_t checked = [] {
        std::uint64_t bits = 0;
        for (type_id const id : {text, varchar, bpchar, name, json, jsonb, date, time, timestamp, timestamptz, float4})
            bits |= std::uint64_t{1} << static_cast<unsigned>(id);
        return bits;
    }();
    unsigned const element = static_cast<unsigned>(type) & ~array_bit;
    return element < 64 && (checked >> element & 1) != 0;
}

/// Throws `character_not_in_repertoire` if the text is not UTF-8 or has a zero byte. It is fastest for ASCII.
void require_valid_text(std::string_view text);

/// Checks a value that is not NULL, or each element of an array. Throws `character_not_in_repertoire` for text,
/// `datetime_field_overflow` for dates and times, and `numeric_value_out_of_range` for a `real`.
void require_valid(type_id type, datum value);

/// Returns the text with each invalid byte written as `\xNN`, for messages.
std::string with_invalid_bytes_escaped(std::string_view text);

}  // namespace phantomdb
