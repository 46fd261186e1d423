#pragma once

#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/sql/import/value_forms.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <span>

namespace phantomdb::sql::importing {
namespace {

constexpr std::string_view currency_signs[] = {"$",   "€",   "£",   "¥",   "₹",   "₽",  "₩", "R$",
                                               "USD", "EUR", "GBP", "CHF", "JPY", "kr", "zł"};
constexpr std::string_view measure_signs[] = {"%", "°C", "°F", "kg", "mg", "km", "cm", "mm", "ms", "ml", "kWh", "lb"};
constexpr std::string_view infinity_words[] = {"inf", "infinity"};
constexpr std::string_view true_words[] = {"true", "yes", "wahr", "vrai", "verdadero"};
constexpr std::string_view false_words[] = {"false", "no", "falsch", "faux", "falso"};

/// In any letter case; `words` are in lower case.
bool is_spelled_as(std::string_view text, std::span<std::string_view const> words) {
    auto const same = [](char c, char lower) { return (c >= 'A' && c <= 'Z' ? c + 32 : c) == lower; };
    return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
        return std::equal(text.begin(), text.end(), word.begin(), word.end(), same);
    });
}

std::string_view take_unit(std::string_view& text) {
    if (text.empty() || (is_ascii_digit(text.front()) && is_ascii_digit(text.back()))) return {};
    auto const take_suffix = [&](std::string_view unit) {
        if (!text.ends_with(unit)) return false;
        text.remove_suffix(unit.size());
        return true;
    };
    for (std::string_view const unit : currency_signs) {
        if (take_prefix(text, unit) || take_suffix(unit)) return unit;
    }
    for (std::string_view const unit : measure_signs) {
        if (take_suffix(unit)) return unit;
    }
    return {};
}

bool take_minus(std::string_view& text, plain_value& number) {
    if (take_prefix(text, "-")) return true;
    if (text.starts_with('(') && text.ends_with(')')) text.remove_prefix(1);
    else if (!text.ends_with('-')) return false;
    text.remove_suffix(1);
    number.has_accounting_sign = true;
    return true;
}

/// The digits before the decimal mark, in groups of three or, as in India, of two before the last three.
bool take_whole_part(std::string_view& text, char decimal, plain_value& number) {
    std::string& digits = number.text;
    digits = take_digits(text);
    char const mark = text.empty() ? '\0' : text[0];
    if (mark != (decimal == '.' ? ',' : '.') && mark != ' ' && mark != '\'') return true;
    if (digits.empty() || digits.size() > 3) return false;
    number.group_mark = mark;
    bool may_be_address = mark == '.';
    std::size_t groups = 1;
    std::string_view group;
    for (; take_prefix(text, {&mark, 1}); ++groups) {
        group = take_digits(text);
        if (group.size() != 3 && (group.size() != 2 || mark != ',')) return false;
        may_be_address = may_be_address && group >= "100" && group <= "255";
        digits += group;
    }
    return group.size() == 3 && !(may_be_address && groups == 4 && text.empty());
}

template <class Number>
bool fits_in(std::string_view text, Number& number) {
    char const* const end = text.data() + text.size();
    if constexpr (std::is_floating_point_v<Number>) return float_from_chars(text.data(), end, number).ec == std::errc();
    else return std::from_chars(text.data(), end, number).ec == std::errc();
}

}  // namespace

std::string_view without_typography(std::string_view text, std::string& room) {
    if (std::none_of(text.begin(), text.end(), [](char c) { return (c & 0x80) != 0; })) return text;
    while (!text.empty()) {
        if (take_prefix(text, "\u00a0") || take_prefix(text, "\u202f") || take_prefix(text, "\u2009")) room += ' ';
        else if (take_prefix(text, "−") || take_prefix(text, "–")) room += '-';
        else if (take_prefix(text, "’")) room += '\'';
        else {
            bool const is_full_width = text.size() > 2 && take_prefix(text, "\xef\xbc");  // U+FF01 is '!'
            room += is_full_width ? static_cast<char>((text[0] & 0x3f) + 0x20) : text[0];
            text.remove_prefix(1);
        }
    }
    return without_blanks(room);
}

std::optional<plain_value> read_number(std::string_view text, char decimal) {
    constexpr std::size_t exact_digits = 35, telephone_digits = 8;
    if (text.size() > 200) return {};
    if (text == "NaN" || text == "nan") return plain_value{"NaN", form_type::numeric};
    std::string room;
    text = without_typography(text, room);
    plain_value number;
    bool const has_plus = take_prefix(text, "+");
    bool is_negative = !has_plus && take_minus(text, number);
    if (is_spelled_as(text, infinity_words))
        return plain_value{is_negative ? "-Infinity" : "Infinity", form_type::numeric};
    number.unit = take_unit(text);
    text = without_blanks(text);
    if (!is_negative && !has_plus) is_negative = take_minus(text, number);

    if (!take_whole_part(text, decimal, number) || (number.text.size() > 1 && number.text[0] == '0')) return {};
    bool const has_fraction = take_prefix(text, {&decimal, 1});
    std::string_view const fraction = take_digits(text);
    if (has_fraction ? fraction.empty() : number.text.empty() || (has_plus && number.text.size() >= telephone_digits))
        return {};
    std::size_t const digits = number.text.size() + fraction.size();
    if (digits > exact_digits) return {};
    if (is_negative) number.text.insert(number.text.begin(), '-');
    if (has_fraction) number.text.append(".").append(fraction);
    number.fraction_digits = fraction.find_last_not_of('0') + 1;
    std::int64_t whole = 0;
    number.type = !has_fraction && text.empty() && fits_in(number.text, whole) ? form_type::bigint : form_type::numeric;
    if (text.empty()) return number;

    number.text += text;
    if (!take_prefix(text, "e") && !take_prefix(text, "E")) return {};
    bool const is_small = take_prefix(text, "-");
    if (!is_small && !take_prefix(text, "+") && !has_fraction) return {};
    std::uint16_t exponent = 0;
    double approximation = 0;
    if (!fits_in(take_digits(text), exponent) || !text.empty() || !fits_in(number.text, approximation)) return {};
    if (digits + exponent > exact_digits) number.type = form_type::double_precision;
    if (is_small) number.fraction_digits += exponent;
    else number.fraction_digits -= std::min<std::size_t>(exponent, number.fraction_digits);
    return number;
}

std::optional<plain_value> read_truth(std::string_view text) {
    if (text == "t" || is_spelled_as(text, true_words)) return plain_value{"true"};
    if (text == "f" || is_spelled_as(text, false_words)) return plain_value{"false"};
    return {};
}

bool marks_missing(std::string_view text) {
    return !text.empty() && may_mark_missing(text) && is_spelled_as(text, missing_marks);
}

}  // namespace phantomdb::sql::importing
