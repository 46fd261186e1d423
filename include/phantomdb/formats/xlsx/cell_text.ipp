#pragma once

#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/formats/reading.hpp>
#include <phantomdb/formats/xlsx/cell_text.hpp>
#include <phantomdb/value/calendar.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

namespace phantomdb::formats::xlsx {
namespace {

std::optional<double> stored_number(std::string_view stored) {
    if (stored.starts_with('+')) stored.remove_prefix(1);
    double value = 0;
    auto const [end, failure] = float_from_chars(stored.data(), stored.data() + stored.size(), value);
    if (failure != std::errc() || end != stored.data() + stored.size() || !std::isfinite(value)) return std::nullopt;
    return value;
}

std::string zero_padded(std::int64_t number, std::size_t digits) {
    std::string const text = std::to_string(number);
    return std::string(digits - std::min(digits, text.size()), '0') + text;
}

std::string clock_text(std::int64_t time_ms) {
    std::string text = zero_padded(time_ms / 3'600'000, 2) + ":" + zero_padded(time_ms / 60'000 % 60, 2) + ":" +
                       zero_padded(time_ms / 1000 % 60, 2);
    return time_ms % 1000 == 0 ? text : text + "." + zero_padded(time_ms % 1000, 3);
}

/// Returns the UTF-16 code unit of the escape at the start of `text`, or zero.
std::uint32_t escaped_unit(std::string_view text) {
    std::uint32_t unit = 0;
    if (text.size() < 7 || !text.starts_with("_x") || text[6] != '_') return 0;
    return std::from_chars(text.data() + 2, text.data() + 6, unit, 16).ptr == text.data() + 6 ? unit : 0;
}

}  // namespace

number_format built_in_format(std::uint32_t id) {
    auto const is_within = [&](std::uint32_t first, std::uint32_t last) { return id >= first && id <= last; };
    // The formats from 27 to 36 and from 50 are those of East Asian and Thai versions.
    bool const has_time = is_within(18, 22) || is_within(32, 33) || is_within(45, 47) || is_within(75, 80);
    bool const has_date = is_within(14, 17) || id == 22 || is_within(27, 31) || is_within(34, 36) ||
                          is_within(50, 58) || is_within(71, 74) || id == 77 || id == 81;
    return {has_date, has_time, id == 46 || id == 79, 0};
}

number_format parse_number_format(std::string_view code) {
    number_format format;
    if (code.size() <= 30 && code.find_first_not_of('0') == code.npos) format.padded_digits = code.size();
    std::string const letters = ascii_lowered(code);
    bool has_month_or_minute = false;
    // The first section is for positive numbers, and so decides.
    for (std::size_t at = 0; at < letters.size() && letters[at] != ';'; ++at) {
        char const c = letters[at];
        if (c == '"' || c == '[') {
            std::size_t const end = std::min(letters.find(c == '"' ? '"' : ']', at + 1), letters.size());
            if (c == '[' && end > at + 1 && letters.find_first_not_of("hms", at + 1) == end)
                format.is_duration = format.has_time = true;
            at = end;
        } else if (c == '\\' || c == '_' || c == '*') {
            ++at;
        } else {
            format.has_date = format.has_date || c == 'y' || c == 'd';
            format.has_time = format.has_time || c == 'h' || c == 's';
            has_month_or_minute = has_month_or_minute || c == 'm';
            // Digits outside the fraction of a second belong to a number, whose unit may lack its quotes: `0.0 m`.
            if (c == '#' || c == '?' || (c == '0' && !format.has_time))
                return {false, false, false, format.padded_digits};
        }
    }
    // "General" has none of these letters, but its German name has.
    if (letters == "standard") return {};
    if (has_month_or_minute && !format.has_time) format.has_date = true;
    return format;
}

std::optional<std::string> number_text(std::string_view stored) {
    std::string_view const magnitude = stored.substr(stored.starts_with('-') ? 1 : 0);
    bool const is_whole =
        !magnitude.empty() && magnitude[0] != '0' && magnitude.find_first_not_of("0123456789") == magnitude.npos;
    if (is_whole) return std::string(stored);
    auto const value = stored_number(stored);
    if (!value) return std::nullopt;
    if (*value == 0) return "0";
    char buffer[32]{};
    std::to_chars(buffer, std::end(buffer) - 1, std::abs(*value), std::chars_format::scientific, 14);
    // The buffer now has the form d.dddddddddddddde+xx.
    std::string digits = buffer[0] + std::string(buffer + 2, 14);
    digits.resize(digits.find_last_not_of('0') + 1);
    auto const exponent = static_cast<int>(std::strtol(buffer + 17, nullptr, 10));
    std::string const sign = *value < 0 ? "-" : "";
    if (exponent < -15 || exponent > 20)
        return sign + digits[0] + (digits.size() > 1 ? "." + digits.substr(1) : "") + (buffer + 16);
    if (exponent < 0) return sign + "0." + std::string(static_cast<std::size_t>(-exponent - 1), '0') + digits;
    std::size_t const whole_digits = static_cast<std::size_t>(exponent) + 1;
    if (digits.size() <= whole_digits) digits.resize(whole_digits, '0');
    else digits.insert(whole_digits, 1, '.');
    return sign + digits;
}

std::optional<std::string> date_text(std::string_view stored, number_format const& format, bool counts_from_1904) {
    constexpr std::int64_t day_ms = 86'400'000;
    auto const value = format.has_date || format.has_time ? stored_number(stored) : std::nullopt;
    if (!value || std::abs(*value) > 3e6) return std::nullopt;
    std::int64_t const total_ms = std::llround(*value * static_cast<double>(day_ms));
    if (format.is_duration) return (total_ms < 0 ? "-" : "") + clock_text(std::abs(total_ms));
    if (total_ms < 0) return std::nullopt;
    std::int64_t const serial = total_ms / day_ms, time_ms = total_ms % day_ms;
    // The system of 1900 has no day zero.
    if (serial == 0 && (!format.has_date || !counts_from_1904)) return clock_text(time_ms);
    // That system also takes 1900 for a leap year. Its day 60 is written as Excel shows it, and so is no valid date.
    civil_date const epoch = counts_from_1904 ? civil_date{1904, 1, 1} : civil_date{1899, 12, serial < 60 ? 31 : 30};
    civil_date const date =
        serial == 60 && !counts_from_1904 ? civil_date{1900, 2, 29} : civil_from_days(days_from_civil(epoch) + serial);
    if (date.year > 9999) return std::nullopt;
    std::string const day =
        zero_padded(date.year, 4) + "-" + zero_padded(date.month, 2) + "-" + zero_padded(date.day, 2);
    return format.has_time || time_ms != 0 ? day + " " + clock_text(time_ms) : day;
}

void append_unescaped(std::string& out, std::string_view stored) {
    for (std::size_t at = stored.find("_x"); at != stored.npos; at = stored.find("_x")) {
        out += stored.substr(0, at);
        stored.remove_prefix(at);
        std::uint32_t const unit = escaped_unit(stored), next = unit != 0 ? escaped_unit(stored.substr(7)) : 0;
        if ((unit & 0xfc00) == 0xd800 && (next & 0xfc00) == 0xdc00) {
            append_utf8(out, 0x10000 + ((unit & 0x3ff) << 10) + (next & 0x3ff));
            stored.remove_prefix(14);
        } else if (unit != 0 && (unit & 0xf800) != 0xd800) {
            append_utf8(out, unit);
            stored.remove_prefix(7);
        } else {
            // Text cannot hold a zero or half a surrogate pair, so their escapes stay as they are.
            out += '_';
            stored.remove_prefix(1);
        }
    }
    out += stored;
}

}  // namespace phantomdb::formats::xlsx
