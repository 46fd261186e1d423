#include "workbook_cells.hpp"

#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdint>
#include <cstdlib>

namespace phantomsql {
namespace {

/// Excel shows and computes with this many digits. libxlsxwriter writes one more.
constexpr std::size_t excel_digits = 15, written_digits = 16;

/// Excel takes 1900 for a leap year and other programs do not, so they agree on dates only from March 1900.
constexpr std::int64_t first_excel_day = phantomdb::days_from_civil({1900, 3, 1});
constexpr std::int64_t last_excel_day = phantomdb::days_from_civil({9999, 12, 31});
constexpr std::int64_t excel_epoch_day = phantomdb::days_from_civil({1899, 12, 30});

std::size_t significant_digits(std::string_view number) {
    number = number.substr(0, number.find('e'));
    std::size_t const first = number.find_first_of("123456789");
    if (first == number.npos) return 0;
    number = number.substr(first, number.find_last_of("123456789") - first + 1);
    return number.size() - (number.find('.') == number.npos ? 0 : 1);
}

/// `cell.text` is the exact text of a number.
void make_number(workbook_cell& cell, bool is_float) {
    std::size_t const digits = significant_digits(cell.text);
    // The shell leaves LC_NUMERIC at "C".
    double const number = std::strtod(cell.text.c_str(), nullptr), magnitude = std::fabs(number);
    bool const is_in_range = digits == 0 ? number == 0 : magnitude >= 2.2251e-308 && magnitude <= 9.99999999999999e307;
    if (!is_in_range || (!is_float && digits > excel_digits)) {
        cell.change = cell_change::number_as_text;
        return;
    }
    cell.form = workbook_cell::kind::number;
    cell.number = number;
    if (digits > written_digits) cell.change = cell_change::rounded_float;
    if (is_float || cell.text.size() > excel_digits + 2) return;
    // The General format would drop the zero of 1.50, and show an identifier of twelve digits with an exponent.
    std::size_t const point = cell.text.find('.');
    cell.number_format = point == cell.text.npos ? "0" : "0." + std::string(cell.text.size() - point - 1, '0');
}

/// Sets the cell to a number of days and a time of day.
void make_time(workbook_cell& cell, std::int64_t days, std::int64_t microseconds, std::string_view date_format) {
    constexpr double milliseconds_per_day = 86'400'000;
    std::int64_t const milliseconds = microseconds / 1000;
    cell.form = workbook_cell::kind::number;
    cell.number = static_cast<double>(days) + static_cast<double>(milliseconds) / milliseconds_per_day;
    cell.number_format.append(date_format).append(milliseconds % 1000 == 0 ? "hh:mm:ss" : "hh:mm:ss.000");
    if (microseconds % 1000 != 0) cell.change = cell_change::cut_time;
}

void make_date(workbook_cell& cell, std::int64_t day) {
    if (day < first_excel_day || day > last_excel_day) {
        cell.change = cell_change::date_as_text;
        return;
    }
    cell.form = workbook_cell::kind::number;
    cell.number = static_cast<double>(day - excel_epoch_day);
    cell.number_format = "yyyy-mm-dd";
}

void make_timestamp(workbook_cell& cell, std::int64_t local_time) {
    std::int64_t const day = phantomdb::floor_divide(local_time, phantomdb::microseconds_per_day);
    if (day < first_excel_day || day > last_excel_day) cell.change = cell_change::date_as_text;
    else make_time(cell, day - excel_epoch_day, local_time - day * phantomdb::microseconds_per_day, "yyyy-mm-dd ");
}

/// Whether a reader would take the start of the text for an escape, once the character behind it has been escaped too.
bool starts_like_escape(std::string_view text) {
    if (text.size() < 7 || !text.starts_with("_x")) return false;
    auto const next = static_cast<unsigned char>(text[6]);
    return std::ranges::all_of(text.substr(2, 4), [](unsigned char c) { return std::isxdigit(c) != 0; }) &&
           (next == '_' || next < ' ' || next == 0xef);
}

}  // namespace

std::string_view explanation_of(cell_change change) {
    switch (change) {
        case cell_change::number_as_text:
            return "written as text, because Excel's numbers are finite and have 15 digits; use round() or a cast to "
                   "float8 to get numbers";
        case cell_change::rounded_float: return "rounded from 17 to 16 digits; Excel uses 15";
        case cell_change::date_as_text:
            return "written as text, because Excel's dates reach from March 1900 to the year 9999";
        case cell_change::cut_time: return "cut to milliseconds, which is Excel's precision";
        case cell_change::empty_text: return "empty text, which becomes an empty cell like NULL";
        case cell_change::none: break;
    }
    return {};
}

workbook_cell cell_of(phantomdb::sql_type type, phantomdb::datum value, phantomdb::time_zone const& zone) {
    using phantomdb::type_id;
    phantomdb::format_settings settings;
    settings.zone = &zone;
    workbook_cell cell;
    phantomdb::append_text(cell.text, type, value, settings);
    if (phantomdb::is_number(type.id)) {
        make_number(cell, type.id == type_id::float4 || type.id == type_id::float8);
    } else if (type.id == type_id::boolean) {
        cell = {workbook_cell::kind::boolean, "FALSE", static_cast<double>(value.i), {}};
    } else if (type.id == type_id::date) {
        make_date(cell, value.i);
    } else if (type.id == type_id::timestamp) {
        make_timestamp(cell, value.i);
    } else if (type.id == type_id::timestamptz) {
        make_timestamp(cell, phantomdb::local_from_instant(value.i, zone));
    } else if (type.id == type_id::time) {
        make_time(cell, 0, value.i, {});
        if (value.i == phantomdb::microseconds_per_day) cell.number_format = "[h]:mm:ss";
    } else if (cell.text.empty()) {
        cell.change = cell_change::empty_text;
    }
    return cell;
}

std::string with_workbook_escapes(std::string_view text) {
    std::string escaped;
    escaped.reserve(text.size());
    while (!text.empty()) {
        if (text.starts_with("\xef\xbf\xbe") || text.starts_with("\xef\xbf\xbf")) {
            escaped += text[2] == '\xbe' ? "_xFFFE_" : "_xFFFF_";
            text.remove_prefix(3);
            continue;
        }
        if (starts_like_escape(text)) escaped += "_x005F_";
        else escaped += text[0];
        text.remove_prefix(1);
    }
    return escaped;
}

std::size_t workbook_length(std::string_view text) {
    std::size_t length = 0;
    for (char const c : text) {
        auto const byte = static_cast<unsigned char>(c);
        length += byte >= 0xf0 ? 2 : (byte & 0xc0) == 0x80 ? 0 : 1;
    }
    return length;
}

}  // namespace phantomsql
