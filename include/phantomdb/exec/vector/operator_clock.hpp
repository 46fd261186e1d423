/// @file Defines `operator_clock`: how operators that count their rows take their time.
#pragma once

#include <phantomdb/env/clocks.hpp>

#include <chrono>
#include <cstdint>

namespace phantomdb::exec {

enum class operator_clock : std::uint8_t {
    stopped,
    coarse,  ///< the kernel's tick of a few milliseconds: cheap to read, and right on average over many short steps
    exact,
};

inline std::int64_t nanoseconds_on(operator_clock clock) {
    if (clock == operator_clock::stopped) return 0;
    if (auto const time = clock == operator_clock::coarse ? env::coarse_time_ns() : std::nullopt) return *time;
    return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace phantomdb::exec
