/// @file Defines `board`: where those who change sagas, run them and wait for them meet within one process. Private to the library.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/instance/sagas/threads.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace phantomdb::sagas {

class worker_pool;

/// One for an open directory. Thread-safe. Holds nothing that has to survive the process, and no thread.
class board {
public:
    /// The queue may have changed, or this node may have begun to lead.
    void wake() noexcept;

    /// A pool is woken from `add` to `remove`.
    void add(worker_pool& pool);
    void remove(worker_pool& pool);
    /// How many steps of a queue may run at once here.
    std::size_t workers_of(std::string const& queue) const;
    /// The keys of the records that are being worked on, each with the number of its session; 0 for a typed step.
    std::map<std::string, std::int32_t> running() const;
    /// Why workers could not advance a saga a moment ago, by the key of its record or of its definition.
    std::map<std::string, error> troubles() const;

    /// Hears of the end of one saga, for as long as it lives.
    class listener {
    public:
        listener(data_directory::engine& parts, std::string const& record_key);
        listener(listener const&) = delete;
        listener& operator=(listener const&) = delete;
        ~listener();
        /// Returns at once if the end was announced since the last call.
        void wait_for(std::chrono::microseconds longest);

    private:
        friend board;
        board& board_;
        std::multimap<std::string, listener*>::iterator place_;
        bell bell_;
        bool has_rung_ = false;
    };
    void announce_end(std::string const& record_key);

private:
    mutable std::mutex pools_mutex_;  ///< taken before the mutex of a pool
    std::vector<worker_pool*> pools_;
    std::mutex listeners_mutex_;
    std::multimap<std::string, listener*> listeners_;
};

}  // namespace phantomdb::sagas
