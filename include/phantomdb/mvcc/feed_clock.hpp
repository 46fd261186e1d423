/// @file Defines `feed_clock`, the hybrid logical clock that stamps commits (mvcc/feed_records.hpp), and wakes who waits for them.
#pragma once

#include <phantomdb/mvcc/feed_records.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <utility>

namespace phantomdb::mvcc {

/// Thread-safe. Its mutex is held alone.
class feed_clock {
public:
    /// Above all earlier results and all that `raise` was told, and not below `wall`.
    commit_time next(commit_time wall) {
        commit_time last = last_.load();
        while (!last_.compare_exchange_weak(last, std::max(wall, last + 1))) {
        }
        return std::max(wall, last + 1);
    }
    /// For a time that another process has given out.
    void raise(commit_time time) {
        for (commit_time last = last_.load(); last < time && !last_.compare_exchange_weak(last, time);) {
        }
    }

    bool is_awaited() const { return waiters_.load() != 0; }
    /// Commits up to `time` are visible. Needed only while it `is_awaited`.
    void announce(commit_time time) {
        {
            std::lock_guard const hold(mutex_);
            if (time <= announced_) return;
            announced_ = time;
        }
        changed_.notify_all();
    }

    /// Calls `is_there` now, after stamped commits, and ten times a second so that it can throw. False if `limit` passes first.
    template <class Condition>
    bool await(std::chrono::milliseconds limit, Condition const& is_there) {
        using clock = std::chrono::steady_clock;
        struct counted {
            std::atomic<int>& waiters;
            ~counted() { --waiters; }
        } const waiting{(++waiters_, waiters_)};
        if (wait_) {
            if (is_there()) return true;
            wait_([&,
                   seen = announced_]() mutable { return std::exchange(seen, announced_) != announced_ && is_there(); },
                  limit);
            return is_there();
        }
        auto const deadline = clock::now() + std::min<std::chrono::milliseconds>(limit, std::chrono::hours(24 * 365));
        for (std::unique_lock hold(mutex_);;) {
            commit_time const seen = announced_;
            hold.unlock();
            if (is_there()) return true;
            if (clock::now() >= deadline) return false;
            hold.lock();
            changed_.wait_until(hold, std::min(deadline, clock::now() + std::chrono::milliseconds(100)),
                                [&] { return announced_ != seen; });
        }
    }

    /// Returns once `is_over()`, or after `limit`.
    using wait_function = std::function<void(std::function<bool()> is_over, std::chrono::milliseconds limit)>;
    /// For simulations, where all sessions share one thread: `await` calls `wait`, and does not block.
    void wait_by(wait_function wait) { wait_ = std::move(wait); }

private:
    std::atomic<commit_time> last_{0};
    std::atomic<int> waiters_{0};
    std::mutex mutex_;
    std::condition_variable changed_;
    commit_time announced_ = 0;
    wait_function wait_;
};

}  // namespace phantomdb::mvcc
