/// @file Derives from the catalog how a table or an index is divided among Raft groups. Private to the library.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/schema/catalog.hpp>

#include <optional>
#include <vector>

namespace phantomdb::sql {

/// Returns nothing for an object that is not placed.
using rule_finder = function_ref<std::optional<cluster::object_rule>(schema::object_id)>;

/// Temporary tables and those that are everywhere stay in the root group.
bool may_be_placed(schema::table_descriptor const& table);

/// The shard key is `shard_by`, or else the primary key, or else the row number. A table joins the family of the table
/// that `beside` names, or of its parent, if that one is placed by a prefix of this key. Otherwise it founds a family.
cluster::object_rule rule_for_table(schema::catalog const& catalog, schema::table_descriptor const& table,
                                    rule_finder rule_of);

/// An index that begins with its table's shard key joins the table's family. Another one founds a family, and its shard
/// key is its first column if it is ordered by columns, or else its whole key.
cluster::object_rule rule_for_index(schema::table_descriptor const& table, cluster::object_rule const& table_rule,
                                    schema::index_descriptor const& index);

/// Returns the groups that take new shards of a region, or with an empty `region` those that take any shard.
std::vector<cluster::group_id> open_groups(cluster::group_map const& map, std::string const& region = {});

/// Returns the shards of an empty family, which still need numbers and generations. They are hashed over
/// `open_groups(map)`, which is not empty. With `by_region`, the homes of each region that has a group go there.
std::vector<cluster::group_shard> first_shards(cluster::group_map const& map, schema::object_id family, bool by_region);

}  // namespace phantomdb::sql
