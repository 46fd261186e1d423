/// @file Lets a node read a table with `place = 'everywhere'` from its own root replica, without asking the root group.
///
/// Such a table gets a *mark* in the root group. A commit that writes a marked table raises the schema version in every
/// group, as DDL does. A root snapshot with the version that the leader of any group reports is therefore up to date for
/// all marked tables. The mark is set under the table's exclusive lock, so that no writer can miss it.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/cluster/groups/node.hpp>

#include <cstdint>
#include <set>
#include <string>

namespace phantomdb::cluster {

inline std::string everywhere_key(std::uint32_t table) {
    return group_key(group_key_kind::everywhere) + storage::object_prefix(table);
}

/// Returns whether the newest state of this node's root replica has a mark for `object`.
bool is_marked_everywhere(group_node const& node, std::uint32_t object);
bool writes_everywhere_table(group_node const& node, storage::write_batch const& batch);

/// Marks these tables and no others. Returns false if some are in use, so that it must be called again.
bool mark_everywhere_tables(group_node& node, std::set<std::uint32_t> tables);

}  // namespace phantomdb::cluster
