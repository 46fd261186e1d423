/// @file Defines `operator_stopwatch`, which books a thread's time to the operator that works, and tells work from waits.
///
/// 1. Exactly one operator works at a time. At each switch the time since the last one goes to it, so the parts add up to the whole.
/// 2. Waits for locks and reads of files time themselves (base/wait_times.hpp).
/// 3. Whatever else the thread spent off the processor is another wait. The thread's processor clock costs a system call, so it is read only
///    after 50 µs have passed. A wait that long therefore ends with a reading, and goes to the operator that had it.
#pragma once

#include <phantomdb/base/wait_times.hpp>
#include <phantomdb/env/clocks.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/storage/file_reads.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Of one operator, without those below it.
struct operator_times {
    std::int64_t processor_ns = 0, lock_ns = 0, read_ns = 0;
    std::int64_t other_wait_ns = 0;  ///< sleep, the network, no free processor
    std::uint64_t file_reads = 0;

    std::int64_t total_ns() const { return processor_ns + lock_ns + read_ns + other_wait_ns; }
    operator_times& operator+=(operator_times const& more) {
        processor_ns += more.processor_ns;
        lock_ns += more.lock_ns;
        read_ns += more.read_ns;
        other_wait_ns += more.other_wait_ns;
        file_reads += more.file_reads;
        return *this;
    }
};

/// Made, used and destroyed by one thread. It runs from the start, for no operator.
class operator_stopwatch {
public:
    operator_stopwatch() : outer_clock_(std::exchange(waits_.clock_ns, &wall_ns)) { skip(); }
    operator_stopwatch(operator_stopwatch const&) = delete;
    operator_stopwatch& operator=(operator_stopwatch const&) = delete;
    ~operator_stopwatch() { waits_.clock_ns = outer_clock_; }

    /// Before a plan runs. What operators took before, in a statement that starts over, counts as outside of them.
    void begin_plan(std::size_t nodes) {
        for (operator_times const& earlier : times_) outside_ += earlier;
        times_.assign(nodes, {});
    }

    /// Returns the plan node that worked until now. none: no operator.
    query::node switch_to(query::node plan_node) noexcept {
        book();
        return std::exchange(current_, plan_node);
    }
    /// Books the time since the last switch.
    void book() noexcept {
        constexpr std::int64_t processor_clock_period_ns = 50'000;
        operator_times span = since_last();
        if (last_wall_ns_ - checked_wall_ns_ >= processor_clock_period_ns) {
            std::int64_t const off_processor_ns = check_processor();
            span.other_wait_ns =
                std::clamp<std::int64_t>(off_processor_ns - span.lock_ns - span.read_ns, 0, span.processor_ns);
            span.processor_ns -= span.other_wait_ns;
        }
        (current_ == query::none ? outside_ : times_[static_cast<std::size_t>(current_)]) += span;
    }
    /// Drops the time since the last switch, as that of a stop in the debugger.
    void skip() noexcept {
        since_last();
        check_processor();
    }

    std::vector<operator_times> const& times() const { return times_; }  ///< by plan node
    /// Locks on tables, triggers of the statement, foreign keys.
    operator_times const& outside() const { return outside_; }

private:
    static std::int64_t wall_ns() {
        return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
    }
    /// Where the system has no such clock, all time that is no known wait counts as work.
    static std::int64_t processor_ns() {
        if (auto const time = env::thread_time_ns()) return *time;
        return wall_ns();
    }

    template <class Number>
    static Number advance(Number& last, Number now) {
        return now - std::exchange(last, now);
    }
    operator_times since_last() {
        operator_times span;
        span.lock_ns = advance(last_lock_ns_, waits_.lock_ns);
        span.read_ns = advance(last_read_ns_, waits_.read_ns);
        span.file_reads = advance(last_file_reads_, storage::file_reads());
        span.processor_ns = std::max<std::int64_t>(advance(last_wall_ns_, wall_ns()) - span.lock_ns - span.read_ns, 0);
        return span;
    }
    /// Returns the time off the processor since the last call.
    std::int64_t check_processor() {
        return advance(checked_wall_ns_, last_wall_ns_) - advance(checked_processor_ns_, processor_ns());
    }

    wait_times& waits_ = wait_times::of_this_thread();
    std::int64_t (*outer_clock_)();
    std::int64_t last_wall_ns_ = 0, last_lock_ns_ = 0, last_read_ns_ = 0;
    std::int64_t checked_wall_ns_ = 0, checked_processor_ns_ = 0;
    std::uint64_t last_file_reads_ = 0;
    query::node current_ = query::none;
    std::vector<operator_times> times_;
    operator_times outside_;
};

}  // namespace phantomdb::exec
