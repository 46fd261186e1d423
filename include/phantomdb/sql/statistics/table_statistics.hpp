/// @file Defines `table_statistics`: the samples of tables that all sessions plan with.
///
/// Nothing of it is stored: a sample is taken when a plan depends on it and enough of the table has changed since the last one.
/// So each node of a cluster, and a restored backup, has statistics of its own. Each counts the changes that reach its store.
#pragma once

#include <phantomdb/mvcc/change_counts.hpp>
#include <phantomdb/sql/statistics/column_statistics.hpp>
#include <phantomdb/sql/statistics/row_sample.hpp>

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <vector>

namespace phantomdb::sql {

class session_context;
class session_core;

/// A table as it was when it was sampled. Immutable once made; any thread.
struct table_sample {
    std::shared_ptr<schema::table_descriptor const> table;
    std::size_t target = 0;                                         ///< most common values and buckets of a column
    std::uint64_t rows = 0;                                         ///< that it had
    std::uint64_t looked_at = 0;                                    ///< of those
    std::uint64_t changes = 0;                                      ///< `counts->writes` then
    std::vector<std::shared_ptr<column_statistics const>> columns;  ///< shared with plans, which may outlive the sample
    row_sample kept;        ///< the rows that conditions are tried on, `thinned`
    std::size_t bytes = 0;  ///< of memory, about
    std::shared_ptr<mvcc::change_counts::object_counts const> counts;
    std::uint64_t analyses = 0;  ///< `counts->notices` then
    bool is_of_analyze = false;
    /// Taken from a transaction's old snapshot, so it may lack what `changes` and `analyses` count. It serves only those sessions that
    /// cannot read newer rows either.
    bool is_provisional = false;
};

/// Keeps up to 128 MiB of samples; those that were used longest ago keep fewer rows, and then go. Thread-safe.
class table_statistics {
public:
    using sample = std::shared_ptr<table_sample const>;

    /// The known sample of a table if it is recent enough by the session's settings, else a new one. `view`: the committed rows.
    /// While another session takes a new one, the known one serves, unless the table was altered.
    sample of(session_core const& session, schema::table_layout const& layout, exec::sql_view const& view);
    /// ANALYZE: a new sample, of eight times as many rows. Statements that were planned before are planned anew. The leader of a cluster
    /// has the other nodes do the same when they next need the sample.
    sample renew(session_core& session, schema::table_layout const& layout, exec::sql_view const& view);
    /// For views: as `of`, but only changed rows cause a new sample. Null for a small table that nobody has asked about.
    sample shown(session_core const& session, schema::table_layout const& layout, exec::sql_view const& view);
    /// What is known now; null where nobody has asked.
    sample known(schema::object_id table) const;
    /// Grows with `renew`. With that of the leader it grows twice: when the notice arrives, and when the new sample is kept.
    std::uint64_t version(mvcc::change_counts const& changes) const {
        return version_.load(std::memory_order_relaxed) + changes.notices();
    }

private:
    struct entry {
        sample content;
        std::int64_t last_use = 0;  ///< by the sessions' clock
    };

    class claim;

    sample use(schema::object_id table, std::int64_t now);
    void make_room(std::size_t wanted_bytes);
    /// The caller holds the mutex.
    void keep(sample const& newest, std::int64_t now);

    mutable std::mutex mutex_;
    std::map<schema::object_id, entry> samples_;
    std::set<schema::object_id> claimed_;  // the tables that are being sampled
    std::atomic<std::uint64_t> version_{0};
};

/// Whether the session's role may itself read these columns, and so learn from statistics what they hold. A view lends no such right.
bool may_see_values(session_context const& session, schema::object_id table, std::vector<std::int16_t> columns);

}  // namespace phantomdb::sql
