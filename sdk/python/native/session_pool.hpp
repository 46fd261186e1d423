/// @file Defines `session_pool`, which runs single statements on the calling thread and stops those that run too long.
#pragma once

#include <phantomdb.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <vector>

namespace phantomdb::python {

struct request {
    std::string_view text;
    std::span<std::uint32_t const> types;
    std::span<phantomdb_parameter const> parameters;
    double seconds = 0;  ///< The statement is cancelled after this time.
    bool is_on_main_thread = false;
};

/// It has a result, an error, or neither if memory ran out. The caller owns them.
struct response {
    phantomdb_result* result = nullptr;
    phantomdb_error* error = nullptr;
    double seconds_left = 0;
    bool was_stopped = false;  ///< The pool has cancelled the statement: for its deadline, for Ctrl-C or to close.
};

/// A session with its prepared statements. It belongs to the thread that has taken it from the pool.
struct pooled_session {
    enum class activity : std::uint8_t { idle, running, watched };

    ~pooled_session();
    void forget_statements();

    phantomdb_session* handle = nullptr;
    std::unordered_map<std::string, phantomdb_statement*> statements;  ///< by their text and their types
    std::string key;
    /// The settings that values are printed with, in lines: TimeZone, DateStyle and IntervalStyle.
    std::shared_ptr<std::string const> formats;
    std::uint64_t settings_version = 0;
    bool has_new_formats = false;  ///< The pool sets this, and its user clears it.

    // The running thread sets these two before `state` leaves `idle`.
    double seconds = 0;
    bool is_on_main_thread = false;
    std::atomic<activity> state{activity::idle};
    // The pool's mutex guards these two.
    std::chrono::steady_clock::time_point watched_since;
    bool was_stopped = false;
};

/// The sessions of one open database, and a watchdog thread that looks at them every 10 ms while they are in use.
/// A short statement therefore costs no lock, no clock reading and no system call.
///
/// The GIL guards `take`, `give_back` and `is_in_use`. The others need no GIL.
class session_pool {
public:
    /// Throws `std::system_error` if the system has no thread for the watchdog.
    session_pool(std::shared_ptr<phantomdb_database> database, std::string name);
    /// No session may be in use.
    ~session_pool();

    /// Throws `std::bad_alloc`.
    pooled_session& take();
    void give_back(pooled_session& session) noexcept;
    bool is_in_use() const { return idle_.size() != sessions_.size(); }

    response run(pooled_session& session, request const& statement) noexcept;
    /// Cancels the statements that run now or later.
    void stop_all() { is_stopping_ = true; }

private:
    phantomdb_error* execute(pooled_session& session, request const& statement, phantomdb_result** result);
    void keep_watch();
    bool look_at(pooled_session& session);

    std::shared_ptr<phantomdb_database> database_;
    std::string name_;
    std::list<pooled_session> sessions_;  ///< It changes only under both the GIL and `mutex_`.
    std::vector<pooled_session*> idle_;
    std::mutex mutex_;
    std::condition_variable wake_;
    std::atomic<bool> is_asleep_{false}, is_stopping_{false};
    bool has_ended_ = false;
    std::thread watchdog_;
};

}  // namespace phantomdb::python
