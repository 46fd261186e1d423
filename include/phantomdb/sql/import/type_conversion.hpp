/// @file Defines how the values of a typed file fit a column of another type.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/fixed_time_zone.hpp>
#include <phantomdb/value/type.hpp>

#include <string>

namespace phantomdb::sql::importing {

/// Returns a type that holds all values of both types. It is text if they have nothing else in common.
sql_type common_file_type(sql_type a, sql_type b);

/// Describes one column of a new table in all typed files.
struct typed_column {
    sql_type type;
    std::string file_name;  ///< This file has values in the column.
    bool has_values = false;
};

/// Returns whether `from` has local times and `to` has points in time, so that a time zone has to be assumed.
bool needs_time_zone(sql_type from, sql_type to);

/// It ends the notes on such columns.
inline constexpr char const* assumed_time_zone = "they are read in the session's time zone";

/// Converts a value to a wider type through its text. Times without a zone are read in `zone`. The result borrows from the
/// value or from `memory`.
datum widen_value(datum value, sql_type from, sql_type to, time_zone const& zone, arena& memory);

/// How a value of a file is given to COPY for a column that exists.
struct column_fit {
    sql_type sent;
    bool is_integer = false;  ///< COPY must get `5` for `5.00`.
    std::string risk;         ///< It ends a note, or is empty if a value either arrives unchanged or is refused.
};

/// `target` is a type as `format_type` writes it.
column_fit fit_to_column(sql_type source, std::string const& target);

}  // namespace phantomdb::sql::importing
