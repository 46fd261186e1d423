#pragma once

#include <phantomdb/env/stacked_thread.hpp>
#include <phantomdb/env/worker_pool.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

namespace phantomdb::env {

struct worker_pool::state {
    static constexpr std::size_t stack_bytes = std::size_t{8} << 20;

    struct job {
        worker_team* team;
        std::size_t number;
    };

    void serve() {
        std::unique_lock hold(mutex);
        for (;;) {
            has_job.wait(hold, [&] { return is_closing || !jobs.empty(); });
            if (jobs.empty()) return;
            job const next = jobs.back();
            jobs.pop_back();
            ++next.team->running_;
            hold.unlock();
            next.team->work_(next.number);
            hold.lock();
            --busy;  // The worker is idle before its team ends, so that the next team finds it.
            if (--next.team->running_ == 0) has_finished.notify_all();
        }
    }

    /// Returns false if the system has no thread or memory for the job.
    bool add(job next) noexcept try {
        if (busy == threads.size()) {
            threads.reserve(busy + 1);
            threads.emplace_back(stack_bytes, [this] { serve(); });
        }
        jobs.push_back(next);
        ++busy;
        has_job.notify_one();
        return true;
    } catch (std::exception const&) {
        return false;
    }

    std::mutex mutex;
    std::condition_variable has_job, has_finished;
    std::vector<job> jobs;
    std::vector<stacked_thread> threads;
    std::size_t busy = 0;  // It counts the jobs that wait or run.
    bool is_closing = false;
};

worker_pool::worker_pool() : state_(std::make_unique<state>()) {}

worker_pool::~worker_pool() {
    {
        std::lock_guard const hold(state_->mutex);
        state_->is_closing = true;
    }
    state_->has_job.notify_all();
    for (stacked_thread& thread : state_->threads) thread.join();
}

std::size_t worker_pool::spare_processors() {
    static std::size_t const count = std::max(std::thread::hardware_concurrency(), 1U) - 1;
    return count;
}

worker_team::worker_team(worker_quota quota, std::size_t wanted, function_ref<void(std::size_t)> work) noexcept
    : pool_(quota.pool != nullptr ? quota.pool->state_.get() : nullptr), work_(work) {
    if (pool_ == nullptr) return;
    std::lock_guard const hold(pool_->mutex);
    while (size_ < std::min(wanted, quota.per_team) && pool_->busy < quota.in_all && pool_->add({this, size_ + 1}))
        ++size_;
}

worker_team::~worker_team() {
    if (size_ == 0) return;
    std::unique_lock hold(pool_->mutex);
    pool_->busy -= std::erase_if(pool_->jobs, [&](auto const& waiting) { return waiting.team == this; });
    pool_->has_finished.wait(hold, [&] { return running_ == 0; });
}

void for_each_in_parallel(worker_quota quota, std::size_t count, function_ref<void(std::size_t)> task,
                          function_ref<void()> meanwhile) {
    std::atomic<std::size_t> next{0};
    std::atomic<bool> has_failed{false};
    std::exception_ptr failure;
    auto const take_tasks = [&](std::size_t worker) {
        try {
            if (worker == 0) meanwhile();
            for (std::size_t number = next++; number < count && !has_failed; number = next++) task(number);
        } catch (...) {
            if (!has_failed.exchange(true)) failure = std::current_exception();
        }
    };
    {
        worker_team const team(quota, count, take_tasks);
        take_tasks(0);
    }
    if (failure) std::rethrow_exception(failure);
}

void for_each_in_parallel(worker_quota quota, std::size_t count, function_ref<void(std::size_t)> task) {
    for_each_in_parallel(quota, count, task, [] {});
}

}  // namespace phantomdb::env
