/// @file Defines how `checked_sql` turns numbers and strings into typed constants.
///
/// Only spellings that mean the same under all settings are accepted. Nothing here throws, because an exception in
/// constant evaluation has no readable diagnostic.
#pragma once

#include <phantomdb/query/checked_tokens.hpp>
#include <phantomdb/query/term.hpp>
#include <phantomdb/value/calendar.hpp>
#include <phantomdb/value/uuid.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace phantomdb::query::checked {

constexpr term constant_term(type_id type, datum value) {
    literal const packed = literal_of({type, -1}, value);
    return {.type = packed.type, .low = packed.low, .high = packed.high};
}

/// Returns the value of an integer or numeric constant.
constexpr numeric number_of(term const& constant) {
    if (is_integer(constant.type.id)) return to_numeric(static_cast<std::int64_t>(constant.low));
    return numeric::from_bits(static_cast<int128>(uint128{constant.high} << 64 | constant.low));
}

constexpr bool fits_integer(int128 value, type_id type) {
    int128 const limit = int128{1} << (8 * facts(type).size - 1);
    return value >= -limit && value < limit;
}

/// Returns the constant of a number that is written without a point or an exponent.
constexpr term whole_number_term(numeric value) {
    for (type_id const type : {type_id::int4, type_id::int8}) {
        if (fits_integer(value.coefficient(), type))
            return constant_term(type, static_cast<std::int64_t>(value.coefficient()));
    }
    return constant_term(type_id::numeric, value);
}

/// Returns the nearest double if one division of exact doubles finds it.
constexpr std::optional<double> exact_quotient(numeric value) {
    constexpr int128 most = int128{1} << 53;
    if (value.coefficient() < -most || value.coefficient() > most || value.tag() > 22) return std::nullopt;
    return static_cast<double>(value.coefficient()) /
           static_cast<double>(phantomdb::detail::power_of_ten(value.scale()));
}

constexpr bool is_utf8(std::string_view text) {
    int missing = 0;
    unsigned least = 0x80, most = 0xbf;
    for (char const c : text) {
        unsigned const byte = static_cast<unsigned char>(c);
        if (missing == 0 && byte < 0x80) continue;
        if (missing > 0 ? byte < least || byte > most : byte < 0xc2 || byte > 0xf4) return false;
        missing = missing > 0 ? missing - 1 : byte < 0xe0 ? 1 : byte < 0xf0 ? 2 : 3;
        least = byte == 0xe0 ? 0xa0 : byte == 0xf0 ? 0x90 : 0x80;
        most = byte == 0xed ? 0x9f : byte == 0xf4 ? 0x8f : 0xbf;
    }
    return missing == 0;
}

/// Returns how a value of the type is written, or nothing if its strings are converted when the query runs.
constexpr std::string_view spelling_of(type_id type) {
    switch (type) {
        case type_id::boolean: return "true or false";
        case type_id::int2:
        case type_id::int4:
        case type_id::int8: return "a whole number in its range";
        case type_id::numeric: return "a number of at most 35 digits";
        case type_id::date: return "YYYY-MM-DD";
        case type_id::time: return "HH:MM:SS";
        case type_id::timestamp: return "YYYY-MM-DD HH:MM:SS";
        case type_id::timestamptz: return "YYYY-MM-DD HH:MM:SS+HH";
        case type_id::interval: return "whole numbers with units, such as 1 day 2 hours";
        case type_id::uuid: return "hexadecimal digits in groups of 8-4-4-4-12";
        default: return {};
    }
}

/// Reads one value from a text that it borrows. Not for concurrent use.
class literal_parser {
public:
    constexpr explicit literal_parser(std::string_view text) : rest_(text) {}

    /// Returns nothing unless the whole text is a value of `type`, which must have a `spelling_of`.
    constexpr std::optional<term> parse(type_id type) {
        term const constant = constant_term(type, read(type));
        if (!is_valid_ || !rest_.empty()) return std::nullopt;
        return constant;
    }

private:
    constexpr datum read(type_id type) {
        switch (type) {
            case type_id::boolean: return read_boolean();
            case type_id::numeric: return read_numeric();
            case type_id::date: return read_date();
            case type_id::time: return read_time(23);
            case type_id::timestamp:
            case type_id::timestamptz: return read_timestamp(type == type_id::timestamptz);
            case type_id::interval: return read_interval();
            case type_id::uuid: return read_uuid();
            default: break;
        }
        int128 value = read_sign();
        value *= read_digits(1, 30);
        require(fits_integer(value, type));
        return static_cast<std::int64_t>(value);
    }

    constexpr void require(bool condition) { is_valid_ = is_valid_ && condition; }
    constexpr bool accept(char c) { return !rest_.empty() && rest_[0] == c && (rest_.remove_prefix(1), true); }
    constexpr bool accept_word(std::string_view word) {
        return phantomdb::detail::is_word(rest_.substr(0, word.size()), word) &&
               (rest_.remove_prefix(word.size()), true);
    }
    constexpr int read_sign() { return !accept('+') && accept('-') ? -1 : 1; }
    constexpr int128 read_digits(int least, int most) {
        int128 value = 0;
        for (digits_ = 0; digits_ < most && !rest_.empty() && is_digit(rest_[0]); ++digits_, rest_.remove_prefix(1))
            value = value * 10 + (rest_[0] - '0');
        require(digits_ >= least);
        return value;
    }
    constexpr int read_field(int digits, int least, int most) {
        auto const value = static_cast<int>(read_digits(digits, digits));
        require(value >= least && value <= most);
        return is_valid_ ? value : least;
    }

    constexpr std::int64_t read_boolean() {
        std::int64_t value = 1;
        for (char const* const word : {"true", "false", "yes", "no", "on", "off", "t", "f", "y", "n", "1", "0"}) {
            if (accept_word(word)) return value;
            value = 1 - value;
        }
        return require(false), 0;
    }

    constexpr numeric read_numeric() {
        constexpr int most = numeric::max_scale;
        std::string_view const text = rest_;
        read_sign();
        read_digits(0, most);
        int const whole = digits_;
        int const fraction = accept('.') ? (read_digits(0, most - whole), digits_) : 0;
        int exponent = 0;
        if (accept_word("e")) {
            exponent = read_sign();
            exponent *= static_cast<int>(read_digits(1, 3));
        }
        require(rest_.empty() && whole + fraction > 0 && whole + exponent <= most && fraction - exponent <= most);
        return is_valid_ ? parse_numeric(text) : numeric();
    }

    constexpr std::int64_t read_date() {
        int const year = read_field(4, 1, 9999);
        require(accept('-'));
        int const month = read_field(2, 1, 12);
        require(accept('-'));
        return days_from_civil({year, month, read_field(2, 1, days_in_month(year, month))});
    }

    constexpr std::int64_t read_time(int most_hours) {
        std::int64_t time = read_field(2, 0, most_hours) * microseconds_per_hour;
        require(accept(':'));
        time += read_field(2, 0, 59) * microseconds_per_minute;
        if (!accept(':')) return time;
        time += read_field(2, 0, 59) * microseconds_per_second;
        if (!accept('.')) return time;
        auto const fraction = static_cast<std::int64_t>(read_digits(1, 6));
        return time + fraction * static_cast<std::int64_t>(phantomdb::detail::power_of_ten(6 - digits_));
    }

    constexpr std::int64_t read_timestamp(bool has_zone) {
        std::int64_t time = read_date() * microseconds_per_day;
        if (!accept(' ') && !accept('T')) return time;
        time += read_time(23);
        if (!has_zone || rest_.empty() || accept('Z')) return time;
        require(!is_digit(rest_[0]));
        int const sign = read_sign();
        std::int64_t offset = read_field(2, 0, 15) * microseconds_per_hour;
        if (accept(':')) offset += read_field(2, 0, 59) * microseconds_per_minute;
        return time - sign * offset;
    }

    /// The units must come from the largest to the smallest. Counts have so few digits that no sum overflows.
    constexpr interval read_interval() {
        struct unit {
            char const *stem, *ending;
            interval size;
        };
        unit const units[] = {{"year", "", {0, 0, 12}},
                              {"mon", "th", {0, 0, 1}},
                              {"week", "", {0, 7, 0}},
                              {"day", "", {0, 1, 0}},
                              {"hour", "", {microseconds_per_hour}},
                              {"min", "ute", {microseconds_per_minute}},
                              {"sec", "ond", {microseconds_per_second}},
                              {"millisecond", "", {1000}},
                              {"microsecond", "", {1}}};
        constexpr std::size_t hours = 4;
        interval sum;
        std::size_t place = 0;
        do {
            int const sign = read_sign();
            if (rest_.size() > 2 && rest_[2] == ':' && place <= hours)
                return {sign * read_time(99), sum.days, sum.months};
            int const count = sign * static_cast<int>(read_digits(1, 8));
            accept(' ');
            while (place < std::size(units) && !accept_word(units[place].stem)) ++place;
            if (place == std::size(units)) return require(false), sum;
            accept_word(units[place].ending);
            accept_word("s");
            interval const size = units[place++].size;
            sum = {sum.microseconds + count * size.microseconds, sum.days + count * size.days,
                   sum.months + count * size.months};
        } while (accept(' '));
        return sum;
    }

    constexpr uuid read_uuid() {
        require(rest_.size() == 36);
        for (std::size_t i = 0; i < rest_.size(); ++i) {
            char const c = phantomdb::detail::to_lower(rest_[i]);
            require(i == 8 || i == 13 || i == 18 || i == 23 ? c == '-' : is_digit(c) || (c >= 'a' && c <= 'f'));
        }
        return is_valid_ ? parse_uuid(std::exchange(rest_, {})) : uuid();
    }

    std::string_view rest_;
    int digits_ = 0;  ///< how many the last `read_digits` took
    bool is_valid_ = true;
};

}  // namespace phantomdb::query::checked
