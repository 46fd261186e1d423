/// @file Defines what a schema change needs in a cluster, whether SQL or a migration makes it. Private to the library.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/instance_state.hpp>

#include <string>

namespace phantomdb::sql::ddl {

/// Throws `object_not_in_prerequisite_state` while a connected node runs an older version of PhantomDB.
inline void require_upgraded_nodes(cluster::replica const& replica) {
    auto const node = replica.outdated_node();
    if (node == raft::nobody) return;
    throw error(errc::object_not_in_prerequisite_state, "cannot change the schema while the cluster is being upgraded")
        .with_detail("Node " + std::to_string(node) + " is of an older version, which could not read the change.")
        .with_hint("Upgrade that node, or stop it until it is upgraded.");
}

/// Adds the new tables and indexes among `changes` to the shard map of a node, and removes the dropped ones.
/// sql/shards/table_places.ipp has the definition.
void update_shard_map(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& before,
                      schema::catalog const& after, schema::changed_objects const& changes);

}  // namespace phantomdb::sql::ddl
