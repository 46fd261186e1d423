/// @file Defines what a cast does to a value. Which casts there are, `castable.hpp` says.
#pragma once

#include <phantomdb/value/castable.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/record_forms.hpp>
#include <phantomdb/value/text_io.hpp>

#include <cmath>
#include <cstdint>
#include <string>

namespace phantomdb {

namespace detail {

[[noreturn]] inline void throw_integer_out_of_range(type_id type) {
    throw error(errc::numeric_value_out_of_range,
                type == type_id::oid ? "OID out of range" : std::string(facts(type).name) + " out of range");
}

inline std::int64_t narrow(std::int64_t value, type_id to) {
    bool fits = to == type_id::int2   ? value == static_cast<std::int16_t>(value)
                : to == type_id::int4 ? value == static_cast<std::int32_t>(value)
                : to == type_id::oid  ? value == static_cast<std::uint32_t>(value)
                                      : true;
    if (!fits) throw_integer_out_of_range(to);
    return value;
}

/// Half goes to the even neighbour.
inline std::int64_t round_to_integer(double value, type_id to) {
    double whole = std::rint(value);
    if (!(whole >= -9223372036854775808.0 && whole < 9223372036854775808.0)) throw_integer_out_of_range(to);
    return narrow(static_cast<std::int64_t>(whole), to);
}

inline double narrow_to_float4(double value) {
    auto narrowed = static_cast<float>(value);
    if (std::isinf(narrowed) && !std::isinf(value)) {
        throw error(errc::numeric_value_out_of_range, "value out of range: overflow");
    }
    if (narrowed == 0 && value != 0) throw error(errc::numeric_value_out_of_range, "value out of range: underflow");
    return static_cast<double>(narrowed);
}

inline datum cast_number(datum value, type_id from, type_id to, arena& memory) {
    if (is_object_reference(from)) from = type_id::oid;
    if (is_object_reference(to)) to = type_id::oid;
    switch (to) {
        case type_id::int2:
        case type_id::int4:
        case type_id::int8:
        case type_id::oid:
            if (from == type_id::numeric) return to_integer(value.n, to);
            if (physical_of(from) == physical::floating) return round_to_integer(value.d, to);
            // oid and int4 share their bits.
            if (from == type_id::oid && to == type_id::int4) return std::int64_t{static_cast<std::int32_t>(value.i)};
            if (to == type_id::oid && from != type_id::int8) return std::int64_t{static_cast<std::uint32_t>(value.i)};
            return narrow(value.i, to);
        case type_id::numeric:
            if (physical_of(from) == physical::floating)
                return exact::from_float(value.d, from == type_id::float4, memory);
            return to_numeric(value.i);
        case type_id::float4:
            if (from == type_id::float8) return narrow_to_float4(value.d);
            if (from == type_id::numeric)
                return value.n.is_finite() ? parse_float4(to_text(value.n)) : to_double(value.n);
            return static_cast<double>(static_cast<float>(value.i));
        default:
            if (from == type_id::numeric)
                return value.n.is_long() ? parse_float8(to_text(value.n)) : to_double(value.n);
            return from == type_id::float4 ? value.d : static_cast<double>(value.i);
    }
}

inline datum cast_document(document_view document, type_id to, arena& memory) {
    if (to == type_id::json) return memory.copy(to_text(document));
    bool wanted = to == type_id::boolean ? document.is_boolean() : document.is_number();
    if (!wanted) {
        auto kind = document.is_number() ? std::string_view("numeric") : name_of(document.kind());
        throw error(errc::invalid_parameter_value,
                    "cannot cast jsonb " + std::string(kind) + " to type " + std::string(facts(to).name));
    }
    if (to == type_id::boolean) return std::int64_t{document.as_boolean()};
    numeric const number = document.as_numeric(memory);
    return to == type_id::numeric ? number : cast_number(number, type_id::numeric, to, memory);
}

inline datum cast_temporal(datum value, type_id from, type_id to, format_settings const& settings) {
    std::int64_t moment = value.i;
    switch (from) {
        case type_id::date:
            moment = timestamp_from_date(moment);
            return to == type_id::timestamptz ? instant_from_local(moment, *settings.zone) : moment;
        case type_id::time: return interval{moment, 0, 0};
        case type_id::interval:
            moment = value.v.microseconds;
            return moment - floor_divide(moment, microseconds_per_day) * microseconds_per_day;
        case type_id::timestamptz: moment = local_from_instant(moment, *settings.zone); break;
        default: break;
    }
    if (to == type_id::timestamptz) return instant_from_local(moment, *settings.zone);
    if (to == type_id::timestamp) return moment;
    if (to == type_id::date) return date_from_timestamp(moment);
    if (!is_finite_timestamp(moment)) throw_timestamp_out_of_range();
    return moment - floor_divide(moment, microseconds_per_day) * microseconds_per_day;
}

}  // namespace detail

/// The value as another type, its modifier applied. `context` tells a written cast, which cuts text that is too long,
/// from an assignment, which refuses it (22001). Text-like results borrow from `value` or `memory`.
/// Throws what PostgreSQL throws: 22003, 22P02, 22007, 22008, 22023; 42846 where there is no such cast.
/// An infinite timestamp cast to time raises 22008, where PostgreSQL answers NULL.
datum cast(datum value, sql_type from, sql_type to, arena& memory, format_settings const& settings,
           cast_context context = cast_context::explicit_only);

}  // namespace phantomdb
