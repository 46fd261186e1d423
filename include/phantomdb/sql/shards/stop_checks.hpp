/// @file Answers whether a node of a cluster may be stopped. Private to the library.
#pragma once

#include <phantomdb/raft/ids.hpp>
#include <phantomdb/sql/instance.hpp>

#include <map>
#include <string>

namespace phantomdb::sql {

/// Returns the reason why each member must keep running, by its number. The reason is empty if all Raft groups keep a
/// majority without that one node. The call asks all nodes, and takes about two seconds at most.
std::map<raft::node_id, std::string> check_stops(instance::shared_state& node);

}  // namespace phantomdb::sql
