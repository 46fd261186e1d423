/// @file Defines how both kinds of target describe columns, and the values that they pass to binary file formats.
#pragma once

#include "target.hpp"

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/format_settings.hpp>

#include <string>
#include <string_view>

namespace phantomsql {

result_column describe_column(std::string name, phantomdb::sql_type type);

/// Returns the type that values have in a file. Numbers, text, `bytea`, dates, times, intervals, UUIDs and JSON keep
/// their type. An `oid` becomes `bigint`, and everything else `text`. An array's elements follow the same rules.
phantomdb::sql_type exported_type(phantomdb::sql_type type);

/// Converts a value to its exported type. The result borrows from the value or from `memory`.
phantomdb::datum exported_value(phantomdb::sql_type type, phantomdb::datum value, phantomdb::arena& memory,
                                phantomdb::format_settings const& settings);

/// Reads the text of an array of this type into an array that has the text of each element. Throws `phantomdb::error`.
std::string_view array_of_texts(phantomdb::type_id type, std::string_view text, phantomdb::arena& memory);

}  // namespace phantomsql
