/// @file Defines `records`: all that monitoring keeps for an open directory. Private to the library.
#pragma once

#include <phantomdb/mvcc/background_event.hpp>
#include <phantomdb/sql/monitor/alerts.hpp>
#include <phantomdb/sql/monitor/audit_log.hpp>
#include <phantomdb/sql/monitor/index_advice.hpp>
#include <phantomdb/sql/monitor/recent.hpp>
#include <phantomdb/sql/monitor/sampler.hpp>
#include <phantomdb/sql/monitor/statement_statistics.hpp>

#include <atomic>
#include <map>
#include <mutex>
#include <string>

namespace phantomdb::sql::monitor {

/// A run that was slow, traced or to be logged. Holds no password.
struct reported_run {
    std::int64_t id = 0;
    finished_run run;
    std::uint32_t database = 0;
    session_names who;
    std::int64_t lock_wait_ns = 0;
    trace_parent trace;
    std::string failure, text, plan;  ///< each empty where there is none

    statement_key key() const { return {run.identity->id, run.role, database}; }
};

/// What a server adds to monitoring (server/monitoring.hpp). Called by one thread at a time.
class server_facts {
public:
    virtual std::deque<log_event> log_events() const = 0;
    virtual std::uint64_t refused_connections() const = 0;
    virtual std::size_t connections_max() const = 0;
    /// A moment; 0 without TLS.
    virtual std::int64_t certificate_end() const = 0;

    virtual void log_run(std::string_view event, reported_run const& entry) = 0;
    virtual void log_alert(alert const& changed) = 0;
    virtual void log_lock_wait(session_row const& waiter, std::string_view lock, std::string_view blockers,
                               std::int64_t waited_us) = 0;

protected:
    ~server_facts() = default;
};

/// Thread-safe.
class records {
public:
    explicit records(std::string const& directory) : audit(directory) {}

    statement_statistics statements;
    recent<reported_run> slow_runs{500}, spans{4096};
    scan_evidence large_scans;
    recent<history_point> history{history_length};
    recent<session_sample> samples{50'000};
    alert_board alerts;
    audit_log audit;
    std::atomic<bool> disk_refuses_commits{false};  ///< until one succeeds, or none has failed for a while

    template <class Change>
    void change_troubles(Change const& change) {
        std::lock_guard const hold(troubles_mutex_);
        change(troubles_);
    }
    trouble_counts troubles() const {
        std::lock_guard const hold(troubles_mutex_);
        return troubles_;
    }
    void note(mvcc::background_event const& event) {
        std::lock_guard const hold(troubles_mutex_);
        auto& task = troubles_.tasks.at(static_cast<std::size_t>(event.task));
        task.failures = event.failure ? task.failures + 1 : 0;
        task.refuses_writes = event.failure && event.writes_refused;
    }
    void note(cluster::replica_event const& event) {
        using kind = cluster::replica_event::kind;
        if (event.what != kind::leads && event.what != kind::follows) return;
        std::lock_guard const hold(troubles_mutex_);
        troubles_.leader_changes += troubles_.leader != 0 && troubles_.leader != event.node;
        troubles_.leader = event.node;
    }

    /// Returns false while another server over the same directory is attached.
    bool attach(server_facts& server) {
        std::lock_guard const hold(server_mutex_);
        if (server_ == nullptr) server_ = &server;
        return server_ == &server;
    }
    void detach(server_facts& server) {
        std::lock_guard const hold(server_mutex_);
        if (server_ == &server) server_ = nullptr;
    }
    /// Calls `use` with the server, if there is one.
    template <class Use>
    void tell(Use const& use) {
        std::lock_guard const hold(server_mutex_);
        if (server_ != nullptr) use(*server_);
    }

private:
    mutable std::mutex troubles_mutex_, server_mutex_;
    trouble_counts troubles_;
    server_facts* server_ = nullptr;
};

}  // namespace phantomdb::sql::monitor
