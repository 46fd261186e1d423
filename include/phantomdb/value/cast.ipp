/// @file Converts a value between two types that are known only at run time.
#pragma once

#include <phantomdb/value/cast.hpp>

namespace phantomdb {

datum cast(datum value, sql_type from, sql_type to, arena& memory, format_settings const& settings,
           cast_context context) {
    auto modified = [&](datum made) {
        return apply_modifier(made, to, memory,
                              context == cast_context::explicit_only ? overlong::cut : overlong::refuse);
    };
    bool from_text = is_string(from.id) || from.id == type_id::unknown;
    if (from.id == to.id && holds_records(to.id)) return cast_records(value.t, from, to, memory, settings, context);
    if (is_binary_coercible(from.id, to.id)) return modified(value);
    if (castable(from.id, to.id) == cast_context::none) {
        throw error(errc::cannot_coerce,
                    "cannot cast type " + std::string(facts(from.id).name) + " to " + std::string(facts(to.id).name));
    }
    if (is_string(to.id)) {
        std::string_view text;
        if (from_text) {
            text = from.id == type_id::bpchar ? without_trailing_blanks(value.t) : value.t;
        } else if (from.id == type_id::boolean && to.id != type_id::name) {
            text = value.i != 0 ? "true" : "false";
        } else if (from.id == type_id::inet && to.id != type_id::name) {
            text = inet_as_text(value.t, memory);
        } else if (from.id == type_id::xml && to.id != type_id::name) {
            text = value.t;  // Unlike output, a cast keeps the declaration as it was written.
        } else {
            text = memory.copy(to_text(from, value, settings));
        }
        return modified(to.id == type_id::name ? fit_name(text) : text);
    }
    if (from_text) {
        return modified(parse_text({to.id, is_catalog_type(to.id) ? to.modifier : -1}, value.t, memory, settings));
    }
    if (is_packed(from.id) || is_packed(to.id)) return modified(cast_packed(value, from.id, to, memory, settings));
    if (facts(from.id).category == 'N' && facts(to.id).category == 'N') {
        return modified(detail::cast_number(value, from.id, to.id, memory));
    }
    if (from.id == type_id::boolean) return value;
    if (from.id == type_id::char_) return std::int64_t{value.t.empty() ? '\0' : static_cast<signed char>(value.t[0])};
    if (to.id == type_id::char_) {
        if (value.i != static_cast<signed char>(value.i)) detail::throw_integer_out_of_range(to.id);
        return memory.copy(std::string(value.i != 0, static_cast<char>(value.i)));
    }
    if (to.id == type_id::boolean && from.id == type_id::int4) return std::int64_t{value.i != 0};
    if (from.id == type_id::json) return memory.copy(parse_document(value.t));
    if (from.id == type_id::jsonb) return modified(detail::cast_document(document_view(value.t), to.id, memory));
    if (is_array(from.id)) return cast_array(value.t, from, to, memory, settings, context);
    return modified(detail::cast_temporal(value, from.id, to.id, settings));
}

}  // namespace phantomdb
