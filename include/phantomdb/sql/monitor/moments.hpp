/// @file Defines the clock of monitoring. A moment is a timestamptz: microseconds since 2000-01-01 UTC, with 0 for never.
#pragma once

#include <chrono>
#include <cstdint>

namespace phantomdb::sql::monitor {

inline constexpr std::int64_t second_us = 1'000'000, minute_us = 60 * second_us, hour_us = 60 * minute_us,
                              day_us = 24 * hour_us;
inline constexpr std::int64_t unix_offset_us = 946'684'800 * second_us;

inline std::int64_t unix_ns(std::chrono::system_clock::time_point when = std::chrono::system_clock::now()) {
    return std::chrono::duration_cast<std::chrono::nanoseconds>(when.time_since_epoch()).count();
}
constexpr std::int64_t moment_at(std::int64_t since_1970_ns) {
    return since_1970_ns == 0 ? 0 : since_1970_ns / 1000 - unix_offset_us;
}
inline std::int64_t moment_now() { return moment_at(unix_ns()); }

constexpr double as_seconds(std::int64_t us) { return static_cast<double>(us) / 1e6; }
constexpr double as_ms(std::int64_t ns) { return static_cast<double>(ns) / 1e6; }

}  // namespace phantomdb::sql::monitor
