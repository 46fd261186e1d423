/// @file Defines `start_async`, which runs a function on the pool of a database as an operation of Boost.Asio.
///
/// 1. The operation counts as work of the handler's executor, connects the cancellation slot, and joins the queue.
/// 2. A thread of the pool calls the function, and destroys it. If the function had the last copy of the database, the
///    directory is closed here: before the handler runs, and not on an I/O thread.
/// 3. The handler is posted together with a share of the pool, so that the pool's threads are joined from outside.
#pragma once

#include <phantomdb/database/async_pool.hpp>

#include <boost/asio/associated_allocator.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/bind_allocator.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include <condition_variable>
#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <type_traits>
#include <utility>

namespace phantomdb::detail {

/// The calls that will post a handler to one execution context, which owns this object. It is thread-safe. The
/// context's destructor cancels them and waits, because they use the context and may refer to its coroutine frames.
class async_registry final : public boost::asio::execution_context::service {
public:
    using key_type = async_registry;
    static inline boost::asio::execution_context::id id;

    explicit async_registry(boost::asio::execution_context& owner) : service(owner) {}

    /// Returns null for an executor without an execution context.
    template <class Executor>
    static async_registry* of(Executor const& executor) {
        namespace asio = boost::asio;
        auto const find = [](asio::execution_context& owner) { return &asio::use_service<async_registry>(owner); };
        if constexpr (requires { find(asio::query(executor, asio::execution::context)); })
            return find(asio::query(executor, asio::execution::context));
        else if constexpr (requires { find(executor.context()); }) return find(executor.context());
        else return nullptr;
    }

    void add(async_task& task) {
        std::lock_guard const hold(mutex_);
        tasks_.insert(task.shared_from_this());
    }
    void remove(async_task& task) {
        std::lock_guard const hold(mutex_);
        tasks_.erase(task.shared_from_this());
        if (tasks_.empty()) emptied_.notify_all();
    }

private:
    void shutdown() override {
        std::unique_lock hold(mutex_);
        auto const unfinished = tasks_;
        hold.unlock();
        for (auto const& task : unfinished) task->cancel();
        hold.lock();
        emptied_.wait(hold, [&] { return tasks_.empty(); });
    }

    std::mutex mutex_;
    std::condition_variable emptied_;
    std::set<std::shared_ptr<async_task>> tasks_;
};

/// Whether the token's handler turns a failure into an exception, and does not read the value then.
template <class Token>
inline constexpr bool throws_failures = false;
template <class Executor>
inline constexpr bool throws_failures<boost::asio::use_awaitable_t<Executor>> = true;
template <class Allocator>
inline constexpr bool throws_failures<boost::asio::use_future_t<Allocator>> = true;
template <class Binder>
    requires requires { typename Binder::target_type; }
inline constexpr bool throws_failures<Binder> = throws_failures<typename Binder::target_type>;

/// Such a handler receives this object after a failure, in place of a value that cannot be constructed.
template <class Value>
struct absent_value {
    std::exception_ptr failure;
    operator Value() const { std::rethrow_exception(failure); }
};

/// The value that a handler receives for a function that returns `Result`.
template <class Result, class Token>
using completion_value =
    std::conditional_t<std::is_void_v<Result> || std::is_default_constructible_v<Result> || throws_failures<Token>,
                       Result, std::optional<Result>>;

/// Carries the result of a function to the handler.
template <class Value>
struct async_outcome {
    using signature = void(std::exception_ptr, Value);

    std::optional<Value> value;

    void compute(auto& function, async_task const& task) { value.emplace(function(task)); }
    template <class Handler>
    void deliver(Handler& handler, std::exception_ptr const& failure) {
        if (!failure) std::move(handler)(std::exception_ptr(), std::move(*value));
        else if constexpr (std::is_default_constructible_v<Value>)
            std::move(handler)(std::exception_ptr(failure), Value());
        else std::move(handler)(failure, absent_value<Value>{failure});
    }
};
template <>
struct async_outcome<void> {
    using signature = void(std::exception_ptr);

    void compute(auto& function, async_task const& task) { function(task); }
    template <class Handler>
    void deliver(Handler& handler, std::exception_ptr const& failure) {
        std::move(handler)(std::exception_ptr(failure));
    }
};

/// All that moves to the handler's executor. It moves as one pointer, so the pool's thread keeps no part of it.
template <class Value, class Handler>
struct async_completion {
    async_completion(Handler&& receiver, std::shared_ptr<async_pool> threads)
        : work(boost::asio::get_associated_executor(receiver)),
          handler(std::move(receiver)),
          pool(std::move(threads)) {}

    static void post(std::unique_ptr<async_completion> self) {
        auto const executor = self->work.get_executor();
        auto const allocator = boost::asio::get_associated_allocator(self->handler);
        boost::asio::post(executor, boost::asio::bind_allocator(allocator, [completion = std::move(self)] {
                              completion->pool.reset();
                              completion->outcome.deliver(completion->handler, completion->failure);
                          }));
    }

    boost::asio::executor_work_guard<boost::asio::associated_executor_t<Handler>> work;
    Handler handler;
    std::shared_ptr<async_pool> pool;
    async_outcome<Value> outcome;
    std::exception_ptr failure;
};

/// It stays in the cancellation slot, and does nothing once the call has completed. A cancelled call rolls back, so
/// all types of cancellation are supported.
struct async_canceller {
    std::weak_ptr<async_task> task;

    void operator()(boost::asio::cancellation_type type) const {
        if (type == boost::asio::cancellation_type::none) return;
        if (auto const alive = task.lock()) alive->cancel();
    }
};

template <class Completion, class Function>
class async_operation final : public async_task {
public:
    async_operation(std::unique_ptr<Completion> completion, Function&& function)
        : async_task(*completion->pool),
          completion_(std::move(completion)),
          function_(std::move(function)),
          registry_(async_registry::of(completion_->work.get_executor())) {}

    void start() {
        auto slot = boost::asio::get_associated_cancellation_slot(completion_->handler);
        if (slot.is_connected()) slot.assign(async_canceller{weak_from_this()});
        if (registry_ != nullptr) registry_->add(*this);
        submit();
    }

private:
    void run() override { completion_->outcome.compute(*function_, *this); }
    void complete(std::exception_ptr failure) override {
        function_.reset();
        completion_->failure = std::exchange(failure, nullptr);
        Completion::post(std::move(completion_));
        if (registry_ != nullptr) registry_->remove(*this);
    }

    std::unique_ptr<Completion> completion_;
    std::optional<Function> function_;
    async_registry* registry_;
};

template <class Value>
struct async_initiation {
    template <class Handler, class Function>
    void operator()(Handler handler, std::shared_ptr<async_pool> pool, Function function) const {
        using completion = async_completion<Value, Handler>;
        std::make_shared<async_operation<completion, Function>>(
            std::make_unique<completion>(std::move(handler), std::move(pool)), std::move(function))
            ->start();
    }
};

/// Calls `function(task)` on the pool of `db`, and completes with its exception and its result. The token is taken by
/// value, because the binders of Boost 1.81 cannot be used as constants.
template <class Function, class Token = boost::asio::use_awaitable_t<>>
auto start_async(untyped_database const& db, Function function, Token token = {}) {
    using value = completion_value<std::invoke_result_t<Function&, async_task const&>, Token>;
    return boost::asio::async_initiate<Token, typename async_outcome<value>::signature>(
        async_initiation<value>{}, token, async_pool::of(db), std::move(function));
}

}  // namespace phantomdb::detail
