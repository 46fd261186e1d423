/// @file Defines how numbers, dates and truth values that people write become SQL's. Texts have no blanks around them.
#pragma once

#include <phantomdb/sql/import/options.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql::importing {

/// Within numbers and within dates, a later type holds the values of the earlier ones; `timestamptz` stands alone.
enum class form_type { boolean, bigint, numeric, double_precision, date, timestamp, timestamptz, time };

inline constexpr unsigned default_century = 1970;

struct plain_value {
    std::string text;  ///< as SQL reads it under any setting
    form_type type = form_type::boolean;
    std::string_view unit = {};       ///< "€", "%", "kg": taken off a number; never dangles
    std::size_t fraction_digits = 0;  ///< of a number or of seconds, without zeros at the end
    bool has_short_year = false;
    bool has_accounting_sign = false;  ///< The number is written `20-` or `(20)`.
    char group_mark = '\0';            ///< It stands between the thousands.
};

/// `1.234,5`, `(20)`, `20-`, `$5`, `1.5E+03`. Not what only looks like a number: `007`, `+4930123456`, `12E4`.
std::optional<plain_value> read_number(std::string_view text, char decimal);
/// A date, a time of day, or both. `order` counts only where neither a month's name nor a long first number tells it.
/// A year of two digits is one of the hundred from `first_year` on.
std::optional<plain_value> read_moment(std::string_view text, import_date_order order,
                                       unsigned first_year = default_century);
/// true, false, yes, no, PostgreSQL's t and f, and what spreadsheets write in other languages.
std::optional<plain_value> read_truth(std::string_view text);

/// These are written, in any letter case, where a number or a date is missing.
inline constexpr std::string_view missing_marks[] = {
    "na", "n/a", "n.a.", "<na>", "nat", "null",    "none",    "\\n",   "-",     "--",     "–",     "—",
    "?",  ".",   "..",   "#n/a", "#nv", "#div/0!", "#value!", "#ref!", "#num!", "#name?", "#null!"};

bool marks_missing(std::string_view text);

/// Returns whether a mark has the first byte and the length of a text that is not empty.
inline bool may_mark_missing(std::string_view text) {
    static constexpr auto lengths = [] {
        std::array<std::uint8_t, 256> bits{};
        for (std::string_view const mark : missing_marks) {
            auto const first = static_cast<unsigned char>(mark[0]);
            bits.at(first) |= static_cast<std::uint8_t>(1u << mark.size());
            if (first >= 'a' && first <= 'z') bits.at(first - 32u) = bits.at(first);
        }
        return bits;
    }();
    return (lengths[static_cast<unsigned char>(text[0])] >> std::min<std::size_t>(text.size(), 8) & 1) != 0;
}

inline bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }

/// Takes `prefix`, which is not empty, off `text`, if it is there.
[[gnu::always_inline]] inline bool take_prefix(std::string_view& text, std::string_view prefix) {
    // Unlike `starts_with`, this compiles to a comparison of words if the prefix is a literal.
    if (text.size() < prefix.size() || std::memcmp(text.data(), prefix.data(), prefix.size()) != 0) return false;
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
