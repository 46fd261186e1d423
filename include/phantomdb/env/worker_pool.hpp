/// @file Defines the threads that help statements: `worker_pool` owns them, and a `worker_team` borrows idle ones.
///
/// No task ever waits for a busy worker. The caller does the work that it gets no help with.
#pragma once

#include <phantomdb/base/function_ref.hpp>

#include <cstddef>
#include <memory>

namespace phantomdb::env {

/// Starts a thread when one is first needed. Any thread may use it, and it must outlive its teams.
class worker_pool {
public:
    worker_pool();
    worker_pool(worker_pool const&) = delete;
    worker_pool& operator=(worker_pool const&) = delete;
    ~worker_pool();

    /// Returns the number of processors beside the caller's.
    static std::size_t spare_processors();

private:
    friend class worker_team;
    struct state;
    std::unique_ptr<state> state_;
};

/// The help that one task may take. The default is none.
struct worker_quota {
    worker_pool* pool = nullptr;
    std::size_t per_team = 0;
    std::size_t in_all = 0;  ///< The task gets no further worker while so many of the pool are busy.
};

/// Runs `work` on up to `wanted` idle workers, which it numbers from 1. `work` must not throw, and must outlive the team.
class worker_team {
public:
    worker_team(worker_quota quota, std::size_t wanted, function_ref<void(std::size_t)> work) noexcept;
    worker_team(worker_team const&) = delete;
    worker_team& operator=(worker_team const&) = delete;
    /// Waits for the workers that have begun. The others never run `work`.
    ~worker_team();

    std::size_t size() const { return size_; }

private:
    friend class worker_pool;

    worker_pool::state* pool_;
    function_ref<void(std::size_t)> work_;
    std::size_t size_ = 0, running_ = 0;  // The pool's mutex guards the second.
};

/// Calls `task` with each number below `count`, on this thread and on workers. This thread runs `meanwhile` first.
/// After an exception no further task begins, and it is rethrown here.
void for_each_in_parallel(worker_quota quota, std::size_t count, function_ref<void(std::size_t)> task,
                          function_ref<void()> meanwhile);
void for_each_in_parallel(worker_quota quota, std::size_t count, function_ref<void(std::size_t)> task);

}  // namespace phantomdb::env
