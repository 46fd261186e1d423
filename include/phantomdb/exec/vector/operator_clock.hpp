/// @file Defines `operator_clock`: how operators that count their rows take their time.
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>

namespace phantomdb::exec {

enum class operator_clock : std::uint8_t {
    stopped,
    coarse,  ///< the kernel's tick of a few milliseconds: cheap to read, and right on average over many short steps
    exact,
};

inline std::int64_t nanoseconds_on(operator_clock clock) {
    if (clock == operator_clock::stopped) return 0;
#ifdef CLOCK_MONOTONIC_COARSE
    if (std::timespec now{}; clock == operator_clock::coarse && ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now) == 0)
        return std::int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
#endif
    return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace phantomdb::exec
