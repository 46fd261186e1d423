/// @file Defines `sampler`, which looks at a node again and again: for its history, its samples of sessions and its alerts.
#pragma once

#include <phantomdb/sql/monitor/readings.hpp>

#include <chrono>
#include <optional>

namespace phantomdb::sql::monitor {

inline constexpr std::chrono::seconds history_interval{10};
/// A day, and the quarter of an hour that is compared with today's.
inline constexpr std::size_t history_length = (24 * 60 + 15) * 6;

/// A row of phantom.history.
struct history_point {
    std::int64_t at = 0;
    double statements = 0, errors = 0, commits = 0, rollbacks = 0, rows_read = 0, rows_written = 0,
           log_bytes = 0;  ///< a second
    std::optional<double> p50_ms, p95_ms, p99_ms, cache_hit_ratio;
    double sessions = 0, active = 0, idle_in_transaction = 0, waiting_lock = 0, waiting_io = 0, waiting_cluster = 0,
           deadlocks = 0;
    std::optional<double> disk_free_bytes;
    double memory_bytes = 0, lag_entries = 0;
};

/// A row of phantom.samples.
struct session_sample {
    std::int64_t at = 0, statement_id = 0;
    session_names who;
    schema::object_id role = 0;
    std::string_view wait_type, wait_event;
    std::shared_ptr<std::string const> text;
};

/// Has no thread: one thread of its owner calls `step`.
class sampler {
public:
    explicit sampler(instance::shared_state& shared) : shared_(shared), before_(shared) {}

    /// Does what is due, and returns the pause until the next call.
    std::chrono::milliseconds step();

private:
    using clock = std::chrono::steady_clock;

    void follow_lock_waits();
    void sample_sessions(readings const& now);

    instance::shared_state& shared_;
    readings before_;  ///< at the last point of the history
    clock::time_point last_point_ = clock::now(), next_sample_ = last_point_ + std::chrono::seconds(1);
    std::int64_t waits_seen_at_ = 0;
};

}  // namespace phantomdb::sql::monitor
