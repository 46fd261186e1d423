/// @file Defines the rule for whether a Raft group can do without a node. The functions are pure.
#pragma once

#include <phantomdb/cluster/groups/group_id.hpp>
#include <phantomdb/cluster/incarnation.hpp>

#include <algorithm>
#include <set>
#include <string>

namespace phantomdb::cluster {

/// All IDs are Raft IDs of the group.
struct group_quorum {
    group_id group = root_group;
    bool has_leader = false;
    std::set<raft::node_id> voters{};
    std::set<raft::node_id> joining{};  ///< These may become voters at any moment.
    std::set<raft::node_id> healthy{};  ///< These replicas run, have caught up, and are not being stopped.
};

/// Returns an empty string if the group keeps a healthy majority without the node with this number.
inline std::string why_group_needs(group_quorum const& quorum, raft::node_id number) {
    std::set<raft::node_id> all = quorum.voters;
    all.insert(quorum.joining.begin(), quorum.joining.end());
    if (std::ranges::count(all, number, number_of) == 0) return {};

    std::string const group =
        quorum.group == root_group ? "The root Raft group" : "Raft group " + std::to_string(quorum.group);
    if (!quorum.has_leader) return group + " has no leader.";
    auto const remains = [&](raft::node_id id) { return number_of(id) != number && quorum.healthy.contains(id); };
    auto const has_majority = [&](std::set<raft::node_id> const& ids) {
        return 2 * std::ranges::count_if(ids, remains) > std::ssize(ids);
    };
    if (has_majority(quorum.voters) && has_majority(all)) return {};

    auto const missing =
        std::ranges::find_if(all, [&](raft::node_id id) { return number_of(id) != number && !remains(id); });
    if (missing == all.end()) return group + " would lose its majority, because it has too few voters.";
    return group + " would lose its majority, because its replica on node " + std::to_string(number_of(*missing)) +
           " is down or is still catching up.";
}

}  // namespace phantomdb::cluster
