/// @file Defines `plan_groups`, which decides which Raft groups exist, where their replicas are, and which node should
/// lead each. It is a pure function. sql/shards/group_placer.hpp calls it on the root group's leader.
///
/// 1. Groups are added or marked as surplus until their number is right. Each region that is asked for has one more.
/// 2. A group is ready once it has a leader. A surplus group is removed once it is empty and nobody reads its past.
/// 3. The replicas of a group without a leader stay as they are, because they may be the only copies of its rows.
/// 4. A lost replica, or one on a node that drains or is overdue, is replaced as soon as another node can take it.
/// 5. Replicas move to survive the loss of a failure domain, then to be in their region, and then to even out the nodes.
/// 6. Leaders are in their region, and are spread evenly. Of two equal nodes, the root group's leader leads fewer.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/cluster/groups/map.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// They are ordered from best to worst.
enum class node_state : std::uint8_t {
    ready,    ///< It is reachable, and has nearly all of the log.
    slow,     ///< It lags, or was unreachable for a moment. It keeps its replicas, but gets no new ones.
    silent,   ///< It is unreachable, but its replicas still count.
    overdue,  ///< It has been unreachable for longer than `replace_after`.
    gone,     ///< It will never return with its rows.
};

struct node_picture {
    raft::node_id node = raft::nobody;
    place where{};
    node_state state = node_state::ready;
    bool is_draining = false;

    friend bool operator==(node_picture const&, node_picture const&) = default;
};

using group_records = std::map<group_id, group_record>;

/// The Raft IDs of a group's members, as a leader without a change under way has reported them.
struct final_members {
    std::set<raft::node_id> members, voters;

    friend bool operator==(final_members const&, final_members const&) = default;
};

struct group_facts {
    bool has_leader = false;
    bool is_unused = false;               ///< It has no shards, and no open snapshot can read those that it had.
    bool is_pinned = false;               ///< A user has placed one of its shards, so it moves only to meet a goal.
    raft::node_id leader = raft::nobody;  ///< This is the node that leads.
    std::optional<final_members> actual{};
    std::set<raft::node_id> lost{};  ///< The replicas with these Raft IDs have lost their files.
    /// The nodes of these replicas have returned with a new ID, and have reported that they lack them.
    std::set<raft::node_id> missing{};
    std::set<raft::node_id> retained{};  ///< These stay after they have left the group, because snapshots read them.
    /// Maps each replica that has reported to the voters that it knows.
    std::map<raft::node_id, std::set<raft::node_id>> known_voters{};
    raft::node_id rebuilt_from = raft::nobody;  ///< This replica is the survivor of an unfinished rebuild.

    friend bool operator==(group_facts const&, group_facts const&) = default;
};

struct groups_state {
    /// A node that is missing counts as `gone`. So does one that is being removed, although it may still run.
    std::vector<node_picture> nodes;
    raft::node_id root_leader = raft::nobody;
    placement_goals goals;
    group_records groups;
    std::map<group_id, group_facts> facts;

    std::size_t wanted_groups = 0;  ///< It does not count the root group, or the groups of regions.
    std::set<std::string> regions;  ///< Each of these should have a group.
    group_id last_group = 0;        ///< No number is used twice.
    bool may_change_ready = true;   ///< Without it, no group becomes ready and no ready group is removed.

    friend bool operator==(groups_state const&, groups_state const&) = default;
};

/// Returns how many replicas a group should have if `nodes` nodes can take one. The goal `copies = 2` gives three,
/// because a Raft group of two stops when either of them fails.
std::size_t wanted_replicas(placement_goals const& goals, std::size_t nodes);

/// Returns the nodes of those replicas that should vote.
std::set<raft::node_id> voting_nodes(group_record const& record);

/// Makes the replicas on these nodes the voters. A node that is leaving keeps its replica if it is chosen again. One
/// whose replica is in `replaced` gets a new one.
void set_voting_nodes(group_record& record, std::set<raft::node_id> const& nodes,
                      std::set<raft::node_id> const& replaced);

/// Returns the records that should replace `picture.groups`. They are equal if there is nothing to do now.
group_records plan_groups(groups_state const& picture);

}  // namespace phantomdb::cluster
