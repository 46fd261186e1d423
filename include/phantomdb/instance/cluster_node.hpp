/// @file Defines `cluster_node`, through which the typed API reaches the cluster of its directory. Private to the library.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>

namespace phantomdb {

/// The SQL library implements this interface. The engine of a node owns the object together with its `sql_part`, and
/// destroys the object first, while the replica still runs. It is thread-safe.
class cluster_node {
public:
    cluster_node() = default;
    cluster_node(cluster_node const&) = delete;
    cluster_node& operator=(cluster_node const&) = delete;
    virtual ~cluster_node() = default;

    /// Returns true if `open_options::cluster` opened the node. Otherwise typed transactions write only on the leader.
    virtual bool writes_anywhere() const = 0;
    /// Returns the options with which a typed transaction begins on this node.
    virtual mvcc::transaction_options route(mvcc::transaction_options options) const = 0;
    /// Adds to a transaction what the cluster needs for its schema change, such as the entries of the shard map.
    virtual void prepare_schema_change(exec::sql_transaction& transaction, schema::catalog const& next,
                                       exec::own_definitions const& changes) const = 0;
    /// See the members of the same names in cluster/groups/transaction.hpp. The transaction has `groups()`.
    virtual void defer_table_locks(exec::sql_transaction& transaction, bool defers) const = 0;
    virtual void take_table_locks(exec::sql_transaction& transaction) const = 0;
};

/// Returns true if the typed transactions of this directory lock and commit through whichever node is the leader.
inline bool typed_writes_anywhere(data_directory::engine const& parts) {
    auto const* const node = parts.node.get();
    return node != nullptr && node->writes_anywhere();
}

}  // namespace phantomdb
