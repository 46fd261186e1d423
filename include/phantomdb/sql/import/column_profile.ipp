#pragma once

#include <phantomdb/sql/import/byte_scan.hpp>
#include <phantomdb/sql/import/column_profile.hpp>
#include <phantomdb/sql/import/json_scanner.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::importing {
namespace {

bool is_integer_type(std::string const& type) { return type == "smallint" || type == "integer" || type == "bigint"; }
bool is_json_literal_in(file_field const& field) { return !field.json.empty() && field.json[0] != '"'; }

/// JSON's numbers have a decimal point whatever is said, and `1e5` is no name of an article there.
/// Only programs that compute with doubles write `NaN` and `Infinity`.
std::optional<plain_value> read_json_number(std::string text) {
    if (text == "NaN" || text == "Infinity" || text == "-Infinity")
        return plain_value{text, form_type::double_precision};
    std::size_t const exponent = text.find_first_of("eE");
    if (exponent != text.npos && is_ascii_digit(text[exponent + 1])) text.insert(exponent + 1, 1, '+');
    return read_number(text, '.');
}

/// Whether a value that no reading takes can be left to the type of its column, which reads it in one way or refuses it: `007`,
/// `infinity`, `20240131`.
bool is_safe_for_sql(value_reading reading, std::string_view text) {
    if (reading == value_reading::truth || std::none_of(text.begin(), text.end(), is_ascii_digit)) return true;
    if (reads_numbers(reading))
        return reading == value_reading::decimal_point ? text.find(',') == text.npos
                                                       : text.find_first_of(".,") == text.npos;
    std::size_t const digits = take_digits(text).size();
    return digits == 8 || (digits == 4 && text.starts_with('-'));
}

/// Whether digits begin as codes and telephone numbers do: `01234`, `+4930123456`. A numeric type drops that beginning.
bool begins_like_code(std::string_view text) {
    if (text.starts_with('-')) text.remove_prefix(1);
    return text.size() > 1 && (text[0] == '0' || text[0] == '+') && is_ascii_digit(text[1]) &&
           text.find_first_of(":-") == std::string_view::npos;
}

/// Spreadsheets count days from 1899-12-30: these are the years 1954 to 2064.
bool may_be_day_number(std::string_view text) { return text >= "2" && text < "6" && take_digits(text).size() == 5; }

/// Combining accents (U+0300 and on), as macOS writes them, and spaces from web pages.
bool has_look_alikes(std::string_view text) {
    auto const is_first_byte = [](byte_block bytes) {
        return (bytes == repeated_byte('\xcc')) | (bytes == repeated_byte('\xc2')) | (bytes == repeated_byte('\xe2'));
    };
    for (std::size_t at = 0; (at = find_byte(text, at, is_first_byte)) < text.size(); ++at) {
        std::string_view const rest = text.substr(at);
        if (rest[0] == '\xcc' || rest.starts_with("\u00a0") || rest.starts_with("\u200b")) return true;
    }
    return false;
}

}  // namespace

void column_profile::sighting::add(std::string_view value, std::size_t in_line) {
    if (count++ > 0) return;
    text = value;
    line = in_line;
}

bool column_profile::candidate::take(plain_value const& value) {
    if (!widest) widest = value;
    form_type const wider = std::max(widest->type, value.type);
    if (widest->unit != value.unit || (widest->type != value.type && wider >= form_type::timestamptz)) return false;
    widest->type = wider;
    widest->fraction_digits = std::max(widest->fraction_digits, value.fraction_digits);
    widest->has_short_year = widest->has_short_year || value.has_short_year;
    return true;
}

column_profile::column_profile(std::string name, std::string type, import_options const& options)
    : name_(std::move(name)),
      type_(std::move(type)),
      null_(options.null),
      century_(options.century.value_or(default_century)),
      order_is_given_(options.dates.has_value()),
      century_is_given_(options.century.has_value()) {
    if (type_.ends_with(']')) return;
    auto const consider = [&](value_reading reading) {
        live_ |= 1u << candidates_.size();
        candidates_.emplace_back().reading = reading;
    };
    if (type_.empty() || type_ == "boolean") consider(value_reading::truth);
    if (type_.empty() || is_integer_type(type_) || type_.starts_with("numeric") || type_ == "real" ||
        type_ == "double precision") {
        if (options.decimal != ',') consider(value_reading::decimal_point);
        if (options.decimal != '.') consider(value_reading::decimal_comma);
    }
    if (type_.empty() || type_ == "date" || type_.starts_with("timestamp")) {
        if (!options.dates || options.dates == import_date_order::day_first) consider(value_reading::day_first);
        if (!options.dates || options.dates == import_date_order::month_first) consider(value_reading::month_first);
        if (!options.dates || options.dates == import_date_order::year_first) consider(value_reading::year_first);
    }
}

std::optional<plain_value> column_profile::read(value_reading reading, std::string_view text,
                                                bool is_json_literal) const {
    if (is_json_literal && reads_numbers(reading)) return read_json_number(std::string(text));
    switch (reading) {
        case value_reading::truth: return read_truth(text);
        case value_reading::decimal_point: return read_number(text, '.');
        case value_reading::decimal_comma: return read_number(text, ',');
        case value_reading::day_first: return read_moment(text, import_date_order::day_first, century_);
        case value_reading::month_first: return read_moment(text, import_date_order::month_first, century_);
        case value_reading::year_first: break;
    }
    auto value = read_moment(text, import_date_order::year_first, century_);
    // 25/03/24 and 25-Mar-24 hardly ever have the year first; 25-03-24 may.
    if (value && value->has_short_year && !order_is_given_ && (text[2] != '-' || !is_ascii_digit(text[3]))) return {};
    return value;
}

/// An integer column does not read `8.0`.
std::string_view column_profile::text_for_copy(plain_value const& value) const {
    std::string_view const text = value.text;
    bool const is_whole = value.type == form_type::numeric && value.fraction_digits == 0 && is_integer_type(type_) &&
                          text.find_first_of("eE") == std::string_view::npos;
    return is_whole ? text.substr(0, text.find('.')) : text;
}

void column_profile::count_misfits(unsigned misfits) {
    for (unsigned rest = misfits & live_; rest != 0; rest &= rest - 1) {
        auto const index = static_cast<std::size_t>(std::countr_zero(rest));
        if (++candidates_[index].misfits.count > 20 + candidates_[index].fits) live_ &= ~(1u << index);
    }
}

void column_profile::examine(file_field const& field, std::size_t line, unsigned shape) {
    std::string_view const text = without_blanks(field.text);
    has_blank_ = has_blank_ || text.empty();
    if (text.empty()) return;
    if (marks_missing(text)) return missing_.add(text, line);
    if (is_json_literal_in(field)) {
        has_nested_ = has_nested_ || text[0] == '{' || text[0] == '[';
        if (non_finite_.count == 0 && has_non_finite_number(text)) non_finite_.add(text, line);
    }
    if (!field.is_plain && look_alikes_.count == 0 && has_look_alikes(text)) look_alikes_.add(text, line);
    if (live_ == 0) {
        ++values_;
        return;
    }
    if (field.is_string) strings_.add(text, line);
    if (may_be_day_number(text)) day_numbers_.add(text, line);
    else has_other_than_day_numbers_ = true;
    verdict const result = try_readings(field, text, line, shape != shapes::none);
    count(result);
    if (shape != shapes::none) verdicts_[field.is_string][shape] = result;
}

column_profile::verdict column_profile::try_readings(file_field const& field, std::string_view text, std::size_t line,
                                                     bool has_shape) {
    bool const is_json_literal = is_json_literal_in(field);
    verdict result{.is_known = true};
    std::optional<std::string> first_result;
    for (unsigned rest = live_; rest != 0; rest &= rest - 1) {
        auto const bit = static_cast<std::uint8_t>(1u << std::countr_zero(rest));
        candidate& rival = candidates_[static_cast<std::size_t>(std::countr_zero(rest))];
        auto value = read(rival.reading, text, is_json_literal);
        if (!value && !type_.empty() && is_safe_for_sql(rival.reading, text)) {
            if (reads_numbers(rival.reading) && begins_like_code(text)) codes_.add(text, line);
            continue;
        }
        if (!value || !rival.take(*value)) {
            if (rival.misfits.count == 0) rival.misfits = {0, line, std::string(text)};
            result.misfits |= bit;
            continue;
        }
        result.fits |= bit;
        if (rival.misfits.count > 0 && value->type != form_type::boolean) continue;
        evidence_.add(text, *value);
        if (value->has_accounting_sign) accounting_.add(text, line);
        if (value->group_mark != '\0') grouped_.add(text, line);
        if ((reads_numbers(rival.reading) || !has_shape) && text_for_copy(*value) != field.text) {
            result.changes_text |= bit;
            rival.changes_text = true;
        }
        bool const is_iso =
            value->type >= form_type::date && text.substr(0, 10) == std::string_view(value->text).substr(0, 10);
        if (value->type != form_type::boolean && value->text != text && !is_iso && !is_json_literal)
            rival.rewritten.add(text, line);
        if (rival.misfits.count > 0) continue;
        if (!first_result) first_result = std::move(value->text);
        else if (*first_result != value->text) ambiguous_.add(text, line);
    }
    return result;
}

std::optional<std::string_view> column_profile::rewrite(file_field const& field, std::string& room) const {
    if (field.text == null_) return {};
    if (is_bytes_) {
        room.clear();
        for (char const c : field.text) room.append(c == '\\' ? 2 : 1, c);
        return room;
    }
    if (!choice_) {
        if (field.json.empty() || !is_json_type()) return field.text;
        if (non_finite_.count == 0) return field.json;
        return room = with_quoted_non_finite_numbers(field.json);
    }
    verdict const& known = verdicts_[field.is_string][shape_of(field.text)];
    if (known.is_known && (known.changes_text >> *choice_ & 1) == 0) return field.text;
    std::string_view const text = without_blanks(field.text);
    if (text.empty() || marks_missing(text)) return {};
    auto const value = read(candidates_[*choice_].reading, text, is_json_literal_in(field));
    if (!value) return field.text;
    return room = text_for_copy(*value);
}

}  // namespace phantomdb::sql::importing
