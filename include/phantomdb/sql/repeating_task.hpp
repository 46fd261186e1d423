/// @file Defines `repeating_task`, a thread that repeats background work and reports its failures.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/mvcc/background_event.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <thread>

namespace phantomdb::sql {

/// Calls `work` once a second, and less and less often while it fails. The destructor makes its `step` throw, and waits.
class repeating_task {
public:
    using work_function = std::function<void(function_ref<void()> step)>;

    repeating_task(mvcc::background_task task, mvcc::background_listener listener, std::chrono::seconds longest_pause,
                   work_function work)
        : task_(task), listener_(std::move(listener)), longest_pause_(longest_pause), work_(std::move(work)) {}
    repeating_task(repeating_task const&) = delete;
    repeating_task& operator=(repeating_task const&) = delete;
    ~repeating_task() {
        {
            std::lock_guard const hold(mutex_);
            is_stopping_ = true;
        }
        stopped_.notify_one();
        thread_.join();
    }

private:
    static constexpr std::chrono::seconds usual_pause{1};

    std::optional<error> attempt() {
        try {
            work_([this] {
                if (is_stopping_) throw error(errc::admin_shutdown, "the database is closing");
            });
            return std::nullopt;
        } catch (error const& failure) {
            return failure;
        } catch (std::exception const& failure) {
            return error(errc::internal_error, failure.what());
        }
    }

    void run() {
        for (std::chrono::seconds pause = usual_pause;;) {
            if (std::unique_lock hold(mutex_); stopped_.wait_for(hold, pause, [this] { return is_stopping_.load(); }))
                return;
            try {
                std::optional<error> const failure = attempt();
                bool const had_failed = pause != usual_pause;
                pause = failure ? std::min(2 * pause, longest_pause_) : usual_pause;
                if (!is_stopping_ && (failure || had_failed)) listener_({task_, failure, pause});
            } catch (std::bad_alloc const&) {  // There is no memory even to report.
                pause = 2 * usual_pause;
            }
        }
    }

    mvcc::background_task const task_;
    mvcc::background_listener const listener_;
    std::chrono::seconds const longest_pause_;
    work_function const work_;
    std::mutex mutex_;
    std::condition_variable stopped_;
    std::atomic<bool> is_stopping_{false};
    std::thread thread_{[this] { run(); }};
};

}  // namespace phantomdb::sql
