/// @file Declares the SQL functions that plan and run a rebuild (cluster/groups/rebuild.hpp). Private to the library.
#pragma once

#include <phantomdb/raft/ids.hpp>

#include <set>
#include <string>

namespace phantomdb::sql {

class session_core;

/// Returns what `rebuild_groups` would do, as lines of text.
std::string describe_rebuild(session_core& session);

/// Returns what may be missing, as lines of text. The session's node must lead the root group, and a rollback of its
/// transaction undoes nothing. Throws `object_not_in_prerequisite_state` unless `lost_nodes` has the numbers of all
/// absent nodes of those groups, and of no running node.
std::string rebuild_groups(session_core& session, std::set<raft::node_id> const& lost_nodes);

}  // namespace phantomdb::sql
