/// @file Defines `group_id`, the number of a Raft group.
#pragma once

#include <cstdint>

namespace phantomdb::cluster {

using group_id = std::uint32_t;
/// Every node has a replica of this group. It stores the catalog, the map and all objects that are not placed.
inline constexpr group_id root_group = 0;

}  // namespace phantomdb::cluster
