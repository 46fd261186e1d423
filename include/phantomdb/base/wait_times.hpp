/// @file Defines `wait_times`: how long a thread has waited for locks and read files, while a profiler asks for that.
#pragma once

#include <cstdint>

namespace phantomdb {

struct wait_times {
    std::int64_t (*clock_ns)() = nullptr;  ///< null: nobody asks, and no clock is read
    std::int64_t lock_ns = 0, read_ns = 0;

    static wait_times& of_this_thread() {
        static thread_local constinit wait_times times;
        return times;
    }
};

/// Adds the time for which it lives to one of the sums of the calling thread.
class timed_wait {
public:
    explicit timed_wait(std::int64_t wait_times::* sum) : sum_(wait_times::of_this_thread().*sum) { sum_ -= now(); }
    timed_wait(timed_wait const&) = delete;
    timed_wait& operator=(timed_wait const&) = delete;
    ~timed_wait() { sum_ += now(); }

private:
    static std::int64_t now() {
        auto const clock_ns = wait_times::of_this_thread().clock_ns;
        return clock_ns == nullptr ? 0 : clock_ns();
    }

    std::int64_t& sum_;
};

}  // namespace phantomdb
