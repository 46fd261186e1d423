/// @file Defines `cluster_node`, through which the typed API reaches the cluster of its directory. Private to the library.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>

#include <memory>
#include <utility>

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

    /// Returns null for a directory that is not a node, and for a simulated node.
    static cluster_node const* of(data_directory::engine const& parts) {
        // Only a node's `sql_part` is constant, so that of another directory must not be read here.
        auto const* const holder = parts.group.await_reads ? std::get_deleter<owner>(parts.sql_part) : nullptr;
        return holder != nullptr ? holder->node.get() : nullptr;
    }
    /// Makes `of` return `node`. No other thread may have the directory yet.
    static void install(data_directory::engine& parts, std::unique_ptr<cluster_node> node) {
        parts.sql_part = std::shared_ptr<void>(parts.sql_part.get(), owner{parts.sql_part, std::move(node)});
    }

private:
    struct owner {
        std::shared_ptr<void> sql_part;
        std::unique_ptr<cluster_node> node;

        void operator()(void*) {
            node.reset();
            sql_part.reset();
        }
    };
};

/// Returns true if the typed transactions of this directory lock and commit through whichever node is the leader.
inline bool typed_writes_anywhere(data_directory::engine const& parts) {
    auto const* const node = cluster_node::of(parts);
    return node != nullptr && node->writes_anywhere();
}

}  // namespace phantomdb
