/// @file Fills the `pg_stat_progress_…` views. Private to the library.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/activity.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

namespace phantomdb::sql {

template <class Show>
void each_work(system_rows& rows, std::initializer_list<maintenance_work::kind> kinds, Show const& show) {
    std::lock_guard hold(rows.session.shared.sessions_mutex);
    for (auto const& [number, one] : rows.session.shared.work) {
        if (std::find(kinds.begin(), kinds.end(), one.what) == kinds.end()) continue;
        auto const* database = rows.catalog.find_database(one.database);
        if (monitor::sees_role(rows.session, one.role)) show(number, database ? database->id : 0u, one);
        else rows.add(number, database ? database->id : 0u, one.database);
    }
}

/// A move to another storage engine rewrites the table, so it is reported like CLUSTER in PostgreSQL.
inline void fill_progress_cluster(system_rows& rows) {
    using kind = maintenance_work::kind;
    each_work(rows, {kind::move, kind::vacuum_full, kind::rewrite},
              [&](std::int32_t number, auto database, maintenance_work const& one) {
                  bool const moves = one.what == kind::move, index = one.index != 0;
                  rows.add(number, database, one.database, one.table,
                           one.what == kind::rewrite ? "ALTER TABLE"
                           : !moves                  ? "VACUUM FULL"
                           : index                   ? "ALTER INDEX SET ACCESS METHOD"
                                                     : "ALTER TABLE SET ACCESS METHOD",
                           index ? "rebuilding index" : "writing new heap", one.index, one.done, one.done, one.total,
                           one.done, one.indexes_done);
              });
}

/// Counts keys where PostgreSQL counts blocks. Old versions go one by one as they are met, so there is no list of dead ones.
inline void fill_progress_vacuum(system_rows& rows) {
    each_work(
        rows, {maintenance_work::kind::vacuum}, [&](std::int32_t number, auto database, maintenance_work const& one) {
            rows.add(number, database, one.database, one.table, one.index != 0 ? "vacuuming indexes" : "vacuuming heap",
                     one.total, one.done, one.done, one.indexes_done, 0, 0);
        });
}

inline void fill_progress_copy(system_rows& rows) {
    using kind = maintenance_work::kind;
    each_work(
        rows, {kind::copy_from, kind::copy_to}, [&](std::int32_t number, auto database, maintenance_work const& one) {
            rows.add(number, database, one.database, one.table, one.what == kind::copy_from ? "COPY FROM" : "COPY TO",
                     "PIPE", one.bytes, 0, one.done, one.total - one.done);
        });
}

inline void fill_progress_create_index(system_rows& rows) {
    each_work(rows,
              {maintenance_work::kind::create_index, maintenance_work::kind::create_index_concurrently,
               maintenance_work::kind::reindex_concurrently},
              [&](std::int32_t number, auto database, maintenance_work const& one) {
                  rows.add(number, database, one.database, one.table, one.index,
                           one.what == maintenance_work::kind::create_index           ? "CREATE INDEX"
                           : one.what == maintenance_work::kind::reindex_concurrently ? "REINDEX CONCURRENTLY"
                                                                                      : "CREATE INDEX CONCURRENTLY",
                           one.is_loading ? "building index: loading tuples in tree" : "building index", 0, 0, 0, 0, 0,
                           one.total, one.done, 0, 0);
              });
}

}  // namespace phantomdb::sql
