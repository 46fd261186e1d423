/// @file Defines how numbers, dates and truth values that people write become SQL's. Texts have no blanks around them.
#pragma once

#include <phantomdb/sql/import/options.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql::importing {

/// Within numbers and within dates, a later type holds the values of the earlier ones; `timestamptz` stands alone.
enum class form_type { boolean, bigint, numeric, double_precision, date, timestamp, timestamptz, time };

struct plain_value {
    std::string text;  ///< as SQL reads it under any setting
    form_type type = form_type::boolean;
    std::string_view unit = {};       ///< "€", "%", "kg": taken off a number; never dangles
    std::size_t fraction_digits = 0;  ///< of a number or of seconds, without zeros at the end
    bool has_short_year = false;
};

/// `1.234,5`, `(20)`, `20-`, `$5`, `1.5E+03`. Not what only looks like a number: `007`, `+4930123456`, `12E4`.
std::optional<plain_value> read_number(std::string_view text, char decimal);
/// A date, a time of day, or both. `order` counts only where neither a month's name nor a long first number tells it.
std::optional<plain_value> read_moment(std::string_view text, import_date_order order);
/// true, false, yes, no, and what spreadsheets write in other languages.
std::optional<plain_value> read_truth(std::string_view text);
/// `NA`, `n/a`, `NULL`, `-`, `#DIV/0!`: written where a number or a date is missing.
bool marks_missing(std::string_view text);

inline bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }

/// Takes `prefix` off `text`, if it is there.
inline bool take_prefix(std::string_view& text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}

inline std::string_view take_digits(std::string_view& text) {
    std::size_t count = 0;
    while (count < text.size() && is_ascii_digit(text[count])) ++count;
    std::string_view const digits = text.substr(0, count);
    text.remove_prefix(count);
    return digits;
}

/// With ASCII for no-break spaces, full-width characters, the minus sign and the apostrophe. The result may lie in `room`.
std::string_view without_typography(std::string_view text, std::string& room);

}  // namespace phantomdb::sql::importing
