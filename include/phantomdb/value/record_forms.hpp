/// @file Declares the order, text, binary form and casts of records. value/record_forms.ipp defines them, so that code for values of
/// any type need not compile them.
#pragma once

#include <phantomdb/value/array_forms.hpp>

namespace phantomdb {

/// Field by field, NULL above all others. Throws 42804 for records of different shapes, 42883 for fields without order.
std::strong_ordering compare_records(std::string_view a, std::string_view b);
/// Equal for records that compare equal.
std::uint64_t hash_of_record(std::string_view record);

/// `(1,"b c",)`. Throws 54000 for text that gets too large: quotes double with each level of nesting.
void append_record_text(std::string& out, std::string_view record, format_settings const& settings);
/// Throws 22P02, 0A000 for an anonymous type, and what reading a field throws.
std::string_view parse_record_text(sql_type type, std::string_view text, arena& memory,
                                   format_settings const& settings);

void append_record_binary(std::string& out, std::string_view record, format_settings const& settings);
/// Reads untrusted bytes. Throws 22P03, 42804 for other fields than the type's, and what reading a field throws.
std::string_view parse_record_binary(sql_type type, std::string_view bytes, arena& memory,
                                     format_settings const& settings);

/// Casts each field of a record, or of an array of records. Throws 42846 where the numbers of fields differ.
std::string_view cast_records(std::string_view bytes, sql_type from, sql_type to, arena& memory,
                              format_settings const& settings, cast_context context);

}  // namespace phantomdb
