/// @file Defines `work_report`: long work on a table's storage, as other sessions see it. Private to the library.
#pragma once

#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// Shows work in the pg_stat_progress_… view of its kind for as long as it lives. It hides an outer one of its session.
class work_report {
public:
    /// `index`: the one that it is about, where it is about one.
    work_report(session_context& session, maintenance_work::kind what, schema::object_id table,
                schema::object_id index = 0)
        : session_(session) {
        std::lock_guard hold(session_.shared.sessions_mutex);
        outer_ = session_.shared.work.extract(session_.number());
        session_.shared.work[session_.number()] = {.database = session_.options.database,
                                                   .what = what,
                                                   .table = table,
                                                   .index = index,
                                                   .role = session_.authorization.session_role};
    }
    ~work_report() {
        std::lock_guard hold(session_.shared.sessions_mutex);
        session_.shared.work.erase(session_.number());
        session_.shared.work.insert(std::move(outer_));
    }
    work_report(work_report const&) = delete;
    work_report& operator=(work_report const&) = delete;

    /// The table is done, or an index of it; the turn is this one's.
    void next_index(schema::object_id index) {
        counts_ = false;  // what is shown are the table's keys
        std::lock_guard hold(session_.shared.sessions_mutex);
        maintenance_work& shown = session_.shared.work[session_.number()];
        if (shown.index != 0) ++shown.indexes_done;
        shown.index = index;
    }

    /// Of keys. Looks at the session's interrupt, too: such work can be cancelled.
    void at(std::uint64_t done, std::uint64_t total, bool is_loading = false) {
        session_.cancel.check();
        if (!counts_) return;
        std::lock_guard hold(session_.shared.sessions_mutex);
        maintenance_work& shown = session_.shared.work[session_.number()];
        shown.done = done;
        shown.is_loading = is_loading;
        shown.total = std::max(done, total);
    }
    /// `more_bytes` counts from the previous call.
    void copied(std::uint64_t more_bytes, std::uint64_t rows, std::uint64_t excluded_rows) {
        std::lock_guard hold(session_.shared.sessions_mutex);
        maintenance_work& shown = session_.shared.work[session_.number()];
        shown.bytes += more_bytes;
        shown.done = rows;
        shown.total = rows + excluded_rows;
    }
    mvcc::move_progress progress() {
        return [this](std::uint64_t done, std::uint64_t total) { at(done, total); };
    }

private:
    session_context& session_;
    bool counts_ = true;
    decltype(instance::shared_state::work)::node_type outer_;
};

}  // namespace phantomdb::sql
