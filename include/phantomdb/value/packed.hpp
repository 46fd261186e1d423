/// @file Defines the way to the packed types (`is_packed`): ranges, network addresses, bit strings and others that SQL alone has.
///
/// Their code is compiled once, in value/packed/. The functions here stand behind `parse_text`, `append_binary`, `compare`, `cast`
/// and their kin, and have the same contracts.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <compare>
#include <string>
#include <string_view>

namespace phantomdb {

struct format_settings;  // format_settings.hpp

datum parse_packed_text(sql_type type, std::string_view text, arena& memory, format_settings const& settings);
datum parse_packed_binary(sql_type type, std::string_view bytes, arena& memory, format_settings const& settings);
void append_packed_text(std::string& out, type_id type, datum value, format_settings const& settings);
void append_packed_binary(std::string& out, type_id type, datum value);

/// Bytes that sort as the value does, and are equal for equal values. Indexes store them. Valid until the thread's next call.
std::string_view packed_key(type_id type, std::string_view value);
std::strong_ordering compare_packed(type_id type, std::string_view a, std::string_view b);

/// `is_explicit`: bit strings are cut or padded, not refused.
datum apply_packed_modifier(datum value, sql_type type, arena& memory, bool is_explicit);
/// A cast from or to a packed type; neither type is a string. The caller applies the modifier.
datum cast_packed(datum value, type_id from, sql_type to, arena& memory, format_settings const& settings);
/// Whether CREATE TYPE can make a range over the type.
bool can_bound_range(type_id type);
/// An inet cast to a string: unlike its output, this always shows the length of the mask.
std::string_view inet_as_text(std::string_view value, arena& memory);

}  // namespace phantomdb
