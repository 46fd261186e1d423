/// @file Defines exp, ln, log and power of value/exact.hpp.
///
/// 1. The size of the result is estimated, which gives the scale that PostgreSQL chooses.
/// 2. The result is computed in binary fixed point, with enough bits for that scale and `guard_digits` more.
/// 3. It is rounded to that scale.
#pragma once

#include <phantomdb/value/big_decimal.hpp>
#include <phantomdb/value/numeric_text.hpp>

#include <cmath>
#include <numbers>

namespace phantomdb::exact {
namespace {

constexpr double exp_argument_max = 6000;
/// To PostgreSQL's fifteen digits, which decide the scale where a result is a power of ten.
constexpr double rough_log10_of_e = 0.434294481903252;

/// Of the magnitude of a finite number that is not zero.
double rough_log10(numeric n) {
    double lead = 0, place = 1;
    for (char digit : digits_of(n).substr(0, 17)) lead += (digit - '0') * place, place /= 10;
    return std::log10(lead) + (exponent_of(n) - 1);
}

/// Numbers as integers that are 2^bits times as large.
class fixed_point {
public:
    explicit fixed_point(int digits) : bits_(static_cast<unsigned>(digits + guard_digits) * 10 / 3) {}

    big_integer ratio(big_integer const& a, big_integer const& b) const { return (a << bits_) / b; }
    big_integer of(numeric n) const { return ratio(big_decimal::of(n).coefficient, with_zeros(1, n.scale())); }
    /// Rounds in two steps, so that an exact half that came out a little short is still rounded up.
    big_decimal to_decimal(big_integer const& x, int scale) const {
        int const finer = scale + guard_digits / 2;
        big_integer const twice = product(x, with_zeros(2, finer));
        return big_decimal{(twice + twice.sign()) / 2, finer}.rounded(scale);
    }
    /// Cut towards zero, so that series end.
    big_integer product(big_integer const& a, big_integer const& b) const {
        check_cancelled();
        big_integer const whole = a * b;
        return whole.sign() < 0 ? -(-whole >> bits_) : whole >> bits_;
    }

    big_integer power(big_integer const& base, std::uint64_t exponent) const {
        if (exponent == 0) return one();
        big_integer const root = power(base, exponent / 2), square = product(root, root);
        return exponent % 2 == 0 ? square : product(square, base);
    }
    /// Taylor's series of a small fraction of x, raised to the matching power. |x| is about `exp_argument_max` at most.
    big_integer exp(big_integer const& x) const {
        constexpr std::uint64_t parts = 1 << 16;
        big_integer const part = x / parts;
        big_integer sum, term = one();
        for (unsigned i = 1; !term.is_zero(); ++i) {
            sum += term;
            term = product(term, part) / i;
        }
        return power(sum, parts);
    }
    /// ln n = ln(n / 2^k) + k ln 2, with the quotient near 1.
    big_integer ln(numeric n) const {
        long const k = std::lround(rough_log10(n) / std::log10(2.0));
        big_integer above = big_decimal::of(n).coefficient, below = with_zeros(1, n.scale());
        (k < 0 ? above : below) <<= static_cast<unsigned>(std::abs(k));
        return ln_of_ratio(above, below) + (k == 0 ? big_integer() : ln_of_ratio(2, 1) * k);
    }

private:
    static constexpr int guard_digits = 28;  // a power of 2^31 uses up ten

    big_integer one() const { return big_integer(1) << bits_; }
    /// ln(a / b) = 2 (z + z³/3 + z⁵/5 + …) with z = (a - b) / (a + b).
    big_integer ln_of_ratio(big_integer const& a, big_integer const& b) const {
        big_integer sum, term = ratio(a - b, a + b);
        big_integer const square = product(term, term);
        for (unsigned i = 1; !term.is_zero(); i += 2) {
            sum += term / i;
            term = product(term, square);
        }
        return sum * 2;
    }

    unsigned bits_;
};

void require_logarithm(numeric n) {
    if (detail::sign_of(n) > 0) return;
    throw error(errc::invalid_argument_for_logarithm,
                n.is_negative() ? "cannot take logarithm of a negative number" : "cannot take logarithm of zero");
}

/// About log10 |ln n|, as PostgreSQL estimates it.
int logarithm_digits(numeric n, arena& memory) {
    if (n == 1) return 0;
    if (n >= numeric::from(9, 1) && n <= numeric::from(11, 1))
        return exponent_of(add(n, -1, memory)) - 1;  // ln(1 + x) is about x
    return static_cast<int>(std::log10(std::fabs(rough_log10(n) * std::numbers::ln10)));
}

big_decimal ln_at_scale(numeric n, int scale) {
    fixed_point const numbers(scale);
    return numbers.to_decimal(numbers.ln(n), scale);
}

/// The result of a power that is too large (22003) or too small to be computed.
numeric beyond_powers(bool is_large, int scale, arena& memory) {
    if (is_large) detail::numeric_overflow();
    return round(0, scale, memory);
}

/// The base is not negative.
numeric whole_power(numeric base, std::int64_t exponent, arena& memory) {
    int const scale = chosen_scale(0, base.scale());
    if (exponent == 0 || base == 0) return round(exponent == 0 ? 1 : 0, scale, memory);
    double const digits = static_cast<double>(exponent) * rough_log10(base);
    if (digits > integer_digits_max + 1 || digits < -scale - 2) return beyond_powers(digits > 0, scale, memory);
    auto const times = static_cast<unsigned>(std::abs(exponent));
    big_integer const above = big_decimal::of(base).coefficient, below = with_zeros(1, base.scale());
    if (exponent > 0 && exponent * base.scale() <= scale) {  // nothing is rounded
        big_decimal const result{boost::multiprecision::pow(above, times), static_cast<int>(exponent * base.scale())};
        return round(result.stored_in(memory), scale, memory);
    }
    fixed_point const numbers(scale + std::max(static_cast<int>(digits), 0));
    big_integer const factor = exponent > 0 ? numbers.ratio(above, below) : numbers.ratio(below, above);
    return numbers.to_decimal(numbers.power(factor, times), scale).stored_in(memory);
}

/// exp(exponent × ln base), for a base that is not negative.
numeric real_power(numeric base, numeric exponent, arena& memory) {
    if (base == 0) return numeric::from(0, detail::min_significant_digits);
    int const rough_scale = std::max(8 - logarithm_digits(base, memory), 0);
    big_decimal const rough = ln_at_scale(base, rough_scale).times(big_decimal::of(exponent));
    double const argument = to_double(rough.rounded(std::min(rough_scale, scale_max)).stored_in(memory));
    if (std::fabs(argument) >= exp_argument_max) return beyond_powers(argument > 0, chosen_scale_max, memory);
    int const digits = static_cast<int>(argument * rough_log10_of_e);
    int const scale = chosen_scale(digits, std::max(base.scale(), exponent.scale()));
    fixed_point const numbers(scale + std::max(digits, 0) + std::max(exponent_of(exponent), 0));
    big_integer const result = numbers.exp(numbers.product(numbers.ln(base), numbers.of(exponent)));
    return numbers.to_decimal(result, scale).stored_in(memory);
}

/// An argument is infinite, and the base is not negative.
numeric infinite_power(numeric base, numeric exponent) {
    if (base == 1 || exponent == 0) return 1;
    return (base > 1) == (exponent > 0) ? numeric_infinity : numeric{};
}

}  // namespace

numeric exp(numeric n, arena& memory) {
    if (!n.is_finite()) return n.is_negative() ? numeric{} : n;
    double const argument = to_double(n);
    if (std::fabs(argument) >= exp_argument_max) return beyond_powers(argument > 0, chosen_scale_max, memory);
    int const digits = static_cast<int>(argument * rough_log10_of_e), scale = chosen_scale(digits, n.scale());
    fixed_point const numbers(scale + std::max(digits, 0));
    return numbers.to_decimal(numbers.exp(numbers.of(n)), scale).stored_in(memory);
}

numeric ln(numeric n, arena& memory) {
    if (n.is_nan() || n == numeric_infinity) return n;
    require_logarithm(n);
    return ln_at_scale(n, chosen_scale(logarithm_digits(n, memory), n.scale())).stored_in(memory);
}

numeric log(numeric base, numeric n, arena& memory) {
    if (base.is_nan() || n.is_nan()) return numeric_nan;
    if ((!base.is_finite() || !n.is_finite()) && n.is_negative()) require_logarithm(n);
    require_logarithm(base);
    require_logarithm(n);
    if (!base.is_finite()) return n.is_finite() ? numeric{} : numeric_nan;
    if (!n.is_finite()) return n;
    if (base == 1) detail::division_by_zero();
    int const base_digits = logarithm_digits(base, memory), digits = logarithm_digits(n, memory) - base_digits;
    int const scale = chosen_scale(digits, std::max(base.scale(), n.scale()));
    fixed_point const numbers(scale + std::max(digits, 0) + std::max(-base_digits, 0));
    return numbers.to_decimal(numbers.ratio(numbers.ln(n), numbers.ln(base)), scale).stored_in(memory);
}

numeric power(numeric base, numeric exponent, arena& memory) {
    if (base.is_nan() || exponent.is_nan()) return base == 1 || exponent == 0 ? numeric(1) : numeric_nan;
    if (base == 0 && exponent.is_negative())
        throw error(errc::invalid_argument_for_power, "zero raised to a negative power is undefined");
    bool const is_whole = trunc(exponent, 0, memory) == exponent;
    if (base.is_negative()) {
        if (!is_whole) {
            throw error(errc::invalid_argument_for_power,
                        "a negative number raised to a non-integer power yields a complex result");
        }
        numeric const size = power(-base, exponent, memory);
        return abs(modulo(exponent, 2, memory)) == 1 ? -size : size;
    }
    if (!base.is_finite() || !exponent.is_finite()) return infinite_power(base, exponent);
    if (is_whole && exponent >= INT32_MIN && exponent <= INT32_MAX)
        return whole_power(base, to_integer(exponent), memory);
    return real_power(base, exponent, memory);
}

}  // namespace phantomdb::exact
