/// @file Defines `big_decimal`, in which long numerics are computed. Slow to compile: for value/exact_*.ipp alone.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/value/exact.hpp>

// g++ misjudges the union in which cpp_int keeps its limbs, once that is inlined.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Warray-bounds"
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#pragma GCC diagnostic ignored "-Wstringop-overflow"
#pragma GCC diagnostic ignored "-Wstringop-overread"
#endif
#include <boost/multiprecision/cpp_int.hpp>
#pragma GCC diagnostic pop

#include <algorithm>

namespace phantomdb::exact {

using big_integer =
    boost::multiprecision::number<boost::multiprecision::cpp_int_backend<>, boost::multiprecision::et_off>;

/// `n × 10^exponent`; `n` itself for a negative exponent.
inline big_integer with_zeros(big_integer const& n, int exponent) {
    if (exponent <= 0) return n;
    if (exponent <= 19) return n * static_cast<std::uint64_t>(detail::power_of_ten(exponent));
    return n * boost::multiprecision::pow(big_integer(10), static_cast<unsigned>(exponent));
}

/// `coefficient × 10^-scale`, without limits.
struct big_decimal {
    big_integer coefficient;
    int scale = 0;

    /// Of a finite number.
    static big_decimal of(numeric n) {
        check_cancelled();
        big_integer size;
        if (!n.is_long()) {
            uint128 const bits = detail::magnitude(n.coefficient());
            size = (big_integer(static_cast<std::uint64_t>(bits >> 64)) << 64) + static_cast<std::uint64_t>(bits);
        }
        for (std::size_t at = 0; n.is_long() && at < n.digits().size(); at += 19) {
            std::uint64_t part = 0, factor = 1;
            for (char digit : n.digits().substr(at, 19))
                part = part * 10 + static_cast<unsigned>(digit - '0'), factor *= 10;
            size *= factor;
            size += part;
        }
        return {n.is_negative() ? -size : size, n.scale()};
    }
    numeric stored_in(arena& memory) const {
        check_cancelled();
        return from_digits(coefficient.sign() < 0, boost::multiprecision::abs(coefficient).str(), scale, memory);
    }

    /// The coefficient at a scale that is not smaller.
    big_integer at(int wanted) const { return with_zeros(coefficient, wanted - scale); }
    big_decimal times(big_decimal const& other) const { return {coefficient * other.coefficient, scale + other.scale}; }
    /// Rounded half away from zero to `wanted` fractional digits. The divisor is not zero.
    big_decimal over(big_decimal const& divisor, int wanted) const {
        int const shift = wanted - scale + divisor.scale;
        big_integer const twice = with_zeros(coefficient * 2, shift) / with_zeros(divisor.coefficient, -shift);
        return {(twice + twice.sign()) / 2, wanted};
    }
    big_decimal rounded(int wanted) const { return over({1, 0}, wanted); }
};

/// The scale that PostgreSQL gives an inexact result of about `digits` digits before the point.
inline int chosen_scale(int digits, int least) {
    return std::min(std::max(detail::min_significant_digits - digits, least), chosen_scale_max);
}

}  // namespace phantomdb::exact
