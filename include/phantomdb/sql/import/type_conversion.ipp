#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/sql/import/type_conversion.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

bool is_point_in_time(type_id id) {
    return id == type_id::date || id == type_id::timestamp || id == type_id::timestamptz;
}

type_id common_type_id(type_id a, type_id b) {
    if (a == b) return a;
    if (a > b) std::swap(a, b);  // Within a category, later types are wider.
    if (is_number(a) && is_number(b)) {
        if (b <= type_id::numeric) return b;
        // A double cannot hold every bigint or numeric, while a numeric holds the digits of every double.
        return a == type_id::int8 || a == type_id::numeric ? type_id::numeric : type_id::float8;
    }
    if (is_point_in_time(a) && is_point_in_time(b)) return b;
    if (a == type_id::json && b == type_id::jsonb) return a;
    return is_string(a) && b == type_id::bytea ? b : type_id::text;
}

}  // namespace

sql_type common_file_type(sql_type a, sql_type b) {
    if (a == b) return a;
    if (is_array(a.id) && is_array(b.id)) {
        type_id const element = common_type_id(element_of(a.id), element_of(b.id));
        return {array_of(element == type_id::bytea ? type_id::text : element)};
    }
    return {is_array(a.id) || is_array(b.id) ? type_id::text : common_type_id(a.id, b.id)};
}

bool needs_time_zone(sql_type from, sql_type to) {
    if (is_array(from.id) && is_array(to.id)) return needs_time_zone({element_of(from.id)}, {element_of(to.id)});
    return to.id == type_id::timestamptz && (from.id == type_id::date || from.id == type_id::timestamp);
}

datum widen_value(datum value, sql_type from, sql_type to, time_zone const& zone, arena& memory) {
    if (from.id == to.id || (is_string(from.id) && (to.id == type_id::text || to.id == type_id::bytea))) return value;
    if (from.id == type_id::boolean) return std::string_view(value.i != 0 ? "true" : "false");
    return parse_text(to, memory.copy(to_text(from, value)), memory, {.zone = &zone});
}

column_fit fit_to_column(sql_type source, std::string const& target) {
    if (target == format_type(source) || target == format_type({source.id})) return {source, false, {}};
    if (target == "text" || (target.starts_with("character") && !target.ends_with(']')))
        return {{type_id::text}, false, {}};
    if (target == "bytea" && is_string(source.id)) return {{type_id::bytea}, false, {}};
    if (is_number(source.id) && (target == "smallint" || target == "integer" || target == "bigint"))
        return {is_integer(source.id) ? source : sql_type{type_id::numeric}, true, {}};
    bool const is_exact =
        (is_number(source.id) && target == "numeric") ||
        (is_integer(source.id) && target.starts_with("numeric(") && target.find('-') == target.npos) ||
        (target == "double precision" && is_number(source.id) &&
         common_type_id(source.id, type_id::float8) == type_id::float8) ||
        (source.id == type_id::date && target == "timestamp without time zone");
    if (is_exact) return {source, false, {}};
    if (is_string(source.id)) return {source, false, "its text is read as SQL reads a constant of that type"};
    if (source.id == type_id::timestamptz && !target.ends_with("with time zone"))
        return {source, false, "its values are those in UTC, and may be cut short"};
    if (source.id != type_id::timestamptz && is_point_in_time(source.id) && target.ends_with("with time zone"))
        return {source, false, "its values are read in the session's time zone"};
    return {source, false, "its values may be rounded or cut short"};
}

}  // namespace phantomdb::sql::importing
