#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/column_format.hpp>
#include <phantomdb/formats/parquet/decimals.hpp>
#include <phantomdb/formats/parquet/leaf_type.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/exact.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::formats::parquet {
namespace {

constexpr int int32_decimal_digits = 9;
constexpr int int64_decimal_digits = 18;
constexpr int common_decimal_digits = 38;  ///< DuckDB, Spark and Polars have no wider decimals.
constexpr int arrow_decimal_digits = 76;

/// SQL allows a negative scale and a scale above the precision, but Parquet does not.
bool is_declared_decimal(sql_type type) {
    return type.modifier >= 0 && numeric_precision(type) <= common_decimal_digits && numeric_scale(type) >= 0 &&
           numeric_scale(type) <= numeric_precision(type);
}

column_format text_format(sql_type source, std::string const& reason = {}) {
    return {.source = source,
            .logical = {.type = logical_type::string},
            .remark = reason.empty() ? "" : "is written as text, because " + reason};
}

column_format scalar_format(sql_type source, physical_type stored, annotation logical = {}, int fixed_length = 0) {
    return {.source = source, .stored = stored, .fixed_length = fixed_length, .logical = logical};
}

column_format decimal_format(sql_type source, int precision, int scale) {
    annotation const logical{.type = logical_type::decimal, .precision = precision, .scale = scale};
    if (precision <= int32_decimal_digits) return scalar_format(source, physical_type::int32, logical);
    if (precision <= int64_decimal_digits) return scalar_format(source, physical_type::int64, logical);
    return scalar_format(source, physical_type::fixed_bytes, logical, precision <= common_decimal_digits ? 16 : 32);
}

bool fits_parquet_interval(interval span) {
    return span.months >= 0 && span.days >= 0 && span.microseconds % 1000 == 0 &&
           std::in_range<std::uint32_t>(span.microseconds / 1000);
}

bool has_infinity(type_id type) {
    return type == type_id::date || type == type_id::timestamp || type == type_id::timestamptz;
}

bool is_usual_scalar(type_id type, datum value) {
    switch (type) {
        case type_id::numeric: return value.n.is_finite();
        case type_id::interval: return fits_parquet_interval(value.v);
        case type_id::date: return is_finite_date(value.i);
        default: return is_finite_timestamp(value.i);
    }
}

std::int32_t stored_date(std::int64_t days) {
    if (!is_finite_date(days)) return days > 0 ? stored_infinite_date : -stored_infinite_date;
    return static_cast<std::int32_t>(days - unix_epoch_days);
}

std::int64_t stored_timestamp(std::int64_t microseconds) {
    if (!is_finite_timestamp(microseconds))
        return microseconds > 0 ? stored_infinite_timestamp : -stored_infinite_timestamp;
    if (microseconds >= stored_infinite_timestamp + unix_epoch_microseconds) {
        throw error(errc::datetime_field_overflow, "Parquet cannot hold a timestamp after 294247-01-10")
            .with_hint("Cast the column to text.");
    }
    return microseconds - unix_epoch_microseconds;
}

void append_stored_decimal(std::string& out, numeric number, column_format const& format) {
    if (!number.is_finite()) {
        throw error(errc::numeric_value_out_of_range, "a Parquet decimal cannot hold " + to_text(number))
            .with_hint("Cast the column to text or double precision, or replace the value with nullif(x, 'NaN').");
    }
    bool const is_integer = format.stored != physical_type::fixed_bytes;
    int const width = !is_integer ? format.fixed_length : format.stored == physical_type::int32 ? 4 : 8;
    append_decimal(out, number, format.logical.precision, format.logical.scale, static_cast<std::size_t>(width));
    if (is_integer) std::reverse(out.end() - width, out.end());
}

}  // namespace

void column_format::append_value(std::string& out, datum value) const {
    switch (logical.type) {
        case logical_type::string:
        case logical_type::json: {
            static format_settings const settings;
            return append_text(out, source, value, settings);
        }
        case logical_type::decimal: return append_stored_decimal(out, value.n, *this);
        case logical_type::date: return append_number(out, stored_date(value.i));
        case logical_type::timestamp: return append_number(out, stored_timestamp(value.i));
        case logical_type::uuid: return append_number(out, value.u);
        case logical_type::interval:
            append_number(out, value.v.months);
            append_number(out, value.v.days);
            return append_number(out, static_cast<std::uint32_t>(value.v.microseconds / 1000));
        default: break;
    }
    switch (stored) {
        case physical_type::boolean: return append_number(out, static_cast<std::uint8_t>(value.i != 0));
        case physical_type::int32: return append_number(out, static_cast<std::int32_t>(value.i));
        case physical_type::int64: return append_number(out, value.i);
        case physical_type::float32: return append_number(out, static_cast<float>(value.d));
        case physical_type::float64: return append_number(out, value.d);
        default: out += value.t;
    }
}

void column_format::append_schema(std::vector<schema_element>& schema, std::string const& name) const {
    if (is_list) {
        schema.push_back({name, repetition::optional, 1, std::nullopt, 0, {.type = logical_type::list}});
        schema.push_back({"list", repetition::repeated, 1, std::nullopt, 0, {}});
    }
    schema.push_back({is_list ? "element" : name, repetition::optional, 0, stored, fixed_length, logical});
}

format_chooser::format_chooser(sql_type type)
    : type_(type),
      is_list_(is_array(type.id) && !is_catalog_vector(type.id)),
      scalar_(is_list_ ? element_of(type) : type),
      depends_on_values_(is_list_ || type.id == type_id::interval ||
                         (type.id == type_id::numeric && !is_declared_decimal(type))),
      can_be_unusual_(has_infinity(scalar_.id) || scalar_.id == type_id::interval ||
                      (scalar_.id == type_id::numeric && depends_on_values_)) {}

void format_chooser::observe_array(std::string_view bytes) {
    array_value const array(bytes);
    if (array.dimensions() > 1 || (array.dimensions() == 1 && array.dimension(0).first != 1)) has_unusual_array_ = true;
    if (!can_be_unusual_) return;
    for (std::size_t i = 0; i < array.size(); ++i) {
        if (nullable_datum const element = array[i]; !element.null) observe_scalar(element.value);
    }
}

void format_chooser::observe_scalar(datum value) {
    if (!is_usual_scalar(scalar_.id, value)) has_unusual_scalar_ = true;
    else if (scalar_.id == type_id::numeric) observe_number(value.n);
}

void format_chooser::observe_number(numeric number) {
    scale_ = std::max(scale_, number.scale());
    if (phantomdb::detail::sign_of(number) == 0) return;
    integer_digits_ = std::max(integer_digits_, exact::exponent_of(number));
    if (number.scale() <= significant_scale_) return;
    std::string const digits = exact::digits_of(number);
    auto const trailing_zeros = static_cast<int>(digits.size() - 1 - digits.find_last_not_of('0'));
    significant_scale_ = std::max(significant_scale_, number.scale() - trailing_zeros);
}

column_format format_chooser::choose() const {
    if (has_unusual_array_)
        return text_format(type_, "it has an array with several dimensions or a lower bound other than 1");
    column_format format = choose_scalar();
    format.is_list = is_list_;
    if (format.logical.type == logical_type::interval)
        format.remark =
            "has the type INTERVAL, which pyarrow reads as bytes and Polars refuses; for those, cast it to text";
    if (has_unusual_scalar_ && has_infinity(scalar_.id))
        format.remark =
            "has infinite values, which PhantomDB and DuckDB recognize but other programs read as distant dates";
    return format;
}

column_format format_chooser::choose_scalar() const {
    using enum physical_type;
    switch (scalar_.id) {
        case type_id::boolean: return scalar_format(scalar_, boolean);
        case type_id::int2: return scalar_format(scalar_, int32, {.type = logical_type::integer, .bits = 16});
        case type_id::int4: return scalar_format(scalar_, int32);
        case type_id::int8:
        case type_id::oid: return scalar_format(scalar_, int64);
        case type_id::numeric: return choose_decimal();
        case type_id::float4: return scalar_format(scalar_, float32);
        case type_id::float8: return scalar_format(scalar_, float64);
        case type_id::bytea: return scalar_format(scalar_, bytes);
        case type_id::date: return scalar_format(scalar_, int32, {.type = logical_type::date});
        case type_id::time: return scalar_format(scalar_, int64, {.type = logical_type::time});
        case type_id::timestamp: return scalar_format(scalar_, int64, {.type = logical_type::timestamp});
        case type_id::timestamptz:
            return scalar_format(scalar_, int64, {.type = logical_type::timestamp, .is_utc = true});
        case type_id::interval:
            if (!has_unusual_scalar_) return scalar_format(scalar_, fixed_bytes, {.type = logical_type::interval}, 12);
            return text_format(scalar_, "it has an interval with a negative part, microseconds or over 1193 hours");
        case type_id::uuid: return scalar_format(scalar_, fixed_bytes, {.type = logical_type::uuid}, 16);
        case type_id::json:
        case type_id::jsonb: return scalar_format(scalar_, bytes, {.type = logical_type::json});
        default: return text_format(scalar_);
    }
}

column_format format_chooser::choose_decimal() const {
    if (has_unusual_scalar_) return text_format(scalar_, "a Parquet decimal cannot hold NaN or infinity");
    if (is_declared_decimal(scalar_))
        return decimal_format(scalar_, numeric_precision(scalar_), numeric_scale(scalar_));
    // Using few precisions makes it likely that exports of similar data have the same schema.
    if (integer_digits_ + scale_ <= int64_decimal_digits) return decimal_format(scalar_, int64_decimal_digits, scale_);
    int const needed = integer_digits_ + significant_scale_;
    std::string const reason = "its values need " + std::to_string(needed) + " digits";
    if (needed > arrow_decimal_digits) return text_format(scalar_, reason);
    int const precision = needed <= common_decimal_digits ? common_decimal_digits : arrow_decimal_digits;
    column_format format = decimal_format(scalar_, precision, std::min(scale_, precision - integer_digits_));
    if (precision > common_decimal_digits)
        format.remark = "is written as a decimal that some programs round or refuse, because " + reason;
    return format;
}

}  // namespace phantomdb::formats::parquet
