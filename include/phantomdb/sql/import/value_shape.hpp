/// @file Defines `shape_of`, which sorts the commonest spellings of values into classes in a few instructions.
///
/// Two values of one shape must be alike in all that `column_profile` learns from a value: which readings fit, the type,
/// the number of fraction digits, and whether the text changes. The profile examines the first value of each shape, and
/// only counts the others. A new rule of the profile that tells two values apart may thus need another shape.
#pragma once

#include <phantomdb/sql/import/value_forms.hpp>
#include <phantomdb/value/calendar.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::sql::importing {

/// Each constant is the first of a range of shapes.
namespace shapes {
inline constexpr unsigned none = 0;
inline constexpr unsigned most_whole_digits = 18, most_fraction_digits = 17, most_second_digits = 9;
inline constexpr unsigned whole_parts = 6, fractions = 6 + most_fraction_digits, seconds = 1 + most_second_digits;
inline constexpr unsigned truth = 1, number = truth + 4, date = number + whole_parts * fractions, time = date + 1;
inline constexpr unsigned timestamp = time + seconds, timestamptz = timestamp + seconds, count = timestamptz + seconds;
}  // namespace shapes

/// Returns 100 or more unless both characters are digits.
inline unsigned two_digits_at(char const* at) {
    unsigned const tens = static_cast<unsigned char>(at[0] - '0'), ones = static_cast<unsigned char>(at[1] - '0');
    return ones > 9 ? 100 : tens * 10 + ones;
}

inline char const* skip_digits(char const* at, char const* end) {
    while (at != end && is_ascii_digit(*at)) ++at;
    return at;
}

/// Counts the digits of a fraction without the zeros at its end.
inline unsigned significant_digits(char const* first, char const* end) {
    while (end != first && end[-1] == '0') --end;
    return static_cast<unsigned>(end - first);
}

/// Accepts `12`, `-0.5` and `1.250`.
inline unsigned shape_of_number(char const* at, char const* end) {
    bool const is_negative = *at == '-';
    char const* const first = is_negative ? at + 1 : at;
    at = skip_digits(first, end);
    auto const digits = static_cast<std::size_t>(at - first);
    if (digits == 0 || digits > shapes::most_whole_digits || (*first == '0' && digits > 1)) return shapes::none;
    // One to three digits can be a group of thousands, three are too many for a grade, five can be a spreadsheet's date,
    // and eight can be 20240131.
    unsigned whole_part = digits > 3 ? 2 : *first != '0';
    if (digits == 3) whole_part = 5;
    if (digits == 5 && !is_negative && *first >= '2' && *first < '6') whole_part = 3;
    if (digits == 8 && !is_negative) whole_part = 4;
    unsigned const shape = shapes::number + whole_part * shapes::fractions;
    if (at == end) return shape;
    char const* const fraction = at + 1;
    if (*at != '.' || fraction == end || end - fraction > shapes::most_fraction_digits ||
        skip_digits(fraction, end) != end)
        return shapes::none;
    return shape + (end - fraction == 3 ? 1 : 5) + significant_digits(fraction, end);
}

/// Accepts `13:45:00` and `13:45:00.25`. After a date, `Z`, `+02` or `+02:00` may follow.
inline unsigned shape_of_time(char const* at, char const* end, bool follows_date) {
    if (end - at < 8 || at[2] != ':' || at[5] != ':' || two_digits_at(at) > 23 || two_digits_at(at + 3) > 59 ||
        two_digits_at(at + 6) > 59)
        return shapes::none;
    at += 8;
    unsigned digits = 0;
    if (at != end && *at == '.') {
        char const* const fraction = at + 1;
        at = skip_digits(fraction, end);
        if (at == fraction || at - fraction > shapes::most_second_digits) return shapes::none;
        digits = significant_digits(fraction, at);
    }
    if (at == end) return (follows_date ? shapes::timestamp : shapes::time) + digits;
    bool const is_offset = (end - at == 3 || (end - at == 6 && at[3] == ':' && two_digits_at(at + 4) < 60)) &&
                           (*at == '+' || *at == '-') && two_digits_at(at + 1) < 16;
    return follows_date && (is_offset || (end - at == 1 && *at == 'Z')) ? shapes::timestamptz + digits : shapes::none;
}

/// Accepts `2024-01-31`, alone or before a time. The text has at least ten bytes.
inline unsigned shape_of_date(char const* at, char const* end) {
    unsigned const century = two_digits_at(at), year = two_digits_at(at + 2), month = two_digits_at(at + 5),
                   day = two_digits_at(at + 8);
    if (at[7] != '-' || century < 10 || century > 99 || year > 99 || month - 1 > 11 ||
        day - 1 >= static_cast<unsigned>(days_in_month(century * 100 + year, static_cast<int>(month))))
        return shapes::none;
    if (end - at == 10) return shapes::date;
    return at[10] == ' ' || at[10] == 'T' ? shape_of_time(at + 11, end, true) : shapes::none;
}

/// Returns `shapes::none` for any other spelling. SQL reads a date, time or truth value that has a shape as it is.
[[gnu::always_inline]] inline unsigned shape_of(std::string_view text) {
    if (text.empty()) return shapes::none;
    char const *const at = text.data(), *const end = at + text.size();
    if (*at > '9') {
        std::string_view rest = text;
        bool const is_true = take_prefix(rest, "t");
        if (!is_true && !take_prefix(rest, "f")) return shapes::none;
        bool const is_word = is_true ? take_prefix(rest, "rue") : take_prefix(rest, "alse");
        return rest.empty() ? shapes::truth + (is_true ? 1 : 0) + (is_word ? 2 : 0) : shapes::none;
    }
    if (text.size() >= 10 && at[4] == '-') return shape_of_date(at, end);
    if (text.size() >= 8 && at[2] == ':') return shape_of_time(at, end, false);
    return shape_of_number(at, end);
}

}  // namespace phantomdb::sql::importing
