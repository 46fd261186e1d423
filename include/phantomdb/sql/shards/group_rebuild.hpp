/// @file Rebuilds the Raft groups that have lost their majority from their most current surviving replicas. Private to
/// the library.
///
/// 1. The root group records each survivor, which *fences* all other replicas. The lost nodes leave the cluster.
/// 2. The leases of the fenced replicas run out (cluster/groups/replica_fence.hpp).
/// 3. The root group records the outcomes that a survivor may lack, from the logs of the other groups.
/// 4. Each survivor becomes its group's only voter. The group then gets new replicas as usual.
/// 5. The groups get the shards of the map again (shard_salvage.hpp, rebuild_repair.hpp).
/// 6. The logs show which commits in several groups are now incomplete.
///
/// Each step can be repeated, so another call continues an interrupted one.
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
