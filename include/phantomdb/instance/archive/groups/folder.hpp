/// @file Defines how a node remembers the folder of its cluster's WAL archive, and how that folder names its cluster.
#pragma once

#include <string>

namespace phantomdb::log_archive {

/// Does what `choose` does. If the directory is a node's, or `becomes_node`, the folder is a cluster's archive, which the
/// nodes share. Throws `lock_file_exists` while the directory is open, and `duplicate_file` if the folder holds other files.
void choose_for_server(std::string const& directory, std::string const& folder, bool becomes_node = false);

/// Returns an empty string if the node does not archive.
std::string folder_of_node(std::string const& directory);

/// Throws `feature_not_supported` for an archive of a later format.
bool is_cluster_archive(std::string const& folder);

/// Returns an empty string if no cluster has written to the folder yet.
std::string identity_of_archive(std::string const& folder);

/// Gives an unused archive to the cluster. Throws `object_not_in_prerequisite_state` if it is missing or another's.
void claim_archive(std::string const& folder, std::string const& identity);

}  // namespace phantomdb::log_archive
