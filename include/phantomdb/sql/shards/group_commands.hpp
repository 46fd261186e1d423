/// @file Defines what the functions of sql/shards/commands.hpp do for the shards of Raft groups. Private to the library.
///
/// A change is part of the session's transaction. Until that ends, no other transaction commits DDL or changes the map.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/sql/shards/stored_objects.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace phantomdb::sql {

class session_context;
class session_core;

/// Returns the newest map, with the transaction's own changes.
std::shared_ptr<cluster::group_map const> own_group_map(session_context const& session);

/// Cuts all shards of the range that has `key`, and returns the key's shard. The key has `columns` values.
std::uint64_t split_group_shard(session_core& session, stored_object const& object, std::string const& key,
                                std::size_t columns);
/// Moves the shard to a group that has the wanted nodes or, if there is none, moves a replica of its group. `from` and `to` are the numbers of nodes.
void move_group_shard(session_core& session, std::uint64_t shard, raft::node_id from, raft::node_id to);
void unpin_group_shard(session_core& session, std::uint64_t shard);
/// Removes the shard's group, and gives all its shards, without their rows, to the root group.
void reset_lost_group_shard(session_core& session, std::uint64_t shard);

/// Waits until the node's replicas are replaced or, failing that, until the map no longer wants them and every group
/// has a majority without them. Throws `object_not_in_prerequisite_state` otherwise. With `accepts_loss`, a node that
/// is down may take groups with it.
void release_group_replicas(session_context& session, raft::node_id number, bool accepts_loss);

}  // namespace phantomdb::sql
