/// @file Defines the threads, waits and commits of sagas: the machine's, or on a simulated node the simulation's. Private to the library.
///
/// Nothing else in this folder starts a thread or waits, so all of it runs in simulations as it is.
#pragma once

#include <phantomdb/env/stacked_thread.hpp>
#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/simulated_threads.hpp>

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

namespace phantomdb::sagas {

/// Returns the function that joins the thread, which has to be called once. Throws where the system gives no thread.
inline std::function<void()> start_thread(data_directory::engine& parts, std::function<void()> work) {
    if (parts.simulation) return parts.simulation->threads().start_thread(parts, std::move(work));
    // As for the sessions of a server. Threads get as little as 512 kB by default.
    constexpr std::size_t stack_bytes = std::size_t{8} << 20;
    auto const thread = std::make_shared<env::stacked_thread>();
    std::function<void()> join = [thread] { thread->join(); };  // first: nothing may throw once the thread runs
    *thread = env::stacked_thread(stack_bytes, std::move(work));
    return join;
}

inline void sleep_for(data_directory::engine& parts, std::chrono::microseconds time) {
    if (parts.simulation) parts.simulation->threads().wait_until({}, time);
    else std::this_thread::sleep_for(time);
}

inline std::chrono::microseconds steady_time(data_directory::engine& parts) {
    if (parts.simulation) return parts.simulation->threads().steady_time();
    return std::chrono::floor<std::chrono::microseconds>(std::chrono::steady_clock::now().time_since_epoch());
}

/// For a transaction that belongs to no step.
inline void commit(data_directory::engine& parts, exec::sql_transaction& transaction) {
    if (!parts.simulation) return static_cast<void>(transaction.commit());
    parts.simulation->end_transaction(true, [&] { transaction.commit(); }, [&] { transaction.rollback(); });
}

/// A condition variable. As with any, a waiter may wake without a cause.
class bell {
public:
    explicit bell(data_directory::engine& parts) : simulation_(parts.simulation.get()) {}

    /// Returns false after the timeout.
    bool wait_for(std::unique_lock<std::mutex>& hold, std::chrono::microseconds longest) {
        if (!simulation_) return condition_.wait_for(hold, longest) == std::cv_status::no_timeout;
        bool has_rung = false;
        struct waiting {
            std::list<bool*>& all;
            bool* own;
            ~waiting() { all.remove(own); }
        } const meanwhile{simulated_waiters_, simulated_waiters_.emplace_back(&has_rung)};
        hold.unlock();
        simulation_->threads().wait_until([&] { return has_rung; }, longest);
        hold.lock();
        return has_rung;
    }

    void ring_one() noexcept {
        condition_.notify_one();
        if (simulated_waiters_.empty()) return;
        *simulated_waiters_.front() = true;
        simulated_waiters_.pop_front();
    }
    void ring_all() noexcept {
        condition_.notify_all();
        while (!simulated_waiters_.empty()) ring_one();
    }

private:
    simulation_hooks* const simulation_;
    std::condition_variable condition_;
    std::list<bool*> simulated_waiters_;
};

}  // namespace phantomdb::sagas
