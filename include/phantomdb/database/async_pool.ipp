#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/database/async_pool.hpp>
#include <phantomdb/database/work_engine.hpp>
#include <phantomdb/database/work_stopper.hpp>

#include <condition_variable>
#include <cstddef>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb::detail {

/// The state of a pool. It is thread-safe. Its threads share it, because one of them may destroy the pool.
class async_queue : public std::enable_shared_from_this<async_queue> {
public:
    explicit async_queue(std::size_t thread_limit) : thread_limit_(thread_limit) {}

    void push(async_task& task) {
        std::lock_guard const hold(mutex_);
        if (busy_threads_ + tasks_.size() >= threads_.size() && threads_.size() < thread_limit_) start_thread();
        task.ticket_ = ++last_ticket_;
        tasks_.emplace_hint(tasks_.end(), task.ticket_, task.shared_from_this());
        changed_.notify_one();
    }

    /// Returns null if the task is not waiting for a thread.
    std::shared_ptr<async_task> remove(async_task const& task) {
        std::lock_guard const hold(mutex_);
        auto entry = tasks_.extract(task.ticket_);
        return entry ? std::move(entry.mapped()) : nullptr;
    }

    /// Ends the threads. All tasks have run by then.
    void close() {
        {
            std::lock_guard const hold(mutex_);
            is_closed_ = true;
        }
        changed_.notify_all();
        for (std::thread& thread : threads_) {
            if (thread.get_id() == std::this_thread::get_id()) thread.detach();
            else thread.join();
        }
    }

private:
    void start_thread() {
        try {
            threads_.emplace_back([self = shared_from_this()] { self->serve(); });
        } catch (std::exception const&) {
            if (threads_.empty()) throw;  // Otherwise the task waits for an existing thread.
        }
    }

    void serve() {
        while (auto const task = pop()) {
            std::exception_ptr failure = task->run_unless_cancelled();
            {
                // The thread counts as idle from here on, so that a call from the handler starts no further thread.
                std::lock_guard const hold(mutex_);
                --busy_threads_;
            }
            task->complete(std::move(failure));
        }
    }

    /// Waits for a task. Returns null once the queue is closed.
    std::shared_ptr<async_task> pop() {
        std::unique_lock hold(mutex_);
        changed_.wait(hold, [&] { return is_closed_ || !tasks_.empty(); });
        if (tasks_.empty()) return nullptr;
        ++busy_threads_;
        return std::move(tasks_.extract(tasks_.begin()).mapped());
    }

    std::mutex mutex_;
    std::condition_variable changed_;
    std::map<std::uint64_t, std::shared_ptr<async_task>> tasks_;
    std::vector<std::thread> threads_;
    std::size_t thread_limit_, busy_threads_ = 0;
    std::uint64_t last_ticket_ = 0;
    bool is_closed_ = false;
};

std::shared_ptr<async_pool> async_pool::of(untyped_database const& db) {
    return std::static_pointer_cast<async_pool>(db.async_pool(
        [](open_options const& options) -> std::shared_ptr<void> { return std::make_shared<async_pool>(options); }));
}

async_pool::async_pool(open_options const& options) : queue_(std::make_shared<async_queue>(options.async_threads)) {
    if (options.async_threads != 0) return;
    throw error(errc::invalid_parameter_value, "the database has no threads for asynchronous calls")
        .with_hint("Set open_options::async_threads to at least 1.");
}

async_pool::~async_pool() { queue_->close(); }

async_task::async_task(async_pool const& pool) : queue_(pool.queue_), stopper_(std::make_shared<work_stopper>()) {}
async_task::~async_task() = default;

void async_task::submit() {
    try {
        queue_->push(*this);
    } catch (...) {
        complete(std::current_exception());
    }
}

void async_task::cancel() {
    stopper_->cancel();
    if (auto const self = queue_->remove(*this))
        complete(std::make_exception_ptr(error(errc::query_canceled, "canceling statement due to user request")));
}

void async_task::attach(untyped_work& work) const {
    stopper_->check_cancelled();
    if (work.remote() != nullptr) return;  // The client watches the flag of the `cancellable` scope.
    untyped_work::engine& engine = work.parts();
    engine.shared_stopper = stopper_;
    engine.stopper = stopper_.get();
    engine.transaction.set_cancel(stopper_->flag());
}

std::exception_ptr async_task::run_unless_cancelled() {
    std::exception_ptr failure;
    work_stopper::statement_flag = &stopper_->flag()->flag();
    try {
        cancellable const scope(work_stopper::statement_flag);
        stopper_->check_cancelled();
        run();
    } catch (...) {
        failure = std::current_exception();
    }
    work_stopper::statement_flag = nullptr;
    return failure;
}

}  // namespace phantomdb::detail
