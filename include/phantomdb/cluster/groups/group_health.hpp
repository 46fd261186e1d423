/// @file Defines the states that `phantom.groups` shows for Raft groups.
#pragma once

#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/cluster/incarnation.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace phantomdb::cluster {

/// They are ordered from best to worst.
enum class group_health : std::uint8_t {
    ready,
    surplus,
    copying,
    draining,
    lacks_copies,
    starting,
    rebuilding,
    unreachable,
    lost
};

inline std::string_view name_of(group_health health) {
    constexpr std::array<std::string_view, 9> names{"ready",    "surplus",    "copying",     "draining", "lacks copies",
                                                    "starting", "rebuilding", "unreachable", "lost"};
    return names.at(static_cast<std::size_t>(health));
}

/// Returns the nodes whose replicas vote now, as far as that is known.
inline std::set<raft::node_id> holding_nodes(group_record const& record, group_facts const& facts) {
    std::set<raft::node_id> const* voters = facts.actual ? &facts.actual->voters : &record.voters;
    for (auto const& [id, known] : facts.known_voters) {
        if (!facts.actual && number_of(id) == number_of(facts.leader)) voters = &known;  // A change is under way.
    }
    std::set<raft::node_id> nodes;
    for (auto const& [id, node] : record.replicas) {
        if (voters->contains(id) && !facts.lost.contains(id)) nodes.insert(node);
    }
    return nodes;
}

/// Returns whether the group can never elect a leader again. While its members are changing, the record does not
/// have the voters, so each replica that is left must have reported too few of them.
inline bool is_lost(group_picture const& root, group_record const& record, group_facts const& facts) {
    auto const may_return = [&](auto const& replica) {
        member_picture const* const member = root.find(replica.second);
        // A node that has replaced only its root replica has a new ID, but still has the others.
        auto const may_have_it = [&](member_picture const& other) {
            return number_of(other.node) == number_of(replica.second) && !facts.missing.contains(replica.first);
        };
        return !facts.lost.contains(replica.first) && !record.retired.contains(replica.first) &&
               ((member != nullptr && member->is_heard) || std::ranges::any_of(root.members, may_have_it));
    };
    auto const left = static_cast<std::size_t>(std::ranges::count_if(record.replicas, may_return));
    if (!record.has_leaving_members()) return 2 * left <= record.voters.size();
    auto const may_be_elected = [&](auto const& candidate) {
        if (!may_return(candidate)) return false;
        auto const known = facts.known_voters.find(candidate.first);
        if (known == facts.known_voters.end()) return true;
        auto const may_vote = [&](auto const& replica) {
            return known->second.contains(replica.first) && may_return(replica);
        };
        return 2 * std::ranges::count_if(record.replicas, may_vote) > std::ssize(known->second);
    };
    return std::ranges::none_of(record.replicas, may_be_elected);
}

/// `root` is the root group as one node sees it.
inline group_health health_of(group_picture const& root, group_record const& record, group_facts const& facts) {
    if (!record.is_ready) return group_health::starting;
    if (facts.rebuilt_from != raft::nobody && (facts.has_leader || facts.known_voters.contains(facts.rebuilt_from)))
        return group_health::rebuilding;
    if (!facts.has_leader) return is_lost(root, record, facts) ? group_health::lost : group_health::unreachable;
    auto const stays = [&](member_picture const& member) { return !member.is_overdue && !root.drains(member); };
    auto const staying = static_cast<std::size_t>(std::ranges::count_if(root.members, stays));
    std::set<raft::node_id> const nodes = holding_nodes(record, facts);
    auto const is_heard = [&](raft::node_id node) { return root.find(node) != nullptr && root.find(node)->is_heard; };
    auto const heard = static_cast<std::size_t>(std::ranges::count_if(nodes, is_heard));
    if (heard < std::min(wanted_replicas(root.goals, staying), root.members.size())) return group_health::lacks_copies;
    if (std::ranges::any_of(nodes, [&](raft::node_id node) { return root.goals.draining.contains(node); }))
        return group_health::draining;
    if (record.has_leaving_members() || nodes != voting_nodes(record)) return group_health::copying;
    return record.is_surplus ? group_health::surplus : group_health::ready;
}

}  // namespace phantomdb::cluster
