/// @file Defines what needs only the digits of long numerics, and no arithmetic: reading, printing, order, rounding.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/exact.hpp>
#include <phantomdb/value/hash.hpp>
#include <phantomdb/value/numeric_text.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::exact {
namespace {

std::optional<numeric> short_from_digits(bool negative, std::string_view digits, int scale) {
    if (scale > numeric::max_scale || digits.size() > numeric::max_scale + 1) return std::nullopt;
    int128 size = 0;
    for (char digit : digits) size = size * 10 + (digit - '0');
    if (detail::magnitude(size) > detail::max_coefficient) return std::nullopt;
    return numeric::from(negative ? -size : size, scale);
}

std::string_view without_trailing_zeros(std::string_view digits) {
    return digits.substr(0, digits.find_last_not_of('0') + 1);
}

/// Whether the functions of short numerics round `n` without running out of digits.
bool rounds_to_short(numeric n, int scale) {
    if (n.is_long()) return false;
    if (!n.is_finite() || (scale >= 0 && scale <= n.scale())) return true;
    return scale <= numeric::max_scale && exponent_of(n) + std::max(scale, 0) < numeric::max_scale;
}

numeric cut_digits(numeric n, int scale, bool rounds, arena& memory) {
    scale = std::clamp(scale, -integer_digits_max - 1, scale_max);
    if (scale == n.scale()) return n;
    std::string digits = digits_of(n);
    digits.insert(digits.begin(), '0');  // takes a carry
    auto const kept = static_cast<std::size_t>(std::max<std::ptrdiff_t>(std::ssize(digits) + scale - n.scale(), 0));
    bool const goes_up = rounds && kept < digits.size() && digits[kept] >= '5';
    digits.resize(kept, '0');
    if (goes_up) {
        auto last = digits.rbegin();
        while (*last == '9') *last++ = '0';
        ++*last;
    }
    return from_digits(n.is_negative(), digits, scale, memory);
}

/// Reads the usual form, which is a minus sign, up to 18 digits and a point. Returns nothing for any other text.
std::optional<numeric> parse_plain_decimal(std::string_view text) {
    bool const is_negative = text.starts_with('-');
    if (is_negative) text.remove_prefix(1);
    if (text.empty() || text.size() > 18 || text == ".") return std::nullopt;
    std::int64_t coefficient = 0;
    int scale = -1;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (detail::is_digit(text[i])) coefficient = coefficient * 10 + (text[i] - '0');
        else if (text[i] == '.' && scale < 0) scale = static_cast<int>(text.size() - i - 1);
        else return std::nullopt;
    }
    return numeric::from(is_negative ? -coefficient : coefficient, std::max(scale, 0));
}

}  // namespace

numeric from_digits(bool negative, std::string_view digits, std::int64_t scale, arena& memory) {
    check_cancelled();
    digits.remove_prefix(std::min(digits.find_first_not_of('0'), digits.size()));
    if (digits.empty()) negative = false, scale = std::max<std::int64_t>(scale, 0);
    if (scale > scale_max || std::ssize(digits) - scale > integer_digits_max) detail::numeric_overflow();
    if (scale < 0)
        return from_digits(negative, std::string(digits).append(static_cast<std::size_t>(-scale), '0'), 0, memory);
    if (auto const n = short_from_digits(negative, digits, static_cast<int>(scale))) return *n;
    return numeric::borrowing(negative, memory.copy(digits), static_cast<int>(scale));
}

std::string digits_of(numeric n) {
    if (n.is_long()) return std::string(n.digits());
    return n.coefficient() == 0 ? std::string() : to_text(numeric::from(abs(n).coefficient()));
}

int exponent_of(numeric n) {
    if (n.is_long()) return static_cast<int>(n.digits().size()) - n.scale();
    return detail::digit_count(detail::magnitude(n.coefficient())) - n.scale();
}

numeric parse(std::string_view text, arena& memory) {
    if (auto const plain = parse_plain_decimal(text)) return *plain;
    std::string_view rest = detail::trim_spaces(text);
    if (rest.size() <= numeric::max_scale && std::ranges::none_of(rest, [](char c) { return c == 'e' || c == 'E'; }))
        return parse_numeric(text);
    auto const take = [&](char c) { return rest.starts_with(c) && (rest.remove_prefix(1), true); };
    auto const take_minus = [&] { return !take('+') && take('-'); };
    auto const take_digits = [&] {
        std::string_view const run(rest.begin(), std::ranges::find_if_not(rest, detail::is_digit));
        rest.remove_prefix(run.size());
        return run;
    };
    bool const negative = take_minus();
    std::string digits(take_digits());
    std::string_view const fraction = take('.') ? take_digits() : std::string_view();
    digits += fraction;
    if (digits.empty()) detail::invalid_numeric(text);
    std::int64_t exponent = 0;
    if (take('e') || take('E')) {
        bool const is_small = take_minus();
        std::string_view const written = take_digits();
        if (written.empty()) detail::invalid_numeric(text);
        for (char digit : written) {
            exponent = exponent * 10 + (digit - '0');
            if (exponent >= INT32_MAX / 2) detail::numeric_overflow();
        }
        if (is_small) exponent = -exponent;
    }
    if (!rest.empty()) detail::invalid_numeric(text);
    return from_digits(negative, digits, std::ssize(fraction) - exponent, memory);
}

numeric from_float(double value, bool single, arena& memory) {
    if (!std::isfinite(value)) return to_numeric(value);
    char text[40];
    return parse({text, std::to_chars(text, std::end(text), value, std::chars_format::general, single ? 6 : 15).ptr},
                 memory);
}

numeric round(numeric n, int scale, arena& memory) {
    return rounds_to_short(n, scale) ? phantomdb::round(n, scale) : cut_digits(n, scale, true, memory);
}
numeric trunc(numeric n, int scale, arena& memory) {
    return rounds_to_short(n, scale) ? phantomdb::trunc(n, scale) : cut_digits(n, scale, false, memory);
}
numeric floor(numeric n, arena& memory) {
    numeric const whole = trunc(n, 0, memory);
    return whole > n ? add(whole, -1, memory) : whole;
}
numeric ceil(numeric n, arena& memory) { return -floor(-n, memory); }

numeric apply_modifier(numeric n, sql_type type, arena& memory) {
    if (type.modifier < 0 || !n.is_finite()) return phantomdb::apply_modifier(n, type);
    int const precision = numeric_precision(type), scale = numeric_scale(type);
    if (detail::is_small(n) && n.scale() <= scale && scale <= 17 && precision <= 38) {  // Nothing has to be rounded.
        numeric const scaled = numeric::from_bits(detail::small_bits_at(n, scale) | scale);
        if (detail::magnitude(scaled.coefficient()) < detail::power_of_ten(precision)) return scaled;
    }
    numeric const rounded = round(n, scale, memory);
    if (detail::sign_of(rounded) != 0 && exponent_of(rounded) > precision - scale)
        detail::field_overflow(precision, scale, false);
    return rounded;
}

numeric accumulator::replace(numeric owned, numeric n) {
    if (n.is_long()) {
        char* const copy = new char[n.digits().size()];
        n.digits().copy(copy, n.digits().size());
        n = n.with_digits(copy);
    }
    if (owned.is_long()) delete[] owned.digits().data();
    return n;
}

numeric accumulator::replace_by_sum(numeric owned, numeric n) {
    arena memory;
    return replace(owned, any_sum(owned, n, memory));
}

}  // namespace phantomdb::exact

namespace phantomdb::detail {

numeric shorten_long(numeric n) {
    arena memory;
    // Rounds once, to the most fractional digits that fit.
    for (int scale = std::min({n.scale(), numeric::max_scale, numeric::max_scale + 1 - exact::exponent_of(n)});
         scale >= 0; --scale) {
        if (numeric const rounded = exact::round(n, scale, memory); !rounded.is_long()) return rounded;
    }
    numeric_overflow();
}

numeric saturate_long(numeric n) {
    if (exact::exponent_of(n) >= numeric::max_scale) return numeric::from(sign_of(n) * int128{max_coefficient});
    arena memory;
    return exact::round(n, 0, memory);
}

std::strong_ordering compare_long_sizes(numeric a, numeric b) {
    if (auto const order = exact::exponent_of(a) <=> exact::exponent_of(b); order != 0) return order;
    std::string const of_short = a.is_long() && b.is_long() ? std::string() : exact::digits_of(a.is_long() ? b : a);
    auto const significant = [&](numeric n) {
        return exact::without_trailing_zeros(n.is_long() ? n.digits() : std::string_view(of_short));
    };
    return significant(a).compare(significant(b)) <=> 0;
}

numeric normalize_long(numeric n) {
    std::string_view digits = n.digits();
    if (digits.empty()) return {};
    int scale = n.scale();
    for (; scale > 0 && digits.back() == '0'; --scale) digits.remove_suffix(1);
    return exact::short_from_digits(n.is_negative(), digits, scale)
        .value_or(numeric::borrowing(n.is_negative(), digits, scale));
}

std::uint64_t hash_of_long(numeric n) {
    return hash_of(hash_of(n.digits()) + static_cast<std::uint64_t>(2 * n.scale() + n.is_negative()));
}

base_10000 leading_digit_of_long(numeric n) {
    std::string_view const digits = n.digits();
    if (digits.empty()) return {};
    int const place = exact::exponent_of(n) - 1;
    base_10000 lead{place >> 2, 0};
    for (std::size_t i = 0; i <= static_cast<std::size_t>(place & 3); ++i)
        lead.first_digit = lead.first_digit * 10 + (i < digits.size() ? digits[i] - '0' : 0);
    return lead;
}

void append_long_text(std::string& out, numeric n) {
    auto const scale = static_cast<std::size_t>(n.scale());
    if (n.is_negative()) out += '-';
    if (n.digits().size() <= scale) out.append(scale + 1 - n.digits().size(), '0');
    out += n.digits();
    if (scale > 0) out.insert(out.size() - scale, 1, '.');
}

}  // namespace phantomdb::detail
