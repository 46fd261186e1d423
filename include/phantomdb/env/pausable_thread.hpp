/// @file Defines `pausable_thread`: work that pauses in the middle and is resumed later, as a coroutine with a stack would.
#pragma once

#include <phantomdb/env/stacked_thread.hpp>

#include <condition_variable>
#include <cstddef>
#include <exception>
#include <functional>
#include <mutex>
#include <utility>

namespace phantomdb::env {

/// The work and the owner take turns. They never run at the same time, and each sees all that the other has written, so they share
/// objects without locks. The owner may be another thread from one call to the next.
class pausable_thread {
public:
    /// `work` begins at the first `resume`. Throws std::system_error where the system gives no thread.
    pausable_thread(std::size_t stack_bytes, std::function<void()> work)
        : work_(std::move(work)), thread_(stack_bytes, [this] { run(); }) {}
    pausable_thread(pausable_thread const&) = delete;
    pausable_thread& operator=(pausable_thread const&) = delete;
    /// Makes `pause` return false and waits for the work to end. An exception of the work is dropped then.
    ~pausable_thread() {
        is_stopping_ = true;
        give_turn(side::work);
        thread_.join();
    }

    /// For the owner: runs the work until it pauses (true) or ends (false). Throws what the work throws.
    bool resume() {
        if (has_ended_) return false;
        give_turn(side::work);
        await_turn(side::owner);
        if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
        return !has_ended_;
    }

    /// For the work: waits for the next `resume`. Returns false if the work has to end instead.
    bool pause() {
        if (is_stopping_) return false;
        give_turn(side::owner);
        await_turn(side::work);
        return !is_stopping_;
    }

private:
    enum class side { owner, work };

    void run() {
        await_turn(side::work);
        try {
            if (!is_stopping_) work_();
        } catch (...) {
            failure_ = std::current_exception();
        }
        has_ended_ = true;
        give_turn(side::owner);
    }

    void give_turn(side to) {
        std::unique_lock lock(mutex_);
        turn_ = to;
        lock.unlock();
        turn_changed_.notify_one();
    }
    void await_turn(side own) {
        std::unique_lock lock(mutex_);
        turn_changed_.wait(lock, [&] { return turn_ == own; });
    }

    std::mutex mutex_;  // guards `turn_`; the other members belong to the side whose turn it is
    std::condition_variable turn_changed_;
    side turn_ = side::owner;
    bool is_stopping_ = false, has_ended_ = false;
    std::exception_ptr failure_;
    std::function<void()> work_;
    stacked_thread thread_;  // last: it starts when the others are ready
};

}  // namespace phantomdb::env
