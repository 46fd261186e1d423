/// @file Defines how the client's waits end: at a deadline, or when the thread's call is cancelled. Private to the client.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/chrono_shape.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace phantomdb::client {

using instant = std::chrono::steady_clock::time_point;
inline constexpr instant never = instant::max();
/// A wait that can be cancelled looks at its flag this often.
inline constexpr std::chrono::milliseconds cancellation_poll{10};

inline instant current_time() { return std::chrono::steady_clock::now(); }
inline bool has_passed(instant time) { return time != never && current_time() >= time; }

/// A server's timeouts have 32 bits, which is about 24 days.
inline std::int64_t clamped_ms(time_limit limit) { return std::clamp<std::int64_t>(limit.count, 0, INT32_MAX); }
inline instant time_after(time_limit limit) { return current_time() + std::chrono::milliseconds(clamped_ms(limit)); }
/// The same, but zero means no limit.
inline instant deadline_after(time_limit limit) { return limit.count == 0 ? never : time_after(limit); }
inline std::int64_t ms_until(instant time) {
    return std::chrono::ceil<std::chrono::milliseconds>(time - current_time()).count();
}

/// Throws if the call is cancelled. Otherwise it returns the time until which the next step of a wait may block.
inline instant next_wakeup(instant until) {
    check_cancelled();
    return cancellable::is_possible() ? std::min(until, current_time() + cancellation_poll) : until;
}

inline error deadline_exceeded() { return {errc::query_canceled, "the deadline has passed"}; }

}  // namespace phantomdb::client
