/// @file Recognises the durations and time points of `<chrono>` by their shape.
///
/// `<chrono>` brings streams and locales with it, a sixth of what a program with a typed query costs to compile. Whoever has a
/// duration or a time point in hand has included it; the headers such a program includes need not (docs/internals/typed-api.md).
#pragma once

#include <cstdint>
#include <type_traits>

namespace phantomdb {

/// `std::chrono::duration`, of whatever unit.
template <class T>
concept chrono_duration = requires(T const& d) {
    typename T::rep;
    T::period::num;
    T::period::den;
    d.count();
};

/// A duration that is a whole number of units of one `UnitsPerSecond`-th of a second, as all coarser ones are.
template <class T, std::int64_t UnitsPerSecond>
concept chrono_multiple_of = chrono_duration<T> && T::period::num * UnitsPerSecond % T::period::den == 0;

template <class T>
concept chrono_time_point = requires(T const& p) {
    typename T::clock;
    p.time_since_epoch();
} && chrono_duration<typename T::duration>;

/// A time point of the system's clock: an instant, known by Unix time.
template <class T>
concept chrono_system_time = chrono_time_point<T> && requires { &T::clock::to_time_t; };

/// A time point of `std::chrono::local_t`: what a clock on the wall shows.
template <class T>
concept chrono_local_time = chrono_time_point<T> && !requires { T::clock::is_steady; };

/// `std::chrono::year_month_day`.
template <class T>
concept chrono_civil_date = requires(T const& d) {
    static_cast<int>(d.year());
    static_cast<unsigned>(d.month());
    static_cast<unsigned>(d.day());
    d.ok();
};

__extension__ using wide_count = __int128;

namespace detail {

/// Returns `count * Numerator / Denominator`, rounded down, without a division of 128 bits.
template <std::int64_t Numerator, std::int64_t Denominator>
constexpr wide_count scaled_count(std::int64_t count) {
    std::int64_t whole = count / Denominator, rest = count % Denominator;
    if (rest < 0) rest += Denominator, --whole;
    return wide_count{whole} * Numerator + rest * (Numerator % Denominator) / Denominator +
           rest * (Numerator / Denominator);
}

}  // namespace detail

/// `d` in units of one `UnitsPerSecond`-th of a second.
template <std::int64_t UnitsPerSecond, chrono_multiple_of<UnitsPerSecond> Duration>
constexpr std::int64_t count_in(Duration const& d) {
    return static_cast<std::int64_t>(d.count()) * (Duration::period::num * UnitsPerSecond / Duration::period::den);
}

/// The same of any duration: what is finer is rounded down. The result has 128 bits, so that callers can check its range.
template <std::int64_t UnitsPerSecond, chrono_duration Duration>
constexpr wide_count whole_count_in(Duration const& d) {
    using period = typename Duration::period;
    using rep = typename Duration::rep;
    constexpr std::int64_t numerator = period::num * UnitsPerSecond, denominator = period::den;
    if constexpr (std::is_floating_point_v<rep>) {
        auto const exact = d.count() * static_cast<rep>(numerator) / denominator;
        constexpr auto limit = static_cast<rep>(wide_count{1} << 100);
        if (!(exact > -limit && exact < limit)) return wide_count{1} << 100;  // NaN, too, is out of every range
        auto const cut = static_cast<wide_count>(exact);
        return cut - (static_cast<rep>(cut) > exact ? 1 : 0);
    } else {
        std::int64_t count = 0;
        if (__builtin_add_overflow(d.count(), 0, &count)) return wide_count{1} << 100;
        return detail::scaled_count<numerator, denominator>(count);
    }
}

/// Converts so many `UnitsPerSecond`-ths of a second to a duration, rounded down where that is coarser. Returns false if the
/// duration cannot hold the result. A count that `whole_count_in` made of the least duration gives that duration back.
template <std::int64_t UnitsPerSecond, class Duration>
constexpr bool to_duration(std::int64_t count, Duration& result) {
    using period = typename Duration::period;
    using rep = typename Duration::rep;
    constexpr std::int64_t numerator = period::den, denominator = period::num * UnitsPerSecond;
    if constexpr (std::is_floating_point_v<rep>) {
        result = Duration(static_cast<rep>(count) * numerator / denominator);
        return true;
    } else {
        rep units{};
        bool const fits = !__builtin_add_overflow(detail::scaled_count<numerator, denominator>(count), 0, &units);
        result = fits ? Duration(units) : Duration::min();
        return fits || count == whole_count_in<UnitsPerSecond>(Duration::min());
    }
}

/// A span of time in options. Any duration of chrono converts to it that is a whole number of milliseconds.
struct time_limit {
    std::int64_t count = 0;  ///< milliseconds

    constexpr time_limit() = default;
    explicit constexpr time_limit(std::int64_t milliseconds) : count(milliseconds) {}
    template <chrono_multiple_of<1000> Duration>
    constexpr time_limit(Duration const& d) : count(count_in<1000>(d)) {}  // NOLINT: the same under chrono's name
};

}  // namespace phantomdb
