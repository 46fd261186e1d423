/// @file Defines `async_pool`, the threads that run the asynchronous calls of a database. It does not depend on Asio.
#pragma once

#include <phantomdb/database/untyped_database.hpp>

#include <cstdint>
#include <exception>
#include <memory>

namespace phantomdb {
class work_stopper;  // database/work_stopper.hpp
}

namespace phantomdb::detail {

class async_queue;

/// A database and its unfinished calls share the pool. It is thread-safe. It starts a thread when a call finds no idle
/// one, up to `open_options::async_threads`, and its destructor ends the threads.
class async_pool {
public:
    /// Throws `invalid_parameter_value` if the database was opened with zero `async_threads`.
    static std::shared_ptr<async_pool> of(untyped_database const& db);

    explicit async_pool(open_options const& options);
    async_pool(async_pool const&) = delete;
    async_pool& operator=(async_pool const&) = delete;
    ~async_pool();

private:
    friend class async_task;
    std::shared_ptr<async_queue> queue_;
};

/// One asynchronous call, which a `std::shared_ptr` owns. After `submit`, it gets exactly one call of `complete`, and
/// the pool has to live until then.
class async_task : public std::enable_shared_from_this<async_task> {
public:
    explicit async_task(async_pool const& pool);
    async_task(async_task const&) = delete;
    async_task& operator=(async_task const&) = delete;
    virtual ~async_task();

    /// Queues the task. If the pool has no thread and cannot start one, the task completes with that error.
    void submit();
    /// Completes a queued task with `query_canceled`, or requests that a running one stop. Any thread may call it.
    void cancel();
    /// Lets `cancel` stop a transaction that `run` has begun. Throws `query_canceled` if it was called already.
    void attach(untyped_work& work) const;

private:
    friend async_queue;

    /// A thread of the pool calls it, within a `cancellable` scope.
    virtual void run() = 0;
    /// Receives null if `run` has returned.
    virtual void complete(std::exception_ptr failure) = 0;

    std::exception_ptr run_unless_cancelled();

    std::shared_ptr<async_queue> queue_;
    std::shared_ptr<work_stopper> stopper_;
    std::uint64_t ticket_ = 0;  // This is the task's key in the queue, whose mutex protects it.
};

}  // namespace phantomdb::detail
