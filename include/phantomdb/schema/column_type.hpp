/// @file Defines `column_type`, which SQL type stands for a C++ type, and how values cross between the two.
///
///     C++                         SQL
///     bool                        boolean
///     std::int16_t, 32, 64        smallint, integer, bigint       (and enumerations, as their underlying type)
///     std::uint8_t, 16, 32, 64    smallint, integer, bigint, numeric(20)
///     float, double               real, double precision
///     std::string                 text
///     decimal<P, S>, numeric      numeric(P, S), numeric
///     date, time_of_day,          date, time, timestamp, timestamptz
///       timestamp, timestamptz
///     std::chrono::sys_time<D>,   timestamptz,
///       local_time<D>               timestamp
///     a chrono duration,          interval,
///       year_month_day, hh_mm_ss    date, time
///     interval, uuid              interval, uuid
///     std::vector<std::byte>      bytea
///     std::vector<T>              an array; NULLs among its elements need std::vector<std::optional<T>>
///     std::optional<T>            the same, nullable; every other member is NOT NULL
///
/// `document<T>` (schema/document.hpp) joins by specialisation, and so can types of your own: specialise `column_type` with `sql`, `to_datum` and `from_datum`.
#pragma once

#include <phantomdb/base/chrono_shape.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/value/array_forms.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/decimal.hpp>
#include <phantomdb/value/temporal.hpp>
#include <phantomdb/value/type.hpp>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace phantomdb {

namespace detail {

/// The types for which programs may have a partial specialisation of `column_type`, which then takes precedence.
template <class T>
struct default_column {
    static constexpr bool storable = false;
};

}  // namespace detail

/// How a C++ type is stored. `storable` is false if no SQL type stands for it.
///
/// A specialisation has `sql`, the type; `to_datum(value, memory)`, which may keep bytes in `*memory` (a std::string that
/// must outlive the datum) or borrow them from `value`; and `from_datum(datum)`, which owns what it returns.
template <class T, class = void>
struct column_type : detail::default_column<T> {};

namespace detail {

template <class T, type_id Id>
struct integer_column {
    static constexpr bool storable = true;
    static constexpr sql_type sql{Id, -1};
    static constexpr datum to_datum(T value, std::string*) {
        // The column has the size of an unsigned enumeration, so it holds the upper half of the values as negative numbers.
        if constexpr (sizeof(T) == 2) return datum{std::int64_t{static_cast<std::int16_t>(value)}};
        else if constexpr (sizeof(T) == 4) return datum{std::int64_t{static_cast<std::int32_t>(value)}};
        else return datum{static_cast<std::int64_t>(value)};
    }
    static constexpr T from_datum(datum raw) {
        if constexpr (std::is_enum_v<T> && sizeof(T) == 1) {
            if (static_cast<std::underlying_type_t<T>>(raw.i) != raw.i)
                raise(errc::numeric_value_out_of_range, "smallint out of range for an enumeration of one byte");
        }
        return static_cast<T>(raw.i);
    }
};

/// Throws `numeric_value_out_of_range` if a number changed on its way into a C++ type.
[[gnu::cold]] inline void require_same_number(numeric converted, numeric original) {
    if (converted == original) return;
    throw error(errc::numeric_value_out_of_range, "numeric value has more digits than its C++ type holds")
        .with_hint("Round it in the query, or read it as text.");
}
/// Returns the same number in a form that borrows nothing. Only trailing zeros may be dropped.
constexpr numeric exactly_shortened(numeric number) {
    if (!number.is_long()) return number;
    numeric const result = shortened(number);
    require_same_number(result, number);
    return result;
}

template <class T>
inline constexpr bool is_decimal = false;
template <int P, int S>
inline constexpr bool is_decimal<decimal<P, S>> = true;

template <class T, type_id Id, auto Member>
struct wrapped_integer_column {
    static constexpr bool storable = true;
    static constexpr sql_type sql{Id, -1};
    static constexpr datum to_datum(T value, std::string*) { return datum{static_cast<std::int64_t>(value.*Member)}; }
    static constexpr T from_datum(datum raw) {
        T value;
        value.*Member = static_cast<std::remove_reference_t<decltype(value.*Member)>>(raw.i);
        return value;
    }
};

template <class T, type_id Id>
struct floating_column {
    static constexpr bool storable = true;
    static constexpr sql_type sql{Id, -1};
    static constexpr datum to_datum(T value, std::string*) { return datum{static_cast<double>(value)}; }
    static constexpr T from_datum(datum raw) { return static_cast<T>(raw.d); }
};

constexpr type_id integer_of_size(std::size_t bytes) {
    return bytes <= 2 ? type_id::int2 : bytes == 4 ? type_id::int4 : type_id::int8;
}

template <class T>
struct optional_of {
    using type = T;
    static constexpr bool value = false;
};
template <class T>
struct optional_of<std::optional<T>> {
    using type = T;
    static constexpr bool value = true;
};

}  // namespace detail

template <>
struct column_type<bool> : detail::integer_column<bool, type_id::boolean> {};

template <class T>
struct column_type<T, std::enable_if_t<(std::is_integral_v<T> && std::is_signed_v<T> && !std::is_same_v<T, char> &&
                                        !std::is_same_v<T, wchar_t> && sizeof(T) >= 2 && sizeof(T) <= 8) ||
                                       std::is_enum_v<T>>>
    : detail::integer_column<T, detail::integer_of_size(sizeof(T))> {};

namespace detail {

template <class T>
concept unsigned_number =
    std::is_same_v<T, unsigned char> || std::is_same_v<T, unsigned short> || std::is_same_v<T, unsigned> ||
    std::is_same_v<T, unsigned long> || std::is_same_v<T, unsigned long long>;
/// No SQL integer holds all values of such a type, and the program has no column type of its own for it.
template <class T>
concept wide_unsigned = unsigned_number<T> && requires { requires column_type<T>::unsigned_bits == 64; };

}  // namespace detail

template <detail::unsigned_number T>
struct detail::default_column<T> {
    static constexpr bool storable = true;
    static constexpr std::uint8_t unsigned_bits = 8 * sizeof(T);
    static constexpr sql_type sql =
        sizeof(T) == 8 ? numeric_type(20, 0) : sql_type{detail::integer_of_size(2 * sizeof(T)), -1};
    static constexpr datum to_datum(T value, std::string*) {
        if constexpr (sizeof(T) == 8) return datum{numeric::from(value)};
        else return datum{std::int64_t{value}};
    }
    static constexpr T from_datum(datum raw) {
        if constexpr (sizeof(T) == 8) {
            auto const value = static_cast<T>(raw.n);
            if (raw.n.tag() != 0) detail::require_same_number(numeric::from(value), raw.n);
            return value;
        } else {
            if (static_cast<T>(raw.i) != raw.i)
                raise(errc::numeric_value_out_of_range, "value out of range for an unsigned member");
            return static_cast<T>(raw.i);
        }
    }
};

template <>
struct column_type<float> : detail::floating_column<float, type_id::float4> {};
template <>
struct column_type<double> : detail::floating_column<double, type_id::float8> {};

template <>
struct column_type<date> : detail::wrapped_integer_column<date, type_id::date, &date::days> {};
template <>
struct column_type<time_of_day>
    : detail::wrapped_integer_column<time_of_day, type_id::time, &time_of_day::microseconds> {};
template <>
struct column_type<timestamp>
    : detail::wrapped_integer_column<timestamp, type_id::timestamp, &timestamp::microseconds> {};
template <>
struct column_type<timestamptz>
    : detail::wrapped_integer_column<timestamptz, type_id::timestamptz, &timestamptz::microseconds> {};

namespace detail {

/// Time points of <chrono>, as `Stamp`; what is finer than a microsecond is rounded down.
template <class Time, class Stamp>
struct chrono_column {
    static constexpr bool storable = true;
    static constexpr sql_type sql = column_type<Stamp>::sql;
    static constexpr datum to_datum(Time const& value, std::string*) { return datum{Stamp(value).microseconds}; }
    static constexpr Time from_datum(datum raw) { return static_cast<Time>(Stamp(raw.i)); }
};

}  // namespace detail

template <chrono_system_time Time>
struct column_type<Time> : detail::chrono_column<Time, timestamptz> {};
template <chrono_local_time Time>
struct column_type<Time> : detail::chrono_column<Time, timestamp> {};

/// `std::chrono::months` and `years` are calendar units. All other durations are exact, and rounded down to microseconds.
template <chrono_duration Duration>
struct detail::default_column<Duration> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::interval, -1};

    static constexpr datum to_datum(Duration const& value, std::string*) {
        interval span;
        if constexpr (counts_months) {
            if (__builtin_mul_overflow(value.count(), Duration::period::num / month_s, &span.months)) refuse();
        } else {
            if (__builtin_add_overflow(whole_count_in<1'000'000>(value), 0, &span.microseconds)) refuse();
        }
        return datum{span};
    }
    static constexpr Duration from_datum(datum raw) {
        Duration value{};
        std::int64_t span_us = 0;
        if constexpr (counts_months) {
            if (raw.v.days != 0 || raw.v.microseconds != 0 || !to_duration<1>(raw.v.months * month_s, value)) refuse();
        } else if (raw.v.months != 0 ||
                   __builtin_add_overflow(wide_count{raw.v.days} * 24 * microseconds_per_hour, raw.v.microseconds,
                                          &span_us) ||
                   !to_duration<1'000'000>(span_us, value)) {
            refuse();
        }
        return value;
    }

private:
    static constexpr std::int64_t month_s = 2'629'746;
    static constexpr bool counts_months = std::is_integral_v<typename Duration::rep> && Duration::period::den == 1 &&
                                          Duration::period::num % month_s == 0;

    static void refuse() { raise(errc::interval_field_overflow, "interval does not fit its duration"); }
};

template <chrono_civil_date Day>
    requires requires(Day day) { Day(day.year(), day.month(), day.day()); }
struct detail::default_column<Day> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::date, -1};
    static constexpr datum to_datum(Day const& value, std::string*) { return datum{std::int64_t{date(value).days}}; }
    static constexpr Day from_datum(datum raw) {
        date const stored(static_cast<std::int32_t>(raw.i));
        if (!stored.is_finite() || stored.civil().year > 32'767) throw_date_out_of_range();
        auto const [year, month, day] = stored.civil();
        return Day(decltype(Day().year())(static_cast<int>(year)),
                   decltype(Day().month())(static_cast<unsigned>(month)),
                   decltype(Day().day())(static_cast<unsigned>(day)));
    }
};

/// `std::chrono::hh_mm_ss`
template <class Time>
    requires requires(Time const& time) { time.subseconds(), time.to_duration(); }
struct detail::default_column<Time> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::time, -1};
    static constexpr datum to_datum(Time const& value, std::string*) {
        wide_count const time_us = whole_count_in<1'000'000>(value.to_duration());
        if (time_us < 0 || time_us > wide_count{24} * microseconds_per_hour)
            raise(errc::datetime_field_overflow, "time out of range");
        return datum{static_cast<std::int64_t>(time_us)};
    }
    static constexpr Time from_datum(datum raw) {
        typename Time::precision time{};
        if (!to_duration<1'000'000>(raw.i, time)) raise(errc::datetime_field_overflow, "time out of range");
        return Time(time);
    }
};

template <>
struct column_type<std::string> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::text, -1};
    static constexpr datum to_datum(std::string_view value, std::string*) { return datum{value}; }
    static std::string from_datum(datum raw) { return std::string(raw.t); }
};

/// Borrowed text, for results that are read before the next row comes.
template <>
struct column_type<std::string_view> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::text, -1};
    static constexpr datum to_datum(std::string_view value, std::string*) { return datum{value}; }
    static constexpr std::string_view from_datum(datum raw) { return raw.t; }
};

template <>
struct column_type<std::vector<std::byte>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::bytea, -1};
    static datum to_datum(std::vector<std::byte> const& value, std::string*) {
        return datum{std::string_view{reinterpret_cast<char const*>(value.data()), value.size()}};
    }
    static std::vector<std::byte> from_datum(datum raw) {
        std::vector<std::byte> value(raw.t.size());
        if (!value.empty()) std::memcpy(value.data(), raw.t.data(), value.size());
        return value;
    }
};

template <>
struct column_type<numeric> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::numeric, -1};
    static constexpr datum to_datum(numeric value, std::string*) { return datum{value}; }
    static constexpr numeric from_datum(datum raw) { return detail::exactly_shortened(raw.n); }
};
template <int P, int S>
struct column_type<decimal<P, S>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql = numeric_type(P, S);
    static constexpr datum to_datum(decimal<P, S> value, std::string*) { return datum{static_cast<numeric>(value)}; }
    static constexpr decimal<P, S> from_datum(datum raw) { return decimal<P, S>(shortened(raw.n)); }
};

template <>
struct column_type<interval> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::interval, -1};
    static constexpr datum to_datum(interval value, std::string*) { return datum{value}; }
    static constexpr interval from_datum(datum raw) { return raw.v; }
};
template <>
struct column_type<uuid> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{type_id::uuid, -1};
    static constexpr datum to_datum(uuid value, std::string*) { return datum{value}; }
    static constexpr uuid from_datum(datum raw) { return raw.u; }
};

/// A member's type without `std::optional`.
template <class T>
using plain_type = typename detail::optional_of<T>::type;
template <class T>
inline constexpr bool is_optional = detail::optional_of<T>::value;

/// Whether `T` or `std::optional<T>` can be a column.
template <class T>
inline constexpr bool is_storable = column_type<plain_type<std::remove_cvref_t<T>>>::storable;

template <class T>
inline constexpr sql_type sql_type_of = column_type<plain_type<std::remove_cvref_t<T>>>::sql;

/// A member as a datum. Text is borrowed from `value` or kept in `memory`.
template <class T>
constexpr nullable_datum to_nullable(T const& value, std::string* memory) {
    if constexpr (is_optional<T>) {
        return value ? nullable_datum{column_type<plain_type<T>>::to_datum(*value, memory)} : nullable_datum{};
    } else {
        return column_type<T>::to_datum(value, memory);
    }
}

/// Converts as `column_type<T>::from_datum` does, but throws `numeric_value_out_of_range` instead of rounding a numeric. The
/// program might write a rounded value back.
template <class T>
constexpr T from_datum_exactly(datum raw) {
    if constexpr (detail::is_decimal<T>) {
        T const result = column_type<T>::from_datum(raw);
        if (raw.n.tag() > T::scale) detail::require_same_number(result, raw.n);
        return result;
    } else if constexpr (column_type<T>::sql.id == type_id::numeric) {
        return column_type<T>::from_datum(detail::exactly_shortened(raw.n));
    } else {
        return column_type<T>::from_datum(raw);
    }
}

/// A datum as a member. A null where the member is not optional gives a value-initialised one.
template <class T>
constexpr T from_nullable(nullable_datum cell) {
    if (cell.null) return T{};
    return from_datum_exactly<plain_type<T>>(cell.value);
}

namespace detail {
template <class T>
constexpr bool is_array_element() {
    if constexpr (std::is_same_v<T, std::byte> || !is_storable<T>) return false;
    else return !is_array(sql_type_of<T>.id);
}
}  // namespace detail

template <class T>
struct column_type<std::vector<T>, std::enable_if_t<detail::is_array_element<T>()>> {
    static constexpr bool storable = true;
    static constexpr sql_type sql{array_of(sql_type_of<T>.id), sql_type_of<T>.modifier};
    static datum to_datum(std::vector<T> const& value, std::string* memory) {
        std::vector<nullable_datum> elements(value.size());
        std::vector<std::string> kept(value.size());
        for (std::size_t i = 0; i < value.size(); ++i) elements[i] = to_nullable<T>(value[i], &kept[i]);
        *memory = array_of_values(sql_type_of<T>.id, elements);
        return datum{std::string_view(*memory)};
    }
    static std::vector<T> from_datum(datum raw) {
        std::vector<T> value;
        for (nullable_datum const& one : values_of_vector(raw.t)) value.push_back(from_nullable<T>(one));
        return value;
    }
};

namespace detail {

/// schema/search_columns.hpp specialises this for ranges and points.
template <type_id Id>
struct other_cpp_type {
    using type = std::string;
};

}  // namespace detail

/// The C++ type a result column has when nothing better is known than its SQL type.
template <type_id Id>
auto default_cpp_type() {
    using enum type_id;
    if constexpr (Id == boolean) return bool{};
    else if constexpr (Id == int2) return std::int16_t{};
    else if constexpr (Id == int4) return std::int32_t{};
    else if constexpr (Id == int8 || is_object_id(Id)) return std::int64_t{};
    else if constexpr (Id == type_id::numeric) return phantomdb::numeric{};
    else if constexpr (Id == float4) return float{};
    else if constexpr (Id == float8) return double{};
    else if constexpr (Id == bytea) return std::vector<std::byte>{};
    else if constexpr (Id == type_id::date) return phantomdb::date{};
    else if constexpr (Id == time) return time_of_day{};
    else if constexpr (Id == type_id::timestamp) return phantomdb::timestamp{};
    else if constexpr (Id == type_id::timestamptz) return phantomdb::timestamptz{};
    else if constexpr (Id == type_id::interval) return phantomdb::interval{};
    else if constexpr (Id == type_id::uuid) return phantomdb::uuid{};
    else if constexpr (is_array(Id)) return std::vector<decltype(default_cpp_type<element_of(Id)>())>{};
    else return typename detail::other_cpp_type<Id>::type{};
}
template <type_id Id>
using cpp_type = decltype(default_cpp_type<Id>());

namespace detail {

/// The same, for the types whose C++ type depends on the modifier.
template <type_id Id, std::int32_t Modifier>
struct modified_cpp_type {
    using type = cpp_type<Id>;
};

}  // namespace detail

}  // namespace phantomdb
