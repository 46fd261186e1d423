/// @file Defines `stack_left`, by which recursion knows when to give up.
#pragma once

#if defined(_WIN32)
#include <phantomdb/env/windows/calls.hpp>
#else
#include <pthread.h>
#endif

#include <cstddef>

namespace phantomdb {

namespace detail {

struct stack_bounds {
    char const* lowest = nullptr;
    char const* end = nullptr;

    stack_bounds() {
#if defined(__APPLE__)
        end = static_cast<char const*>(::pthread_get_stackaddr_np(::pthread_self()));
        lowest = end - ::pthread_get_stacksize_np(::pthread_self());
#elif defined(_WIN32)
        constexpr std::size_t guard_bytes = 16384;  // touching the lowest pages is an overflow already
        std::uintptr_t from = 0, to = 0;
        win32::stack_limits(&from, &to);
        lowest = reinterpret_cast<char const*>(from + guard_bytes);
        end = reinterpret_cast<char const*>(to);
#elif defined(__linux__)
        pthread_attr_t attributes;
        if (::pthread_getattr_np(::pthread_self(), &attributes) != 0) return;
        void* from = nullptr;
        std::size_t size = 0;
        if (::pthread_attr_getstack(&attributes, &from, &size) == 0) {
            lowest = static_cast<char const*>(from);
            end = lowest + size;
        }
        ::pthread_attr_destroy(&attributes);
#endif
    }
};

}  // namespace detail

/// Bytes of stack that the calling thread can still use, about. On a stack that is not the thread's own (a fiber), and where the
/// system does not tell: 1 MiB.
inline std::size_t stack_left() {
    thread_local detail::stack_bounds const bounds;
    // Not the address of a variable: a sanitizer may keep those elsewhere.
    auto const* const here = static_cast<char const*>(__builtin_frame_address(0));
    if (here <= bounds.lowest || here > bounds.end) return std::size_t{1} << 20;
    return static_cast<std::size_t>(here - bounds.lowest);
}

}  // namespace phantomdb
