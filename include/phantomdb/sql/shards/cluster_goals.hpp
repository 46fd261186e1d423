/// @file Defines how the goals of a cluster are stored and changed. Private to the library.
///
/// They are one record of the store, so a change commits with its transaction, and reaches other nodes, images and restarts as rows do.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

class session_core;

inline std::string goals_key() {
    std::string key;
    schema::append_id(key, schema::cluster_goals_id);
    return key + "goals";
}

template <class View>
cluster::placement_goals read_goals(View const& view) {
    auto const record = view.get(goals_key());
    return record ? codec::unpack<cluster::placement_goals>(*record) : cluster::placement_goals{};
}

// For a superuser's session on a node. 25006 where it cannot write, 55000 while a member is of a version without goals.

/// Without a value, the goal has its default again. 42704 for an unknown goal, 22023 for a wrong value. Warns of a goal that the
/// present members cannot meet.
void set_goal(session_core& session, std::string_view name, std::optional<std::string_view> value);
/// 42704 where there is no such node, 55000 where stopping it would cost the majority.
void drain_node(session_core& session, raft::node_id number);
void undrain_node(session_core& session, raft::node_id number);

}  // namespace phantomdb::sql
