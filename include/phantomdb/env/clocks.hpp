/// @file Defines the clocks that differ between systems. Typed programs include this file, so it avoids <chrono>.
#pragma once

#include <phantomdb/env/windows/calls.hpp>

#include <cstdint>
#include <ctime>
#include <optional>

namespace phantomdb::env {

/// Returns the time since 1970 in UTC.
inline std::int64_t unix_time_us() {
#if defined(_WIN32)  // msvcrt has no timespec_get.
    constexpr std::int64_t from_1601_to_1970_us = 11'644'473'600'000'000;
    std::uint64_t ticks = 0;
    win32::precise_time(&ticks);
    return static_cast<std::int64_t>(ticks / 10) - from_1601_to_1970_us;
#else
    std::timespec now{};
    static_cast<void>(std::timespec_get(&now, TIME_UTC));
    return std::int64_t{now.tv_sec} * 1'000'000 + now.tv_nsec / 1'000;
#endif
}

/// Returns the processor time of the calling thread, if the system measures it precisely.
inline std::optional<std::int64_t> thread_time_ns() {
#if !defined(_WIN32)
    if (std::timespec now{}; ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now) == 0)
        return std::int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
#endif
    return std::nullopt;
}

/// Returns the monotonic time of the kernel's last tick, if the system has such a clock.
inline std::optional<std::int64_t> coarse_time_ns() {
#if defined(__linux__)
    if (std::timespec now{}; ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now) == 0)
        return std::int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
#endif
    return std::nullopt;
}

inline std::tm utc_calendar_time(std::time_t time) {
    std::tm parts{};
#if defined(_WIN32)
    ::gmtime_s(&parts, &time);
#else
    ::gmtime_r(&time, &parts);
#endif
    return parts;
}

inline std::tm local_calendar_time(std::time_t time) {
    std::tm parts{};
#if defined(_WIN32)
    ::localtime_s(&parts, &time);
#else
    ::localtime_r(&time, &parts);
#endif
    return parts;
}

}  // namespace phantomdb::env
