/// @file Defines `retrying_task`, which repeats background work, reports its failures and backs off after them.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/env/repeating_task.hpp>
#include <phantomdb/mvcc/background_event.hpp>

#include <algorithm>
#include <chrono>

namespace phantomdb::sql {

/// Calls `work` once a second, and less and less often while it fails. The destructor makes its `step` throw, and waits.
class retrying_task {
public:
    using work_function = std::function<void(function_ref<void()> step)>;

    retrying_task(mvcc::background_task task, mvcc::background_listener listener, std::chrono::seconds longest_pause,
                  work_function work)
        : task_(task), listener_(std::move(listener)), longest_pause_(longest_pause), work_(std::move(work)) {
        thread_.start(usual_pause, [this] { return round(); });
    }

private:
    static constexpr std::chrono::seconds usual_pause{1};

    std::optional<error> attempt() {
        try {
            work_([this] {
                if (thread_.is_stopping()) throw error(errc::admin_shutdown, "the database is closing");
            });
            return std::nullopt;
        } catch (error const& failure) {
            return failure;
        } catch (std::exception const& failure) {
            return error(errc::internal_error, failure.what());
        }
    }

    std::chrono::seconds round() {
        try {
            std::optional<error> const failure = attempt();
            bool const had_failed = pause_ != usual_pause;
            pause_ = failure ? std::min(2 * pause_, longest_pause_) : usual_pause;
            if (!thread_.is_stopping() && (failure || had_failed)) listener_({task_, failure, pause_});
        } catch (std::bad_alloc const&) {  // There is no memory even to report.
            pause_ = 2 * usual_pause;
        }
        return pause_;
    }

    mvcc::background_task const task_;
    mvcc::background_listener const listener_;
    std::chrono::seconds const longest_pause_;
    work_function const work_;
    std::chrono::seconds pause_ = usual_pause;
    env::repeating_task thread_;
};

}  // namespace phantomdb::sql
