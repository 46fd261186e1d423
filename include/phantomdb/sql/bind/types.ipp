/// @file Implements the reading of type names.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/value/modifier.hpp>

#include <vector>

namespace phantomdb::sql {

namespace {

std::int32_t length_modifier(std::string_view shown, std::vector<std::int64_t> const& given, int position) {
    auto wrong = [&](std::string message) -> error {
        return error(errc::invalid_parameter_value, std::move(message)).at(position);
    };
    if (given.size() != 1) throw wrong("invalid type modifier");
    if (given[0] < 1) throw wrong("length for type " + std::string(shown) + " must be at least 1");
    std::int64_t const longest = shown.ends_with("bit") ? 8 * 10485760 : 10485760;
    if (given[0] > longest)
        throw wrong("length for type " + std::string(shown) + " cannot exceed " + std::to_string(longest));
    return static_cast<std::int32_t>(given[0]);
}

std::int32_t dimension_modifier(type_id type, std::vector<std::int64_t> const& given, int position) {
    if (given.size() != 1) throw error(errc::invalid_parameter_value, "invalid type modifier").at(position);
    if (given[0] >= 1 && given[0] <= max_dimensions(type)) return static_cast<std::int32_t>(given[0]);
    std::string const limit =
        given[0] < 1 ? " must be at least 1" : " cannot exceed " + std::to_string(max_dimensions(type));
    throw error(errc::invalid_parameter_value, "dimensions for type " + std::string(facts(type).name) + limit)
        .at(position);
}

void warn(name_space const* names, std::string const& message) {
    if (names != nullptr && names->warn != nullptr) (*names->warn)(message);
}

/// Digits behind a second's point: six at most.
std::int64_t kept_precision(std::int64_t given, std::string const& shown, std::string_view behind,
                            name_space const* names) {
    if (given <= 6) return given;
    warn(names,
         shown + "(" + std::to_string(given) + ")" + std::string(behind) + " precision reduced to maximum allowed, 6");
    return 6;
}

std::int32_t numeric_modifier(std::vector<std::int64_t> const& given, int position) {
    auto wrong = [&](std::string message) -> error {
        return error(errc::invalid_parameter_value, std::move(message)).at(position);
    };
    if (given.size() > 2) throw wrong("invalid NUMERIC type modifier");
    std::int64_t precision = given[0], scale = given.size() > 1 ? given[1] : 0;
    if (precision < 1 || precision > 1000) {
        throw wrong("NUMERIC precision " + std::to_string(precision) + " must be between 1 and 1000");
    }
    if (scale < -1000 || scale > 1000) {
        throw wrong("NUMERIC scale " + std::to_string(scale) + " must be between -1000 and 1000");
    }
    return numeric_type(static_cast<int>(precision), static_cast<int>(scale)).modifier;
}

std::int32_t fraction_modifier(std::vector<std::int64_t> const& given, std::string_view shown, std::string_view behind,
                               int position, name_space const* names) {
    if (given.size() != 1) throw error(errc::invalid_parameter_value, "invalid type modifier").at(position);
    if (given[0] < 0) {
        throw error(errc::invalid_parameter_value,
                    std::string(shown) + "(" + std::to_string(given[0]) + ") precision must not be negative")
            .at(position);
    }
    return static_cast<std::int32_t>(kept_precision(given[0], std::string(shown), behind, names));
}

/// `given` is what the grammar makes of `minute to second(3)`: the mask of fields, and the digits where they are written.
std::int32_t interval_modifier(std::vector<std::int64_t> const& given, int position, name_space const* names) {
    constexpr std::int64_t all_fields = interval_fields::all, all_digits = interval_fields::any_digits;
    std::int64_t digits = given.size() > 1 ? given[1] : all_digits;
    if (given.size() > 1 && digits < 0) {
        throw error(errc::invalid_parameter_value,
                    "INTERVAL(" + std::to_string(digits) + ") precision must not be negative")
            .at(position);
    }
    if (given.size() > 1 && digits != all_digits) digits = kept_precision(digits, "INTERVAL", "", names);
    if (given[0] == all_fields && digits == all_digits) return -1;
    return static_cast<std::int32_t>(given[0] << 16 | digits);
}

/// Errors are said to be at `position`.
sql_type read_type(ast type_name, std::string_view text, int position, name_space const* others) {
    auto names = type_name.names("names");
    std::string shown;
    for (auto part : names) shown += (shown.empty() ? "" : ".") + std::string(part);
    auto found = names.empty() || names.size() > 2 || (names.size() == 2 && names[0] != "pg_catalog")
                     ? std::nullopt
                     : find_type(names.back());
    if (found && others != nullptr && names.size() == 1 && is_hidden_type(*others, *found)) found.reset();
    if (!found && others != nullptr && !names.empty()) {
        std::string_view const schema = names.size() > 1 ? names[names.size() - 2] : std::string_view();
        if (auto const domain = find_made_type(*others, schema, names.back()); domain && domain->domain) {
            if (!type_name.list("typmods").empty())
                throw error(errc::syntax_error, "type modifier is not allowed for type \"" + shown + "\"").at(position);
            if (type_name.list("arrayBounds").empty()) return domain->domain->value.type;
            if (auto const array = schema::describe_type(*others->catalog, domain->id + 1))
                return array->domain->value.type;
            throw error(errc::feature_not_supported, "arrays of domains over arrays are not supported").at(position);
        }
        auto made = find_enumeration(*others, schema, names.back());
        if (made && !type_name.list("typmods").empty()) {
            throw error(errc::syntax_error, "type modifier is not allowed for type \"" + shown + "\"").at(position);
        }
        if (made && !type_name.list("arrayBounds").empty()) made->id = array_of(made->id);
        if (made) return *made;
    }
    if (!found && !names.empty()) {
        found = find_extension_type(names.back());
        if (found && others && !extension_of_type(*others, *found)) found.reset();
    }
    if (!found || *found == type_id::void_) {
        std::string_view const brackets = type_name.list("arrayBounds").empty() ? "" : "[]";
        throw error(errc::undefined_object, "type \"" + shown + std::string(brackets) + "\" does not exist")
            .at(position);
    }

    sql_type made{*found, -1};
    auto as_written = [&] {
        if (!type_name.list("arrayBounds").empty() && !is_array(made.id)) made.id = array_of(made.id);
        return made;
    };
    std::vector<std::int64_t> given;
    for (ast modifier : type_name.list("typmods")) {
        if (!modifier.is("A_Const") || !modifier.has("ival")) {
            throw error(errc::syntax_error, "type modifiers must be simple constants or identifiers").at(position);
        }
        given.push_back(integer_constant(modifier, text));
    }
    if (given.empty()) return as_written();
    switch (made.id) {
        case type_id::varchar: made.modifier = length_modifier("varchar", given, position); break;
        case type_id::bpchar: made.modifier = length_modifier("char", given, position); break;
        case type_id::bit:
        case type_id::varbit: made.modifier = length_modifier(facts(made.id).pg_name, given, position); break;
        case type_id::vector:
        case type_id::halfvec:
        case type_id::sparsevec: made.modifier = dimension_modifier(made.id, given, position); break;
        case type_id::timetz:
            made.modifier = fraction_modifier(given, "TIME", " WITH TIME ZONE", position, others);
            break;
        case type_id::numeric: made.modifier = numeric_modifier(given, position); break;
        case type_id::time: made.modifier = fraction_modifier(given, "TIME", "", position, others); break;
        case type_id::timestamp: made.modifier = fraction_modifier(given, "TIMESTAMP", "", position, others); break;
        case type_id::timestamptz:
            made.modifier = fraction_modifier(given, "TIMESTAMP", " WITH TIME ZONE", position, others);
            break;
        case type_id::interval: made.modifier = interval_modifier(given, position, others); break;
        default:
            throw error(errc::syntax_error, "type modifier is not allowed for type \"" + shown + "\"").at(position);
    }
    return as_written();
}

}  // namespace

sql_type type_of(ast type_name, std::string_view text, name_space const* names) {
    try {
        return read_type(type_name, text, 0, names);
    } catch (error& wrong) {  // only now, as it means to count the characters before it
        if (wrong.position == 0) wrong.position = character_position(text, type_name.location());
        throw;
    }
}

}  // namespace phantomdb::sql
