/// @file Derives from the catalog what the rebalancer should do with existing tables. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/shard_plan.hpp>
#include <phantomdb/schema/catalog.hpp>

#include <vector>

namespace phantomdb::sql {

/// Returns the tables that may be placed. A table keeps its rule in `map` as long as that serves its definition.
std::vector<cluster::wanted_table> wanted_tables(schema::catalog const& catalog, cluster::group_map const& map);

/// Returns the homes of the regions that have a group in `map`.
std::vector<cluster::region_span> region_homes(cluster::group_map const& map);

}  // namespace phantomdb::sql
