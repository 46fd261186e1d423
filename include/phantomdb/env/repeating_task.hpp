/// @file Defines `repeating_task`, a thread that repeats background work until it is stopped.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

namespace phantomdb::env {

/// Runs rounds of work on a thread of its own. Each round returns the pause before the next one, and must not throw.
/// A stop ends a pause at once, but not a round. The thread owns the work function, and destroys it before it ends.
///
/// The owner declares the task after all members that the rounds use. Any thread may call it, but only one at a time
/// may call `stop`, and a round must not.
class repeating_task {
public:
    using milliseconds = std::chrono::milliseconds;

    repeating_task() = default;
    repeating_task(repeating_task const&) = delete;
    repeating_task& operator=(repeating_task const&) = delete;
    ~repeating_task() { stop(); }

    /// Calls `round()` after `first_pause`, and repeats it. Without a first pause, the first round runs even if a stop
    /// comes before it. Does nothing unless the task `can_start`. Throws `std::system_error` if no thread is available.
    template <class Round>
    void start(milliseconds first_pause, Round round) {
        start_with_last_round(first_pause, [round = std::move(round)](bool is_last) mutable -> milliseconds {
            return is_last ? milliseconds::zero() : round();
        });
    }

    /// Works like `start`, but calls `round(false)`, and then `round(true)` once after the stop was requested.
    template <class Round>
    void start_with_last_round(milliseconds first_pause, Round round) {
        std::lock_guard const hold(mutex_);
        if (is_stopping_ || thread_.joinable()) return;
        thread_ = std::thread([this, first_pause, round = std::move(round)]() mutable {
            bool is_last = first_pause != milliseconds::zero() && await_stop(first_pause);
            while (!is_last) is_last = await_stop(round(false));
            round(true);
        });
    }

    /// Returns false once the task has been started or stopped.
    bool can_start() const {
        std::lock_guard const hold(mutex_);
        return !is_stopping_ && !thread_.joinable();
    }

    /// Does not wait for the thread.
    void request_stop() {
        std::lock_guard const hold(mutex_);
        is_stopping_ = true;
        stop_requested_.notify_one();
    }

    /// Requests the stop, and returns when the thread has ended.
    void stop() {
        request_stop();
        if (thread_.joinable()) thread_.join();
    }

    /// A long round reads this flag in order to end early.
    std::atomic<bool> const& is_stopping() const { return is_stopping_; }

private:
    bool await_stop(milliseconds limit) {
        std::unique_lock hold(mutex_);
        return stop_requested_.wait_for(hold, limit, [this] { return is_stopping_.load(); });
    }

    mutable std::mutex mutex_;
    std::condition_variable stop_requested_;
    std::atomic<bool> is_stopping_{false};
    std::thread thread_;  // The libc++ of macOS has no std::jthread.
};

}  // namespace phantomdb::env
