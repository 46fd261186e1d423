/// @file Turns a session's settings into the number of workers that its statements may use.
#pragma once

#include <phantomdb/env/worker_pool.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <algorithm>

namespace phantomdb::sql {

inline env::worker_quota worker_quota_of(session_context const& session, std::size_t per_team) {
    auto const& settings = session.settings.active();
    std::size_t const in_all = settings.forces_workers
                                   ? settings.workers_in_all
                                   : std::min(settings.workers_in_all, env::worker_pool::spare_processors());
    if (per_team == 0 || in_all == 0) return {};
    return {session.shared.workers.get(), per_team, in_all};
}

inline env::worker_quota query_workers(session_context const& session) {
    return worker_quota_of(session, session.settings.active().workers_per_query);
}

/// Index builds and COPY use these.
inline env::worker_quota maintenance_workers(session_context const& session) {
    return worker_quota_of(session, session.settings.active().maintenance_workers);
}

}  // namespace phantomdb::sql
