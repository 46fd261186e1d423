/// @file Defines the initializer that enables `open_options::cluster` in every program that includes this header.
#pragma once

namespace phantomdb::detail {

bool offer_cluster_nodes();
inline bool const cluster_nodes_are_offered = offer_cluster_nodes();

}  // namespace phantomdb::detail
