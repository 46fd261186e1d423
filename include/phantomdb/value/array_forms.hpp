/// @file Declares the order, text, binary form and casts of arrays. value/array_forms.ipp defines them, so that what compares,
/// prints or reads values of any type need not compile them.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <compare>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

struct format_settings;
enum class cast_context : std::uint8_t;
enum class overlong : bool;

/// By elements, NULL above all others; then the shorter one first, then by dimensions. Throws 42883 for elements without order.
std::strong_ordering compare_arrays(std::string_view a, std::string_view b);
/// Equal for arrays that compare equal.
std::uint64_t hash_of_array(std::string_view array);

/// An array of one dimension, and the elements of one, row by row. Text is copied into the array, and borrowed from it.
std::string array_of_values(type_id element, std::span<nullable_datum const> values);
std::vector<nullable_datum> values_of_array(std::string_view array);
/// The same for a std::vector, which would lose further dimensions. Throws `feature_not_supported` for those.
std::vector<nullable_datum> values_of_vector(std::string_view array);

/// `{1,"b c",NULL}`, with `[0:2]=` before it where subscripts don't begin at 1. int2vector and oidvector: `1 2`.
void append_array_text(std::string& out, sql_type type, std::string_view array, format_settings const& settings);
/// Throws 22P02 and what reading an element throws.
std::string_view parse_array_text(sql_type type, std::string_view text, arena& memory, format_settings const& settings);

void append_array_binary(std::string& out, sql_type type, std::string_view array, format_settings const& settings);
/// Reads untrusted bytes. Throws 22P03, 42804 where the elements are of another type, and what reading an element throws.
std::string_view parse_array_binary(sql_type type, std::string_view bytes, arena& memory,
                                    format_settings const& settings);

/// Casts each element.
std::string_view cast_array(std::string_view array, sql_type from, sql_type to, arena& memory,
                            format_settings const& settings, cast_context context);
/// Applies the type's modifier to each element.
std::string_view apply_array_modifier(std::string_view array, sql_type type, arena& memory, overlong policy);

}  // namespace phantomdb
