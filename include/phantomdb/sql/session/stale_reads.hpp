/// @file Defines how `phantomdb.read_consistency` and `phantomdb.max_staleness` work with several Raft groups.
///
/// Only the oracle can give a time at which all groups agree. So a stale read must stay in the root group or, with
/// `local`, in one group that has a replica on this node. Other statements read the rows as they are now. `salvage` gives
/// up that agreement, to rescue data without a majority.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql {

inline bool allows_stale_groups(session_context const& session) {
    return session.shared.shard->router() != nullptr &&
           (session.settings.active().reads_locally || session.settings.active().max_staleness_ms > 0);
}

inline bool skips_other_groups(session_context const& session) {
    return session.settings.show("phantomdb.read_consistency") == "salvage_partial";
}

/// Returns whether the query reads change feeds or the time of its snapshot.
bool reads_feeds(compiled_query const& query);

/// Lets a new view that nobody has read avoid the leaders, as far as the settings allow. Requires `allows_stale_groups`.
void allow_stale_rows(session_context const& session, exec::sql_view const& view);

/// Gives the session the snapshot for a query that writes nothing, unless it returns false. The catalog may be newer
/// afterwards. Requires `allows_stale_groups`.
bool take_stale_snapshot(session_core& session, compiled_query const& query);

/// Takes the snapshot for a query that writes nothing, in any cluster.
inline void see_group_or_replica(session_core& session, compiled_query const& query) {
    if (!allows_stale_groups(session)) session.see_group();
    else if (!take_stale_snapshot(session, query)) session.see_group(true);
}

/// Renews the catalog for a statement whose queries take their own snapshots. Requires `allows_stale_groups`.
void see_stale_catalog(session_core& session);

}  // namespace phantomdb::sql
