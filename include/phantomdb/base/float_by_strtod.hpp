/// @file Defines `float_by_strtod`, which reads what `std::from_chars` reads with the C library's `strtod`.
///
/// `strtod` takes more (spaces, '+', hexadecimal), and its decimal point is the locale's. So the text is read here, and `strtod` is
/// given only digits and an exponent to round.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <limits>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>

namespace phantomdb {

namespace detail {

/// Takes the pieces of a number from the front of a text.
struct float_scanner {
    std::string_view rest;

    /// `word` is in lower case, the text in any.
    bool take(std::string_view word) {
        auto const same = [](char wanted, char c) { return wanted == (c >= 'A' && c <= 'Z' ? c + 32 : c); };
        if (rest.size() < word.size() || !std::equal(word.begin(), word.end(), rest.begin(), same)) return false;
        rest.remove_prefix(word.size());
        return true;
    }

    std::string_view take_any_of(std::string_view characters) {
        std::string_view const taken = rest.substr(0, rest.find_first_not_of(characters));
        rest.remove_prefix(taken.size());
        return taken;
    }
    std::string_view take_digits() { return take_any_of("0123456789"); }

    /// 0, with nothing taken, where no whole exponent follows.
    std::int64_t take_exponent() {
        float_scanner ahead = *this;
        if (!ahead.take("e")) return 0;
        bool const is_negative = !ahead.take("+") && ahead.take("-");
        std::string_view const digits = ahead.take_digits();
        if (digits.empty()) return 0;
        constexpr std::int64_t beyond_any_text = std::int64_t{1} << 40;
        std::int64_t exponent = 0;
        for (char const digit : digits) exponent = std::min(exponent * 10 + (digit - '0'), beyond_any_text);
        *this = ahead;
        return is_negative ? -exponent : exponent;
    }

    void take_payload_of_nan() {
        float_scanner ahead = *this;
        if (!ahead.take("(")) return;
        ahead.take_any_of("0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");
        if (ahead.take(")")) *this = ahead;
    }
};

}  // namespace detail

/// As `std::from_chars(first, last, value)` for float and double, in any locale. May throw std::bad_alloc.
template <class Float>
std::from_chars_result float_by_strtod(char const* first, char const* last, Float& value) {
    using limits = std::numeric_limits<Float>;
    detail::float_scanner text{{first, last}};
    bool const is_negative = text.take("-");
    Float magnitude = 0;
    if (text.take("infinity") || text.take("inf")) {
        magnitude = limits::infinity();
    } else if (text.take("nan")) {
        text.take_payload_of_nan();
        magnitude = limits::quiet_NaN();
    } else {
        std::string digits(text.take_digits());
        std::string_view const fraction = text.take(".") ? text.take_digits() : std::string_view();
        digits += fraction;
        if (digits.empty()) return {first, std::errc::invalid_argument};
        bool const is_zero = digits.find_first_not_of('0') == digits.npos;
        digits += 'e';
        digits += std::to_string(text.take_exponent() - static_cast<std::int64_t>(fraction.size()));
        if constexpr (std::is_same_v<Float, float>) magnitude = std::strtof(digits.c_str(), nullptr);
        else magnitude = std::strtod(digits.c_str(), nullptr);
        if (magnitude > limits::max() || (magnitude == 0 && !is_zero))
            return {text.rest.data(), std::errc::result_out_of_range};
    }
    value = is_negative ? -magnitude : magnitude;
    return {text.rest.data(), std::errc{}};
}

}  // namespace phantomdb
