#pragma once

#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

#include <unicode/udat.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

/// Long and short names, folded and without a point. Where languages disagree the first wins.
std::map<std::string, unsigned> load_month_names() {
    std::map<std::string, unsigned> months{{"mrz", 3}};  // Excel's German
    for (char const* language : {"en", "de", "fr", "es", "it", "pt", "nl", "sv", "pl", "ru", "hu"}) {
        UErrorCode status = U_ZERO_ERROR;
        icu::LocalUDateFormatPointer const format(
            udat_open(UDAT_NONE, UDAT_LONG, language, u"UTC", -1, nullptr, 0, &status));
        for (auto const length : {UDAT_MONTHS, UDAT_SHORT_MONTHS, UDAT_STANDALONE_SHORT_MONTHS}) {
            for (unsigned month = 1; month <= 12 && U_SUCCESS(status); ++month) {
                UChar letters[64] = {};
                udat_getSymbols(format.getAlias(), length, static_cast<std::int32_t>(month - 1), letters, 63, &status);
                std::string name;
                icu::UnicodeString(letters).toUTF8String(name);
                months.emplace(folded(name.substr(0, name.find('.'))), month);
            }
        }
    }
    return months;
}

/// 0 for another word.
unsigned month_called(std::string_view word) {
    static std::map<std::string, unsigned> const months = load_month_names();
    auto const entry = months.find(folded(word));
    return entry == months.end() ? 0 : entry->second;
}

unsigned value_of_digits(std::string_view digits) {
    unsigned value = 0;
    for (char const c : digits) value = value * 10 + static_cast<unsigned>(c - '0');
    return value;
}

std::string with_two_digits(unsigned value) {
    return {static_cast<char>('0' + value / 10), static_cast<char>('0' + value % 10)};
}

std::string_view take_until(std::string_view& text, std::size_t end) {
    std::string_view const head = text.substr(0, end);
    text.remove_prefix(head.size());
    return head;
}

bool is_date_mark(char c) { return c == ' ' || (c >= ',' && c <= '/'); }

std::string_view take_date_marks(std::string_view& text) {
    return take_until(text, static_cast<std::size_t>(std::ranges::find_if_not(text, is_date_mark) - text.begin()));
}

/// A number, with the ending of `3rd` or `2024年` dropped, or a word.
std::string_view take_date_part(std::string_view& text) {
    std::string_view const digits = take_digits(text);
    if (digits.empty()) return take_until(text, text.find_first_of(" ,./-0123456789"));
    if (text.empty() || is_date_mark(text[0])) return digits;
    for (std::string_view const ending : {"st", "nd", "rd", "th", "年", "月", "日"}) {
        if (take_prefix(text, ending)) break;
    }
    return digits;
}

void skip_weekday(std::string_view& text) {
    for (std::string_view const day : {"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"}) {
        if (!take_prefix(text, day) && !take_prefix(text, day.substr(0, 3))) continue;
        take_until(text, text.find_first_not_of(", "));
        return;
    }
}

bool take_date(std::string_view& text, import_date_order order, unsigned first_year, plain_value& moment) {
    if (!is_ascii_digit(text[0])) skip_weekday(text);
    std::string_view parts[3], marks[2];
    for (std::size_t p = 0; p < 3; ++p) {
        parts[p] = take_date_part(text);
        if (parts[p].empty()) return false;
        if (p < 2) marks[p] = take_date_marks(text);
    }
    bool const has_name = !is_ascii_digit(parts[0][0]) || !is_ascii_digit(parts[1][0]);
    if (!has_name && (marks[0] != marks[1] || marks[0].starts_with(' ') || marks[0].starts_with(','))) return false;
    if (!is_ascii_digit(parts[0][0])) order = import_date_order::month_first;
    else if (parts[0].size() == 4) order = import_date_order::year_first;
    else if (has_name && (order != import_date_order::year_first || parts[2].size() == 4))
        order = import_date_order::day_first;
    if (order == import_date_order::month_first) std::swap(parts[0], parts[1]);
    if (order == import_date_order::year_first) std::swap(parts[0], parts[2]);

    auto const [day_text, month_text, year_text] = parts;
    if (!is_ascii_digit(day_text[0]) || !is_ascii_digit(year_text[0]) || day_text.size() > 2 ||
        (!has_name && month_text.size() > 2))
        return false;
    moment.has_short_year = year_text.size() == 2;
    if (!moment.has_short_year && year_text.size() != 4) return false;
    // 1.2.10 is a version.
    if (moment.has_short_year && !has_name && marks[0] != "/" && day_text.size() + month_text.size() < 4) return false;
    unsigned year = value_of_digits(year_text);
    if (moment.has_short_year) year = first_year + (year + 100 - first_year % 100) % 100;
    // Hungarian, Serbian and Korean dates end with a point: 2019. 04. 19.
    else if (marks[0].starts_with('.')) take_prefix(text, ".");
    unsigned const month = has_name ? month_called(month_text) : value_of_digits(month_text),
                   day = value_of_digits(day_text);
    if (year == 0 ||
        !(std::chrono::year(static_cast<int>(year)) / std::chrono::month(month) / std::chrono::day(day)).ok())
        return false;
    auto const digit = [](unsigned value) { return static_cast<char>('0' + value % 10); };
    moment.text = {
        digit(year / 1000), digit(year / 100), digit(year / 10), digit(year), '-', digit(month / 10), digit(month), '-',
        digit(day / 10),    digit(day)};
    return true;
}

bool take_time(std::string_view& text, plain_value& moment) {
    std::string_view const hours = take_digits(text);
    if (hours.empty() || hours.size() > 2 || !take_prefix(text, ":")) return false;
    std::string_view const minutes = take_digits(text);
    std::string_view seconds = "00", fraction;
    if (take_prefix(text, ":")) {
        seconds = take_digits(text);
        if (take_prefix(text, ".") || take_prefix(text, ",")) fraction = take_digits(text);
    }
    if (minutes.size() != 2 || seconds.size() != 2 || minutes > "59" || seconds > "59") return false;
    unsigned hour = value_of_digits(hours);
    text = without_blanks(text);
    bool const is_afternoon = take_prefix(text, "PM") || take_prefix(text, "pm") || take_prefix(text, "p.m.");
    if (is_afternoon || take_prefix(text, "AM") || take_prefix(text, "am") || take_prefix(text, "a.m.")) {
        if (hour > 12) return false;
        hour = hour % 12 + (is_afternoon ? 12 : 0);
    }
    if (hour > 23) return false;
    moment.text.append(with_two_digits(hour)).append(":").append(minutes).append(":").append(seconds);
    if (!fraction.empty()) moment.text.append(".").append(fraction);
    moment.fraction_digits = fraction.find_last_not_of('0') + 1;
    return true;
}

/// Abbreviations other than UTC's are not read: CST and IST each mean several zones.
bool read_zone(std::string_view text, plain_value& moment) {
    if (text == "Z" || text == "UTC" || text == "GMT") text = "+00";
    moment.text += text;
    if (!take_prefix(text, "+") && !take_prefix(text, "-")) return false;
    std::string digits(take_digits(text));
    if (digits.size() == 2) digits += take_prefix(text, ":") ? take_digits(text) : "00";
    return text.empty() && digits.size() == 4 && digits < "1600" && digits[2] < '6';
}

}  // namespace

std::optional<plain_value> read_moment(std::string_view text, import_date_order order, unsigned first_year) {
    if (text.size() > 64) return {};
    std::string room;
    text = without_typography(text, room);
    if (text.size() < 5) return {};  // 3:45 is as likely a duration or a score
    plain_value moment{{}, form_type::time};
    if (text[1] == ':' || text[2] == ':')
        return take_time(text, moment) && text.empty() ? std::optional(moment) : std::nullopt;
    moment.type = form_type::date;
    if (!take_date(text, order, first_year, moment)) return {};
    if (text.empty()) return moment;
    moment.type = form_type::timestamp;
    moment.text += ' ';
    take_until(text, text.find_first_not_of("T, "));
    if (!take_time(text, moment)) return {};
    if (text.empty()) return moment;
    moment.type = form_type::timestamptz;
    return read_zone(without_blanks(text), moment) ? std::optional(moment) : std::nullopt;
}

}  // namespace phantomdb::sql::importing
