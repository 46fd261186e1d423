/// @file Defines `task_pool`, which runs each task at once on a thread of its own.
#pragma once

#include <phantomdb/env/memory_gauge.hpp>

#include <chrono>
#include <condition_variable>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// A task may wait for a lock as long as another transaction holds it, so no task may wait for a thread. The pool has as
/// many threads as there are tasks at once. It is thread-safe.
///
/// The thread that has been idle for the shortest time gets the next task. Its memory is still in the processor's caches,
/// and surplus threads stay idle until they end.
class task_pool {
public:
    task_pool() = default;
    task_pool(task_pool const&) = delete;
    task_pool& operator=(task_pool const&) = delete;
    ~task_pool() { stop(); }

    /// Throws if no thread can be started. After `stop`, it drops the task.
    void run(std::function<void()> task) {
        std::unique_lock hold(mutex_);
        if (is_stopping_) return;
        if (idle_.empty()) return start_worker(std::move(task));
        std::shared_ptr<worker> const chosen = std::move(idle_.back());
        idle_.pop_back();
        chosen->task = std::move(task);
        hold.unlock();  // Otherwise the worker would wake up only to wait for the mutex.
        chosen->has_task.notify_one();
    }

    /// Joins the threads that have ended.
    void collect() {
        std::unique_lock hold(mutex_);
        auto ended = std::exchange(ended_, {});
        hold.unlock();
        for (std::thread& thread : ended) thread.join();
    }

    /// Waits for the tasks that it has accepted.
    void stop() {
        {
            std::unique_lock hold(mutex_);
            is_stopping_ = true;
            for (auto const& waiting : idle_) waiting->has_task.notify_one();
            has_ended_.wait(hold, [&] { return threads_.empty(); });
        }
        collect();
    }

private:
    static constexpr std::chrono::seconds idle_lifetime{10};

    struct worker {
        std::function<void()> task;
        std::condition_variable has_task;
    };

    void start_worker(std::function<void()> task) {
        idle_.reserve(threads_.size() + 1);
        auto self = std::make_shared<worker>();
        self->task = std::move(task);
        std::list<std::thread> added(1);
        added.front() = std::thread([this, self = std::move(self), thread = added.begin()] { work(self, thread); });
        threads_.splice(threads_.end(), added);
    }

    void work(std::shared_ptr<worker> const& self, std::list<std::thread>::iterator thread) {
        env::memory_gauge::begin_statement();  // The thread's memory is then settled when it ends.
        env::memory_gauge::exemption const no_task_is_left_half_done;
        std::unique_lock hold(mutex_);
        while (self->task) {
            auto task = std::exchange(self->task, nullptr);
            hold.unlock();
            std::exchange(task, nullptr)();
            hold.lock();
            idle_.push_back(self);
            self->has_task.wait_for(hold, idle_lifetime, [&] { return self->task || is_stopping_; });
        }
        std::erase(idle_, self);
        ended_.splice(ended_.end(), threads_, thread);
        if (is_stopping_) has_ended_.notify_all();
    }

    std::mutex mutex_;
    std::condition_variable has_ended_;
    std::list<std::thread> threads_, ended_;
    std::vector<std::shared_ptr<worker>> idle_;
    bool is_stopping_ = false;
};

}  // namespace phantomdb::cluster
