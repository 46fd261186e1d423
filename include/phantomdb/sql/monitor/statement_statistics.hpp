/// @file Defines `statement_statistics`: calls, rows and times of each statement. Behind pg_stat_statements.
#pragma once

#include <phantomdb/sql/monitor/duration_histogram.hpp>
#include <phantomdb/sql/session/session_watch.hpp>

#include <compare>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

namespace phantomdb::sql::monitor {

struct statement_key {
    std::int64_t id = 0;
    std::uint32_t role = 0, database = 0;

    /// In `pattern`, 0 stands for any.
    bool matches(statement_key const& pattern) const {
        return (pattern.id == 0 || pattern.id == id) && (pattern.role == 0 || pattern.role == role) &&
               (pattern.database == 0 || pattern.database == database);
    }
    friend auto operator<=>(statement_key const&, statement_key const&) = default;
};

/// Of the runs that succeeded, but for `errors`.
struct statement_figures {
    std::shared_ptr<statement_identity const> identity;
    std::uint64_t errors = 0, rows = 0, hits = 0, reads = 0;
    std::int64_t min_ns = 0, max_ns = 0, first_call = 0, last_call = 0;
    double squares_ms = 0;
    duration_histogram durations;
};

/// Thread-safe. Sessions hand in their runs in batches: `collect_runs` (activity.hpp) fetches what they still hold.
class statement_statistics {
public:
    static constexpr std::size_t most_statements = 5000;

    /// Of all statements, failed ones too; `reset` leaves the histograms.
    struct summary {
        std::array<duration_histogram, statement_kind_names.size()> by_kind;
        duration_histogram commits;
        std::uint64_t evictions = 0;
        std::int64_t reset_at = moment_now();
    };

    void add(std::uint32_t database, std::span<finished_run const> runs);
    void reset(statement_key const& pattern);

    std::vector<std::pair<statement_key, statement_figures>> all() const;
    /// Without an identity if the statement is not known.
    statement_figures of(statement_key const& key) const;
    summary totals() const;

private:
    statement_figures& entry_for(std::uint32_t database, finished_run const& run);
    void evict();

    mutable std::mutex mutex_;
    std::map<statement_key, statement_figures> entries_;
    summary totals_;
};

}  // namespace phantomdb::sql::monitor
