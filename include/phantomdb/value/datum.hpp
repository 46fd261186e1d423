/// @file Defines `datum`, one SQL value in 16 bytes without its type, and the payloads it can hold.
#pragma once

#include <compare>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <type_traits>

namespace phantomdb {

__extension__ using int128 = __int128;
__extension__ using uint128 = unsigned __int128;

/// The integer types of C++, those of 128 bits included, which strict modes of the compilers leave out.
template <class T>
concept whole_number = std::integral<T> || std::same_as<T, int128> || std::same_as<T, uint128>;

/// An exact decimal: `coefficient × 10^-scale`. 120 bits of signed coefficient, so every number of up to 35 digits;
/// arithmetic that would need more raises 22003. NaN and the infinities are scales of their own.
/// Trailing zeros are kept, as PostgreSQL keeps them: 1.50 prints as 1.50, and equals 1.5.
///
/// SQL also has *long* numerics, for all that does not fit. They borrow their digits as text does, and are computed by value/exact.hpp.
/// Programs never get one: what they read is `shortened`. From the lowest bit:
///
///     8 `long_tag` · 24 number of digits · 16 scale · 64 address of the digits · 16 ones if negative
///
/// The digits are those of the coefficient in ASCII, without leading zeros. In stored bytes, the address counts from the numeric itself.
///
/// What is only declared here is defined in value/numeric.hpp, conversions from text and from and to floating point in
/// value/numeric_text.hpp.
struct numeric {
    static constexpr int max_scale = 35;
    static constexpr int nan_scale = 255, infinity_scale = 254;  // -infinity has coefficient -1, infinity +1

    static constexpr int long_tag = 253;

    int128 bits = 0;  ///< coefficient × 256 + scale. Public, so that a numeric can be a template argument

    constexpr numeric() = default;
    /// Exact. Throws 22003 beyond 119 bits.
    template <whole_number Integer>
    constexpr numeric(Integer whole);  // NOLINT: a whole number is a numeric
    /// As SQL converts: fifteen significant digits of a double, six of a float.
    template <std::floating_point Floating>
    explicit numeric(Floating value);
    /// Reads a number as SQL does. Throws 22P02 where the text is none, 22003 where it has too many digits.
    explicit constexpr numeric(std::string_view text);

    static constexpr numeric from_bits(int128 bits) {
        numeric made;
        made.bits = bits;
        return made;
    }
    static constexpr numeric from(int128 coefficient, int scale = 0) {
        return from_bits((coefficient << 8) | static_cast<int128>(scale & 0xff));
    }
    /// Not of long numerics.
    constexpr int128 coefficient() const { return bits >> 8; }
    /// The scale of a short numeric; else what kind it is.
    constexpr int tag() const { return static_cast<int>(bits & 0xff); }
    constexpr int scale() const { return is_long() ? static_cast<int>((bits >> 32) & 0xffff) : tag(); }
    constexpr bool is_nan() const { return tag() == nan_scale; }
    constexpr bool is_finite() const { return tag() <= long_tag; }
    constexpr bool is_negative() const { return bits < 0; }
    /// A finite number is short or long.
    constexpr bool is_short() const { return tag() <= max_scale; }
    constexpr bool is_long() const { return tag() == long_tag; }

    // Of long numerics alone.
    static constexpr int128 long_sign_bits = -(int128{1} << 112);
    static numeric borrowing(bool negative, std::string_view ascii, int fraction) {
        return from_bits((negative ? long_sign_bits : 0) | int128{fraction} << 32 | int128{ascii.size()} << 8 |
                         long_tag)
            .with_digits(ascii.data());
    }
    constexpr std::size_t digit_count() const { return static_cast<std::size_t>((bits >> 8) & 0xffffff); }
    constexpr std::uint64_t address() const { return static_cast<std::uint64_t>(bits >> 48); }
    constexpr numeric with_address(std::uint64_t to) const { return from_bits(bits ^ (int128{address() ^ to} << 48)); }
    std::string_view digits() const { return {reinterpret_cast<char const*>(address()), digit_count()}; }
    numeric with_digits(char const* copy) const { return with_address(reinterpret_cast<std::uintptr_t>(copy)); }

    /// As SQL converts: rounded half away from zero. Throws 22003 outside the type's range, 0A000 for NaN and the infinities.
    template <whole_number Integer>
        requires(!std::same_as<Integer, bool>)
    explicit constexpr operator Integer() const;
    /// The nearest value of the type.
    template <std::floating_point Floating>
    explicit operator Floating() const;

    /// By value: 1.5 equals 1.50, NaN equals NaN and is above everything, infinity included.
    friend constexpr bool operator==(numeric a, numeric b);
    friend constexpr std::strong_ordering operator<=>(numeric a, numeric b);
};

namespace detail {

[[gnu::cold]] numeric shorten_long(numeric n);

/// Sixteen stored bytes as they are.
inline numeric stored_numeric(char const* at) {
    numeric n;
    std::memcpy(&n.bits, at, sizeof n.bits);
    return n;
}
/// A stored numeric; a long one borrows from the bytes behind it.
inline numeric load_numeric(char const* at) {
    numeric const n = stored_numeric(at);
    if (n.is_long()) [[unlikely]]
        return n.with_digits(at + n.address());
    return n;
}
/// Makes the long numeric stored at `at` refer to `digits`, which lie behind it.
inline void link_digits(char* at, char const* digits) {
    numeric const n = stored_numeric(at).with_address(static_cast<std::uint64_t>(digits - at));
    std::memcpy(at, &n.bits, sizeof n.bits);
}

}  // namespace detail

/// A numeric that borrows nothing: a long one is rounded to the fractional digits that fit. 22003 where the others do not.
constexpr numeric shortened(numeric n) { return n.is_long() ? detail::shorten_long(n) : n; }

/// PostgreSQL's interval: months, days and microseconds are kept apart.
struct interval {
    std::int64_t microseconds = 0;
    std::int32_t days = 0;
    std::int32_t months = 0;
    friend constexpr bool operator==(interval const&, interval const&) = default;
};

/// Sixteen bytes, in the order they are written.
struct uuid {
    std::uint8_t octets[16]{};
    friend constexpr bool operator==(uuid const&, uuid const&) = default;
    friend constexpr auto operator<=>(uuid const&, uuid const&) = default;
};

/// One value; its type is known from context (see `physical_of`), NULL is kept beside it.
/// Trivially copyable. Text and long numerics are borrowed (value/borrowed.hpp): whoever makes a datum says how long its bytes live.
union datum {
    std::int64_t i;
    double d;
    std::string_view t;
    numeric n;
    interval v;
    uuid u;

    constexpr datum() : i(0) {}
    constexpr datum(std::int64_t value) : i(value) {}
    constexpr datum(double value) : d(value) {}
    constexpr datum(std::string_view value) : t(value) {}
    constexpr datum(numeric value) : n(value) {}
    constexpr datum(interval value) : v(value) {}
    constexpr datum(uuid value) : u(value) {}
};
static_assert(sizeof(datum) == 16 && std::is_trivially_copyable_v<datum>);

/// A datum or NULL.
struct nullable_datum {
    datum value;
    bool null = true;

    constexpr nullable_datum() = default;
    constexpr nullable_datum(datum some) : value(some), null(false) {}
};

}  // namespace phantomdb
