/// @file Defines how the goals of a cluster are stored and changed. Private to the library.
///
/// They are records of the store, so a change commits with its transaction, and reaches other nodes, images and restarts as rows do.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/instance/configuration.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

class session_core;

inline std::string cluster_record_key(std::string_view name) {
    std::string key;
    schema::append_id(key, schema::cluster_goals_id);
    return key.append(name);
}
inline std::string goals_key() { return cluster_record_key("goals"); }

// Releases that do not know the following records never look at their keys.

inline std::string groups_goal_key() { return cluster_record_key("groups"); }
inline constexpr std::uint32_t automatic_groups = 0;

/// A cluster has this record unless an older release founded it.
struct founding_record {
    raft::node_id first_node = raft::nobody;  ///< It is the single server that brought its database, if one did.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & first_node;
    }
};
inline std::string founding_key() { return cluster_record_key("founding"); }

/// Returns `raft::nobody` for a cluster that began with empty directories.
template <class View>
raft::node_id read_first_node(View const& view) {
    auto const record = view.get(founding_key());
    return record ? codec::unpack<founding_record>(*record).first_node : raft::nobody;
}

/// Changes the defaults of a node's settings to those that its cluster was founded with.
template <class View>
void adopt_cluster_defaults(configuration& settings, View const& view) {
    if (view.get(founding_key())) settings.set_default("phantomdb.on_follower", "serve");
}

template <class View>
cluster::placement_goals read_goals(View const& view) {
    auto const record = view.get(goals_key());
    auto goals = record ? codec::unpack<cluster::placement_goals>(*record) : cluster::placement_goals{};
    if (auto const groups = view.get(groups_goal_key())) goals.groups = codec::unpack<std::uint32_t>(*groups);
    if (goals.copies && !goals.groups) goals.groups = automatic_groups;  // Only groups can meet that goal.
    goals.avoids_two_voters = read_first_node(view) != raft::nobody;
    return goals;
}

/// Returns whether the goals ask for every table to leave the root group.
inline bool places_all_tables(cluster::placement_goals const& goals) {
    return goals.groups > 1U || (goals.copies && goals.groups == automatic_groups);
}

// For a superuser's session on a node. 25006 where it cannot write, 55000 while a member is of a version without goals.

/// Without a value, the goal has its default again. 42704 for an unknown goal, 22023 for a wrong value. Warns of a goal that the
/// present members cannot meet.
void set_goal(session_core& session, std::string_view name, std::optional<std::string_view> value);
/// 42704 where there is no such node, 55000 where stopping it would cost the majority.
void drain_node(session_core& session, raft::node_id number);
void undrain_node(session_core& session, raft::node_id number);

}  // namespace phantomdb::sql
