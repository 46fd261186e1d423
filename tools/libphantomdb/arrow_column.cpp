// The Python SDK converts a server's results by the same rules, in _arrow.py. Change both together.

#include "arrow_column.hpp"

#include <phantomdb/base/error.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/exact.hpp>
#include <phantomdb/value/temporal.hpp>

#include <array>
#include <cstring>

namespace phantomdb::c_api {
namespace {

constexpr int decimal_digits = 38;
constexpr std::int64_t days_from_1970_to_2000 = 10'957;

constexpr auto decimal_powers = [] {
    std::array<int128, decimal_digits + 1> powers{1};
    for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
    return powers;
}();

[[noreturn]] void throw_unrepresentable(sqlstate code, stored_column const& column) {
    throw error(code, "column \"" + column.name + "\" has a value that its Arrow type cannot hold")
        .with_hint("Cast the column to another type, such as text.");
}

template <class IsSet>
void pack_bits(buffer& bitmap, std::size_t count, IsSet const& is_set) {
    auto* const bytes = bitmap.extend<std::uint8_t>((count + 7) / 8);
    std::memset(bytes, 0, (count + 7) / 8);
    for (std::size_t i = 0; i < count; ++i) bytes[i / 8] |= static_cast<std::uint8_t>(is_set(i) ? 1U << (i % 8) : 0);
}

/// Fills `output.converted` with `convert` of each value that is not NULL.
template <class To, class From, class Convert>
void convert_values(stored_column const& column, arrow_column& output, Convert const& convert) {
    To* const converted = output.converted.extend<To>(column.rows);
    From const* const values = column.values.as<From>();
    for (std::size_t row = 0; row < column.rows; ++row) converted[row] = column.is_null(row) ? 0 : convert(values[row]);
}

/// Returns the declared precision and scale if decimal128 has them. Otherwise the scale is the largest in the column.
std::pair<int, int> decimal_type_of(stored_column const& column) {
    if (column.type.modifier >= 0) {
        int const precision = numeric_precision(column.type), scale = numeric_scale(column.type);
        if (precision <= decimal_digits && scale >= 0 && scale <= precision) return {precision, scale};
    }
    int scale = 0;
    for (std::size_t row = 0; row < column.rows; ++row) {
        if (!column.is_null(row) && column.at(row).n.is_finite()) scale = std::max(scale, column.at(row).n.scale());
    }
    if (scale > decimal_digits) throw_unrepresentable(errc::numeric_value_out_of_range, column);
    return {decimal_digits, scale};
}

void convert_decimals(stored_column const& column, arrow_column& output) {
    auto const type = decimal_type_of(column);
    output.format = "d:" + std::to_string(type.first) + "," + std::to_string(type.second);
    convert_values<int128, datum>(column, output, [&](datum const& cell) {
        numeric const number = cell.n;
        int const shift = type.second - number.scale();
        if (!number.is_finite() || shift < 0 || (number.is_long() && number.digit_count() > decimal_digits))
            throw_unrepresentable(errc::numeric_value_out_of_range, column);
        int128 coefficient = number.is_long() ? 0 : number.coefficient();
        if (number.is_long()) {
            for (char const digit : number.digits()) coefficient = coefficient * 10 + (digit - '0');
            if (number.is_negative()) coefficient = -coefficient;
        }
        int128 const limit = decimal_powers[static_cast<std::size_t>(type.first - shift)];
        if (coefficient >= limit || coefficient <= -limit)
            throw_unrepresentable(errc::numeric_value_out_of_range, column);
        return coefficient * decimal_powers[static_cast<std::size_t>(shift)];
    });
}

void convert_temporal(stored_column const& column, arrow_column& output) {
    auto const require = [&](bool is_valid) {
        if (!is_valid) throw_unrepresentable(errc::datetime_field_overflow, column);
    };
    switch (column.type.id) {
        case type_id::date:
            output.format = "tdD";
            return convert_values<std::int32_t, std::int32_t>(column, output, [&](std::int32_t days) {
                require(is_finite_date(days));
                return static_cast<std::int32_t>(days + days_from_1970_to_2000);
            });
        case type_id::time:
            output.format = "ttu";
            return convert_values<std::int64_t, std::int64_t>(column, output, [&](std::int64_t microseconds) {
                require(microseconds < microseconds_per_day);
                return microseconds;
            });
        case type_id::interval:
            output.format = "tDu";
            return convert_values<std::int64_t, datum>(column, output, [&](datum const& cell) {
                int const years = cell.v.months / 12, months = cell.v.months % 12;
                int128 const days = int128{years} * 365 + int128{months} * 30 + cell.v.days;
                int128 const microseconds = days * microseconds_per_day + cell.v.microseconds;
                require(microseconds == static_cast<std::int64_t>(microseconds));
                return static_cast<std::int64_t>(microseconds);
            });
        default:
            output.format = column.type.id == type_id::timestamp ? "tsu:" : "tsu:UTC";
            return convert_values<std::int64_t, std::int64_t>(column, output, [&](std::int64_t microseconds) {
                constexpr std::int64_t shift = days_from_1970_to_2000 * microseconds_per_day;
                require(is_finite_timestamp(microseconds) && microseconds <= INT64_MAX - shift);
                return microseconds + shift;
            });
    }
}

void convert_lists(stored_column const& column, arrow_column& output, format_settings const& formats) {
    output.format = "+L";
    output.elements = std::make_unique<stored_column>();
    stored_column& elements = *output.elements;
    elements.name = column.name;
    elements.reset(element_of(column.type));
    auto* const offsets = output.converted.extend<std::int64_t>(column.rows + 1);
    offsets[0] = 0;
    for (std::size_t row = 0; row < column.rows; ++row) {
        if (!column.is_null(row)) {
            array_value const array(column.at(row).t);
            if (array.dimensions() > 1) throw_unrepresentable(errc::array_subscript_error, column);
            for (std::size_t i = 0; i < array.size(); ++i) {
                nullable_datum const element = array[i];
                std::uint8_t const is_null = element.null ? 1 : 0;
                elements.append(&element.value, &is_null, 1, formats);
            }
        }
        offsets[row + 1] = static_cast<std::int64_t>(elements.rows);
    }
    output.children.push_back(to_arrow(elements, formats));
    output.children.back().name = "item";
}

/// Returns null unless the column's values already have Arrow's layout.
char const* unconverted_format(stored_column const& column) {
    switch (column.type.id) {
        case type_id::int2: return "s";
        case type_id::int4: return "i";
        case type_id::int8: return "l";
        case type_id::oid: return "I";
        case type_id::float4: return "f";
        case type_id::float8: return "g";
        case type_id::bytea: return "Z";
        default:
            return column.layout == column_layout::bytes || column.layout == column_layout::printed ? "U" : nullptr;
    }
}

}  // namespace

arrow_column to_arrow(stored_column const& column, format_settings const& formats) {
    arrow_column output;
    output.name = column.name;
    output.length = static_cast<std::int64_t>(column.rows);
    if (column.nulls.size() != 0) {
        pack_bits(output.validity, column.rows, [&](std::size_t row) {
            output.null_count += column.is_null(row) ? 1 : 0;
            return !column.is_null(row);
        });
    }
    output.buffers.push_back(output.validity.as<void>());

    if (char const* const format = unconverted_format(column)) {
        output.format = format;
        output.buffers.push_back(column.values.as<void>());
        if (output.format == "U" || output.format == "Z") output.buffers.push_back(column.bytes.as<void>());
        return output;
    }
    if (column.type.id == type_id::boolean) {
        output.format = "b";
        pack_bits(output.converted, column.rows, [&](std::size_t row) { return column.values.as<char>()[row] != 0; });
    } else if (column.type.id == type_id::numeric) {
        convert_decimals(column, output);
    } else if (is_array(column.type.id)) {
        convert_lists(column, output, formats);
    } else {
        convert_temporal(column, output);
    }
    output.buffers.push_back(output.converted.as<void>());
    return output;
}

}  // namespace phantomdb::c_api
