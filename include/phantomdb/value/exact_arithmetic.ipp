/// @file Defines sums, products, quotients and roots of value/exact.hpp. Each tries 128 bits before it takes big integers.
#pragma once

#include <phantomdb/value/big_decimal.hpp>

namespace phantomdb::exact {
namespace {

bool are_finite(numeric a, numeric b) { return a.is_finite() && b.is_finite(); }
bool are_short(numeric a, numeric b) { return a.is_short() && b.is_short(); }
bool is_short_result(int128 coefficient, int scale) {
    return scale <= numeric::max_scale && detail::magnitude(coefficient) <= detail::max_coefficient;
}
/// Beside NaN or an infinity, only the sign of a number counts.
numeric stand_in(numeric n) { return n.is_long() ? sign(n) : n; }

/// Two finite numbers at their common scale, where 128 bits hold them.
struct aligned_pair {
    int scale;
    int128 left = 0, right = 0;
    bool fits;

    aligned_pair(numeric a, numeric b)
        : scale(std::max(a.scale(), b.scale())),
          fits(are_short(a, b) && detail::rescale(a, scale, left) && detail::rescale(b, scale, right)) {}
    big_integer big(numeric n) const { return big_decimal::of(n).at(scale); }
};

/// Digit by digit: `sum` of a column would spend its time converting to binary and back.
numeric sum_of_digits(numeric a, numeric b, int scale, arena& memory) {
    if (abs(a) < abs(b)) std::swap(a, b);
    std::string sum = digits_of(a).append(static_cast<std::size_t>(scale - a.scale()), '0');
    std::string const term = digits_of(b);
    int const direction = a.is_negative() == b.is_negative() ? 1 : -1;
    int carry = 0;
    auto next = term.rbegin();
    for (auto place = std::ssize(sum) - (scale - b.scale()); place-- > 0;) {
        char& digit = sum[static_cast<std::size_t>(place)];
        int const total = digit - '0' + carry + (next == term.rend() ? 0 : direction * (*next++ - '0'));
        carry = total < 0 ? -1 : total / 10;
        digit = static_cast<char>('0' + total - 10 * carry);
    }
    if (carry > 0) sum.insert(sum.begin(), '1');
    return from_digits(a.is_negative(), sum, scale, memory);
}

numeric root_at_scale(numeric n, int scale, arena& memory) {
    int const shift = 2 * scale - n.scale();
    big_integer const twice =
        boost::multiprecision::sqrt(with_zeros(big_decimal::of(n).coefficient * 4, shift) / with_zeros(1, -shift));
    return big_decimal{(twice + 1) / 2, scale}.stored_in(memory);
}

big_integer greatest_divisor(big_integer a, big_integer b) {
    for (; !b.is_zero(); a.swap(b)) {  // Boost's gcd cannot be cancelled
        check_cancelled();
        a %= b;
    }
    return a;
}

}  // namespace

numeric any_sum(numeric a, numeric b, arena& memory) {
    if (!are_finite(a, b)) return stand_in(a) + stand_in(b);
    aligned_pair const pair(a, b);
    int128 sum = 0;
    if (pair.fits && !__builtin_add_overflow(pair.left, pair.right, &sum) && is_short_result(sum, pair.scale))
        return numeric::from(sum, pair.scale);
    return sum_of_digits(a, b, pair.scale, memory);
}

numeric any_product(numeric a, numeric b, arena& memory) {
    if (!are_finite(a, b)) return stand_in(a) * stand_in(b);
    int const scale = a.scale() + b.scale();
    int128 narrow = 0;
    if (are_short(a, b) && !__builtin_mul_overflow(a.coefficient(), b.coefficient(), &narrow) &&
        is_short_result(narrow, scale))
        return numeric::from(narrow, scale);
    if (exponent_of(a) + exponent_of(b) - 1 > integer_digits_max) detail::numeric_overflow();
    big_decimal const product = big_decimal::of(a).times(big_decimal::of(b));
    return scale > scale_max ? product.rounded(scale_max).stored_in(memory) : product.stored_in(memory);
}

numeric divide(numeric a, numeric b, arena& memory) {
    if (!are_finite(a, b) || detail::sign_of(b) == 0) return stand_in(a) / stand_in(b);
    int const scale = division_scale(a, b, chosen_scale_max);
    if (are_short(a, b) && std::max(exponent_of(a) - exponent_of(b) + 1, 0) + scale <= numeric::max_scale)
        return detail::quotient(a, b, scale);
    return big_decimal::of(a).over(big_decimal::of(b), scale).stored_in(memory);
}

numeric modulo(numeric a, numeric b, arena& memory) {
    if (!a.is_finite() || b.is_nan() || detail::sign_of(b) == 0) return stand_in(a) % stand_in(b);
    if (!b.is_finite()) return a;
    if (are_short(a, b)) return a % b;  // no greater than either, so it fits
    aligned_pair const pair(a, b);
    return big_decimal{pair.big(a) % pair.big(b), pair.scale}.stored_in(memory);
}

numeric whole_quotient(numeric a, numeric b, arena& memory) {
    if (!are_finite(a, b) || detail::sign_of(b) == 0) return stand_in(a) / stand_in(b);
    aligned_pair const pair(a, b);
    if (pair.fits && is_short_result(pair.left, 0)) return numeric::from(pair.left / pair.right);
    return big_decimal{pair.big(a) / pair.big(b), 0}.stored_in(memory);
}

numeric gcd(numeric a, numeric b, arena& memory) {
    if (!are_finite(a, b)) return numeric_nan;
    aligned_pair const pair(a, b);
    return big_decimal{greatest_divisor(pair.big(abs(a)), pair.big(abs(b))), pair.scale}.stored_in(memory);
}

numeric lcm(numeric a, numeric b, arena& memory) {
    numeric const divisor = gcd(a, b, memory);
    if (divisor.is_nan() || detail::sign_of(divisor) == 0) return divisor;
    return round(abs(multiply(whole_quotient(a, divisor, memory), b, memory)), divisor.scale(), memory);
}

numeric factorial(std::int64_t n, arena& memory) {
    constexpr std::int64_t greatest_that_fits = 32177;
    if (n < 0) throw error(errc::numeric_value_out_of_range, "factorial of a negative number is undefined");
    if (n > greatest_that_fits) detail::numeric_overflow();
    big_decimal product{1, 0};
    for (; n > 1; --n, check_cancelled()) product.coefficient *= n;
    return product.stored_in(memory);
}

numeric sqrt(numeric n, arena& memory) {
    if (!n.is_finite() || n.is_negative()) return phantomdb::sqrt(stand_in(n));
    int const scale = chosen_scale(2 * detail::leading_digit(n).weight + 1, n.scale());
    if (n.is_short() && scale + (std::max(exponent_of(n), 0) + 1) / 2 <= numeric::max_scale) return phantomdb::sqrt(n);
    return root_at_scale(n, scale, memory);
}

numeric spread(numeric sum, numeric squares, std::int64_t count, std::int64_t freedom, bool is_root, arena& memory) {
    if (!sum.is_finite()) return numeric_nan;
    numeric const numerator = add(multiply(count, squares, memory), -multiply(sum, sum, memory), memory);
    if (detail::sign_of(numerator) <= 0) return {};
    numeric const variance = divide(numerator, multiply(count, freedom, memory), memory);
    return is_root ? root_at_scale(variance, variance.scale(), memory) : variance;
}

}  // namespace phantomdb::exact
