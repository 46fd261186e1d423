#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/decimals.hpp>
#include <phantomdb/formats/parquet/leaf_type.hpp>
#include <phantomdb/formats/parquet/limits.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/temporal.hpp>
#include <phantomdb/value/validity.hpp>

#include <cmath>
#include <limits>
#include <string>

namespace phantomdb::formats::parquet {
namespace {

type_id unannotated_sql_type(physical_type type) {
    switch (type) {
        case physical_type::boolean: return type_id::boolean;
        case physical_type::int32: return type_id::int4;
        case physical_type::int64: return type_id::int8;
        case physical_type::int96: return type_id::timestamp;
        case physical_type::float32: return type_id::float4;
        case physical_type::float64: return type_id::float8;
        default: return type_id::bytea;
    }
}

bool annotation_suits(annotation const& logical, physical_type type, std::size_t fixed_length) {
    bool const is_binary = type == physical_type::bytes || type == physical_type::fixed_bytes;
    auto const has_length = [&](std::size_t length) {
        return type == physical_type::fixed_bytes && fixed_length == length;
    };
    switch (logical.type) {
        case logical_type::string:
        case logical_type::enumeration:
        case logical_type::json: return is_binary;
        case logical_type::decimal:
            return (is_binary || type == physical_type::int32 || type == physical_type::int64) &&
                   logical.precision >= 1 && logical.scale >= 0 && logical.scale <= logical.precision;
        case logical_type::integer:
            if (logical.bits == 64) return type == physical_type::int64;
            return type == physical_type::int32 && (logical.bits == 8 || logical.bits == 16 || logical.bits == 32);
        case logical_type::date: return type == physical_type::int32;
        case logical_type::time:
            return type == (logical.unit == time_unit::millis ? physical_type::int32 : physical_type::int64);
        case logical_type::timestamp:
        case logical_type::duration: return type == physical_type::int64;
        case logical_type::interval: return has_length(12);
        case logical_type::uuid: return has_length(16);
        case logical_type::float16: return has_length(2);
        case logical_type::map:
        case logical_type::list: return false;
        default: return true;
    }
}

double half_to_double(std::uint16_t bits) {
    int const exponent = bits >> 10 & 31;
    int const fraction = bits & 1023;
    if (exponent == 31 && fraction != 0) return std::numeric_limits<double>::quiet_NaN();
    double const magnitude = exponent == 31  ? std::numeric_limits<double>::infinity()
                             : exponent == 0 ? std::ldexp(fraction, -24)
                                             : std::ldexp(fraction + 1024, exponent - 25);
    return bits >> 15 != 0 ? -magnitude : magnitude;
}

std::int64_t date_from_unix_days(std::int64_t days) {
    if (is_valid_date(days + unix_epoch_days)) [[likely]]
        return days + unix_epoch_days;
    if (days == stored_infinite_date) return temporal_limits::date_infinity;
    if (days == -stored_infinite_date) return temporal_limits::date_minus_infinity;
    throw_date_out_of_range();
}

std::int64_t require_timestamp_range(int128 microseconds) {
    if (microseconds < temporal_limits::timestamp_first || microseconds >= temporal_limits::timestamp_end)
        throw_timestamp_out_of_range();
    return static_cast<std::int64_t>(microseconds);
}

/// The bytes hold unsigned months, days and milliseconds.
interval interval_from_bytes(std::string_view bytes) {
    interval const span{std::int64_t{load<std::uint32_t>(bytes, 8)} * 1000, load<std::int32_t>(bytes, 4),
                        load<std::int32_t>(bytes)};
    if (span.days < 0 || span.months < 0) raise(errc::datetime_field_overflow, "interval out of range");
    return span;
}

void require_column_text(std::span<datum const> values) {
    try {
        for (datum const& value : values) require_valid_text(value.t);
    } catch (error& failure) {
        failure.hint = "Text must be UTF-8 without zero bytes. Write the column as binary data, or leave it out.";
        throw;
    }
}

}  // namespace

leaf_type::leaf_type(schema_element const& element, bool has_infinite_nanos)
    : stored_(*element.type),
      fixed_length_(static_cast<std::size_t>(element.fixed_length)),
      logical_(element.logical),
      has_infinite_nanos_(has_infinite_nanos) {
    if ((stored_ == physical_type::fixed_bytes && element.fixed_length < 1) ||
        !annotation_suits(logical_, stored_, fixed_length_))
        throw_damaged("a field has an invalid type");
    if (logical_.type == logical_type::decimal && logical_.precision > max_decimal_precision)
        throw_past_limit("a decimal type of more than " + std::to_string(max_decimal_precision) + " digits");
    sql_ = choose_sql_type();
}

sql_type leaf_type::choose_sql_type() const {
    constexpr int max_declared_precision = 1000;
    switch (logical_.type) {
        case logical_type::string:
        case logical_type::enumeration:
        case logical_type::null: return {type_id::text};
        case logical_type::json: return {type_id::jsonb};
        case logical_type::decimal:
            if (logical_.precision > max_declared_precision) return {type_id::numeric};
            return numeric_type(logical_.precision, logical_.scale);
        case logical_type::integer: {
            int const signed_bits = logical_.bits + (logical_.is_signed ? 0 : 1);
            if (signed_bits > 64) return numeric_type(20, 0);
            return {signed_bits <= 16 ? type_id::int2 : signed_bits <= 32 ? type_id::int4 : type_id::int8};
        }
        case logical_type::date: return {type_id::date};
        case logical_type::time: return {type_id::time};
        case logical_type::timestamp: return {logical_.is_utc ? type_id::timestamptz : type_id::timestamp};
        case logical_type::interval:
        case logical_type::duration: return {type_id::interval};
        case logical_type::uuid: return {type_id::uuid};
        case logical_type::float16: return {type_id::float4};
        default: return {unannotated_sql_type(stored_)};
    }
}

void leaf_type::convert(std::span<datum> values, arena& memory) {
    auto const replace_each = [values](auto convert_value) {
        for (datum& value : values) value = datum{convert_value(value)};
    };
    switch (logical_.type) {
        case logical_type::string:
        case logical_type::enumeration: return require_column_text(values);
        case logical_type::json:
            require_column_text(values);
            return replace_each([&](datum value) { return memory.copy(parse_document(value.t)); });
        case logical_type::null:
            if (!values.empty()) throw_damaged("a column of the null type has a value");
            return;
        case logical_type::decimal: return convert_decimals(values, memory);
        case logical_type::integer: return convert_integers(values);
        case logical_type::date: return replace_each([](datum value) { return date_from_unix_days(value.i); });
        case logical_type::time: return replace_each([this](datum value) { return to_time(value.i); });
        case logical_type::timestamp: return replace_each([this](datum value) { return to_timestamp(value.i); });
        case logical_type::duration: return replace_each([this](datum value) { return to_duration(value.i); });
        case logical_type::interval: return replace_each([](datum value) { return interval_from_bytes(value.t); });
        case logical_type::uuid: return replace_each([](datum value) { return load<uuid>(value.t); });
        case logical_type::float16:
            return replace_each([](datum value) { return half_to_double(load<std::uint16_t>(value.t)); });
        default:
            if (stored_ == physical_type::int96)
                replace_each([this](datum value) { return int96_to_timestamp(value.t); });
    }
}

void leaf_type::convert_integers(std::span<datum> values) const {
    if (logical_.bits < 32) {
        std::int64_t const count = std::int64_t{1} << logical_.bits;
        std::int64_t const least = logical_.is_signed ? -count / 2 : 0;
        for (datum const& value : values) {
            if (value.i >= least && value.i < least + count) continue;
            throw error(errc::numeric_value_out_of_range,
                        "value " + std::to_string(value.i) + " is out of range for its type " +
                            (logical_.is_signed ? "INT" : "UINT") + std::to_string(logical_.bits));
        }
    } else if (!logical_.is_signed && logical_.bits == 32) {
        for (datum& value : values) value.i = static_cast<std::uint32_t>(value.i);
    } else if (!logical_.is_signed) {
        for (datum& value : values) value = numeric::from(static_cast<std::uint64_t>(value.i));
    }
}

void leaf_type::convert_decimals(std::span<datum> values, arena& memory) const {
    int const precision = logical_.precision;
    int const scale = logical_.scale;
    if (stored_ == physical_type::int32 || stored_ == physical_type::int64) {
        for (datum& value : values) value = decimal_from_integer(value.i, precision, scale, memory);
    } else {
        for (datum& value : values) value = decimal_from_bytes(value.t, precision, scale, memory);
    }
}

int128 leaf_type::to_microseconds(std::int64_t count, time_unit unit) {
    switch (unit) {
        case time_unit::seconds: return int128{count} * 1'000'000;
        case time_unit::millis: return int128{count} * 1000;
        case time_unit::micros: return count;
        case time_unit::nanos: break;
    }
    if (count % 1000 != 0) has_lost_nanoseconds_ = true;
    return count / 1000 - (count % 1000 < 0 ? 1 : 0);
}

std::int64_t leaf_type::to_time(std::int64_t count) {
    int128 const microseconds = to_microseconds(count, logical_.unit);
    if (microseconds < 0 || microseconds > microseconds_per_day)
        raise(errc::datetime_field_overflow, "time out of range");
    return static_cast<std::int64_t>(microseconds);
}

std::int64_t leaf_type::to_timestamp(std::int64_t count) {
    bool const is_extreme = count == stored_infinite_timestamp || count == -stored_infinite_timestamp;
    if (is_extreme && (logical_.unit != time_unit::nanos || has_infinite_nanos_))
        return count > 0 ? temporal_limits::timestamp_infinity : temporal_limits::timestamp_minus_infinity;
    return require_timestamp_range(to_microseconds(count, logical_.unit) + unix_epoch_microseconds);
}

/// The bytes hold the nanoseconds of the day and the Julian day.
std::int64_t leaf_type::int96_to_timestamp(std::string_view bytes) {
    int128 microseconds = int128{load<std::int32_t>(bytes, 8)} * microseconds_per_day +
                          to_microseconds(load<std::int64_t>(bytes), time_unit::nanos);
    // Spark computes this sum in 64 bits, where it wraps around after the year 287,564.
    if (microseconds < 0 && microseconds >= INT64_MIN) microseconds += int128{1} << 64;
    return require_timestamp_range(microseconds - int128{julian_epoch_days} * microseconds_per_day);
}

interval leaf_type::to_duration(std::int64_t count) {
    int128 const microseconds = to_microseconds(count, logical_.unit);
    if (microseconds < INT64_MIN || microseconds > INT64_MAX)
        raise(errc::datetime_field_overflow, "interval out of range");
    return {static_cast<std::int64_t>(microseconds), 0, 0};
}

}  // namespace phantomdb::formats::parquet
