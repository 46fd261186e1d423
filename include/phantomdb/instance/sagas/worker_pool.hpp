/// @file Defines `worker_pool`: the threads that work through one queue. Private to the library.
///
/// 1. The queue is in the store. A worker claims its earliest entry that is due and that no other has, and advances that saga until it
///    rests. Claims only save wasted work: locks decide who runs a step (attempt.hpp).
/// 2. Threads are started by `wake`, and by a worker that leaves an entry behind which nobody would look at in time.
/// 3. A thread without work ends after a second. The last one stays while entries are not due yet, asleep until the earliest.
/// 4. A clock that was ahead, here or on a former leader, leaves entries in the future. A sweep finds them, and they are due at once.
/// 5. If several Raft groups store the queue, the last thread of the root group's leader stays to read them.
#pragma once

#include <phantomdb/instance/data_directory.hpp>
#include <phantomdb/instance/sagas/attempt.hpp>
#include <phantomdb/instance/sagas/group_queue.hpp>
#include <phantomdb/instance/sagas/threads.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

namespace phantomdb::sagas {

/// Thread-safe. Must not outlive the shard of `parts`, nor be destroyed by a step.
class worker_pool {
public:
    using host_factory = std::function<std::unique_ptr<step_host>()>;

    /// Begins with what is due.
    worker_pool(data_directory::engine& parts, std::string queue, std::size_t limit, host_factory make_host);
    worker_pool(worker_pool const&) = delete;
    worker_pool& operator=(worker_pool const&) = delete;
    ~worker_pool() { stop(); }

    /// Interrupts the steps that run, and waits for them. No more begin. For the thread that owns the pool.
    void stop();

    void wake() noexcept;
    /// The most threads; 0 has the sagas wait after their current step.
    void set_limit(std::size_t limit);
    std::size_t limit() const { return limit_; }
    std::string const& queue() const { return queue_; }
    /// As `board::running`.
    std::map<std::string, std::int32_t> running() const;
    /// As `board::troubles`.
    std::map<std::string, error> troubles() const;

private:
    struct worker {
        std::unique_ptr<step_host> host;
        std::function<void()> join;
        bool has_ended = false;
    };
    struct outlook {
        std::string claim;      ///< the key of a record that is due; empty: there is none
        std::int64_t next = 0;  ///< when the queue needs another look; `never`
    };
    struct trouble {
        std::int64_t until = 0;
        error cause;
    };
    static constexpr std::int64_t never = INT64_MAX;

    // With `mutex_` held.
    /// Lets go of the mutex while it passes over the sagas of a definition, which may be many.
    outlook look(std::int64_t now, bool leads, std::unique_lock<std::mutex>& hold);
    /// Step 4. Lets go of the mutex.
    void sweep(std::int64_t now, std::unique_lock<std::mutex>& hold);
    void call_worker();
    bool is_watched(std::int64_t time) const { return !alarms_.empty() && *alarms_.begin() <= time; }

    void serve(worker& self);
    attempt_outcome work_on(step_host& host, std::string const& record_key);
    bool takes_writes() const;

    data_directory::engine& parts_;
    std::string const queue_;
    host_factory const make_host_;
    std::atomic<std::size_t> limit_;
    std::atomic<bool> is_stopping_{false};

    mutable std::mutex mutex_;
    bell called_;
    std::list<worker> workers_;
    std::size_t living_ = 0, starting_ = 0;
    std::multiset<std::int64_t> alarms_;  ///< until when each idle worker sleeps
    std::map<std::string, step_host*, std::less<>> claims_;
    /// Keys of records and of definitions to pass over until a time: they were locked, or could not be advanced.
    std::map<std::string, std::int64_t, std::less<>> locked_;
    std::map<std::string, trouble, std::less<>> troubled_;
    std::set<std::string, std::less<>> misdated_;  ///< keys of the records that sweeps have found
    group_queue group_queue_{queue_};
    std::int64_t next_sweep_ = 0, latest_time_ = 0;
    std::uint64_t swept_epoch_ = 0;
};

}  // namespace phantomdb::sagas
