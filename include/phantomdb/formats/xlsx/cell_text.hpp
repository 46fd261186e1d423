/// @file Defines how the values that a workbook stores become text. A date is a number of days with a date format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::formats::xlsx {

/// What a cell's number format says about the meaning of its number.
struct number_format {
    bool has_date = false, has_time = false;
    bool is_duration = false;       ///< The format counts hours past 24, as `[h]:mm` does.
    std::size_t padded_digits = 0;  ///< The format is only this many zeros, as for postal codes.
};

number_format built_in_format(std::uint32_t id);
number_format parse_number_format(std::string_view code);

/// Returns a number with the 15 significant digits that spreadsheets show. Whole numbers keep all their digits.
/// Returns nothing if `stored` is not a finite number.
std::optional<std::string> number_text(std::string_view stored);

/// Returns a date, a time or both in ISO form, rounded to milliseconds. Returns nothing if the format is for plain numbers,
/// or if the number is no date between 1900 and 9999.
std::optional<std::string> date_text(std::string_view stored, number_format const& format, bool counts_from_1904);

/// Appends a string, and decodes escapes such as `_x000D_` in it.
void append_unescaped(std::string& out, std::string_view stored);

}  // namespace phantomdb::formats::xlsx
