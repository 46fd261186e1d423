/// @file Defines `check_cancelled`, by which long work finds out that the statement it belongs to is to end, however deep below it is.
///
/// 1. Whoever runs statements names the flag that ends them, for the calling thread: `cancellable`.
/// 2. Loops whose length a client chooses say how far they have come: `long_loop`. Without a statement that costs next to nothing.
#pragma once

#include <phantomdb/base/error.hpp>

#include <atomic>
#include <cstddef>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// While it lives, `check_cancelled` looks at `flag` on the thread that made it; null: at nothing, for work that has to be finished.
/// They nest.
class cancellable {
public:
    explicit cancellable(std::atomic<bool> const* flag) : before_(std::exchange(flag_, flag)) {}
    ~cancellable() { flag_ = before_; }
    cancellable(cancellable const&) = delete;
    cancellable& operator=(cancellable const&) = delete;

    /// Whether anybody could cancel what the calling thread does.
    static bool is_possible() { return flag_ != nullptr; }

    static bool is_requested() { return flag_ != nullptr && flag_->load(std::memory_order_relaxed); }

    static void check() {
        if (is_requested()) [[unlikely]]
            raise(errc::query_canceled, "canceling statement due to user request");
    }

private:
    static inline thread_local constinit std::atomic<bool> const* flag_ = nullptr;

    std::atomic<bool> const* before_;
};

/// Throws 57014 if the running statement was cancelled. Does nothing in the compiler.
constexpr void check_cancelled() {
    if (!std::is_constant_evaluated()) cancellable::check();
}

/// Counts the steps of a loop and calls `check_cancelled` now and then. Works in the compiler, too.
class long_loop {
public:
    static constexpr std::size_t steps_between_looks = std::size_t{1} << 16;

    /// A step takes a nanosecond or a few: a byte or a character, mostly.
    constexpr void step(std::size_t steps = 1) {
        done_ += steps;
        if (done_ < steps_between_looks) [[likely]]
            return;
        done_ = 0;
        check_cancelled();
    }

private:
    std::size_t done_ = 0;
};

}  // namespace phantomdb
