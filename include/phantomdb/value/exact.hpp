/// @file Defines SQL's arithmetic of `numeric`, which loses no digit up to PostgreSQL's limits.
///
/// These functions take short and long numerics (value/datum.hpp). A result is long only if no short one holds it, and then borrows from
/// `memory` or from an argument. Scales and errors are PostgreSQL's: 22003 beyond the limits, 22012 for a division by zero. Work on long
/// numbers can be cancelled (57014). docs/internals/values.md has the reasons.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/numeric.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::exact {

inline constexpr int integer_digits_max = 131072, scale_max = 16383;
/// Of quotients, roots, logarithms and powers.
inline constexpr int chosen_scale_max = 1000;

// ---- exact_digits.ipp ----

/// `±digits × 10^-scale`. Leading zeros and a negative scale are allowed; the digits are copied.
numeric from_digits(bool negative, std::string_view digits, std::int64_t scale, arena& memory);
/// The coefficient of a finite number, without sign and leading zeros.
std::string digits_of(numeric n);
/// The `e` of `0.d… × 10^e`, for a finite number that is not zero.
int exponent_of(numeric n);

/// As `parse_numeric` and `to_numeric`.
numeric parse(std::string_view text, arena& memory);
numeric from_float(double value, bool single, arena& memory);

/// As their namesakes in value/numeric.hpp.
numeric round(numeric n, int scale, arena& memory);
numeric trunc(numeric n, int scale, arena& memory);
numeric floor(numeric n, arena& memory);
numeric ceil(numeric n, arena& memory);
numeric apply_modifier(numeric n, sql_type type, arena& memory);

// ---- exact_arithmetic.ipp ----

/// `add` and `multiply` without their inlined cases.
numeric any_sum(numeric a, numeric b, arena& memory);
numeric any_product(numeric a, numeric b, arena& memory);

[[gnu::always_inline]] inline numeric add(numeric a, numeric b, arena& memory) {
    numeric sum;
    return detail::try_quick_sum(a, b, sum) ? sum : any_sum(a, b, memory);
}
[[gnu::always_inline]] inline numeric multiply(numeric a, numeric b, arena& memory) {
    return detail::is_small(a) && detail::is_small(b) ? detail::small_product(a, b) : any_product(a, b, memory);
}
numeric divide(numeric a, numeric b, arena& memory);
numeric modulo(numeric a, numeric b, arena& memory);
numeric whole_quotient(numeric a, numeric b, arena& memory);
numeric gcd(numeric a, numeric b, arena& memory);
numeric lcm(numeric a, numeric b, arena& memory);
numeric factorial(std::int64_t n, arena& memory);
numeric sqrt(numeric n, arena& memory);
/// Variance, or with `is_root` standard deviation, of `count` numbers. `freedom` is `count`, less one for a sample.
numeric spread(numeric sum, numeric squares, std::int64_t count, std::int64_t freedom, bool is_root, arena& memory);

// ---- exact_powers.ipp ----

numeric exp(numeric n, arena& memory);
/// 2201E unless the arguments are above zero.
numeric ln(numeric n, arena& memory);
numeric log(numeric base, numeric n, arena& memory);
/// 2201F where the result is undefined or complex.
numeric power(numeric base, numeric exponent, arena& memory);

/// A numeric that owns its digits. Can be moved by copying its bytes, as states of aggregates are.
class accumulator {
public:
    accumulator() = default;
    accumulator(accumulator&& other) noexcept : held_(std::exchange(other.held_, {})) {}
    accumulator& operator=(accumulator&& other) noexcept { return std::swap(held_, other.held_), *this; }
    ~accumulator() {
        if (held_.is_long()) delete[] held_.digits().data();
    }

    /// Borrowed until the next change.
    numeric get() const { return held_; }
    numeric copy_to(arena& memory) const {
        return held_.is_long() ? held_.with_digits(memory.copy(held_.digits()).data()) : held_;
    }
    void set(numeric n) { held_ = n.is_long() || held_.is_long() ? replace(held_, n) : n; }
    [[gnu::always_inline]] void add(numeric n) {
        if (!detail::try_quick_sum(held_, n, held_)) held_ = replace_by_sum(held_, n);
    }

private:
    // These free `owned` unless they throw. They take it by value, so that an accumulator can stay in registers.
    static numeric replace(numeric owned, numeric n);
    static numeric replace_by_sum(numeric owned, numeric n);

    numeric held_;
};

}  // namespace phantomdb::exact
