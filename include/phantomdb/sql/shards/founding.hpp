/// @file Defines the first commit of a new cluster, and how a stopped single server becomes a cluster's first node.
#pragma once

#include <phantomdb/cluster/options.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <string>

namespace phantomdb::sql {

/// Erases what a cluster stores about its nodes, shards and Raft groups, for a database that has all rows in `shard`.
/// The goals stay, and so does the oracle's bound, so that times keep rising.
void erase_former_cluster(mvcc::local_shard& shard);

/// Commits the defaults of a new cluster. `first_node` is the node that brings a database, or `raft::nobody`.
/// A single server ignores these records.
void commit_founding(mvcc::local_shard& shard, raft::node_id first_node);

/// Throws `feature_not_supported` if the directory archives its WAL.
void refuse_archiving_node(std::string const& directory);

/// Returns whether `directory` holds a database and is not a node's.
bool holds_single_server(std::string const& directory);

/// Makes a single server's directory, which nobody has open, that of a cluster's first node (cluster/first_node.hpp).
/// After an error or a crash, it is either still a single server's or a complete node's.
void convert_to_first_node(std::string const& directory, cluster::cluster_options const& options);

}  // namespace phantomdb::sql
