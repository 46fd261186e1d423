/// @file Defines the hook through which `open` starts a cluster node. server/program_node.hpp sets it.
#pragma once

#include <phantomdb/database/open_options.hpp>
#include <phantomdb/instance/data_directory.hpp>

#include <memory>
#include <string>

namespace phantomdb::detail {

using node_opener = std::shared_ptr<data_directory> (*)(std::string const& directory, node_options const& options);

/// It is null in programs without <phantomdb/sql.hpp>.
inline constinit node_opener open_cluster_node = nullptr;

}  // namespace phantomdb::detail
