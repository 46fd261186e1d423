/// @file Defines the SQL functions about shards; docs/operations/shards.md says what they do. Private to the library.
///
/// For a session on a node. Changes are part of its transaction, which has the map locked from then on. They wait up to
/// `phantomdb.cluster_timeout` for a table that is about to get shards, and otherwise fail with 55000 if it has none.
#pragma once

#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/raft/ids.hpp>
#include <phantomdb/schema/descriptor.hpp>

#include <cstdint>
#include <optional>
#include <span>

namespace phantomdb::sql {

class session_context;
class session_core;

/// The first columns of a key of a table or an index, each as text.
struct written_key {
    schema::object_id relation = 0;
    std::span<nullable_datum const> values;
    exec::call_context& context;
};

/// Returns nothing for a table that stays in the root group. Needs the right to read the table.
std::optional<std::uint64_t> shard_of_key(session_core& session, written_key const& key);

// For superusers.

/// Returns the shard that begins at the key.
std::uint64_t split_shard(session_core& session, written_key const& key);
void move_shard(session_core& session, std::uint64_t shard, raft::node_id from, raft::node_id to);
void unpin_shard(session_core& session, std::uint64_t shard);
void reset_lost_shard(session_core& session, std::uint64_t shard);
/// Throws 55000 if a shard cannot do without the node, and that loss is not accepted.
void require_removable(session_context& session, raft::node_id number, bool accepts_loss);

}  // namespace phantomdb::sql
