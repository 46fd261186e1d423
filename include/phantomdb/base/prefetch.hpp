/// @file Defines `prefetch_line`, a prefetch that the compiler keeps.
#pragma once

namespace phantomdb {

/// Has the processor fetch the memory at `at`. g++ takes a function that does nothing else for one without effects, and drops its
/// calls; the empty statement prevents that.
[[gnu::always_inline]] inline void prefetch_line(void const* at) {
    __builtin_prefetch(at);
    __asm__ volatile("");
}

}  // namespace phantomdb
