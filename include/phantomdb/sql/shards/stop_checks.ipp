/// @file Gathers the quorums of all Raft groups for cluster/groups/stop_check.hpp.
#pragma once

#include <phantomdb/sql/shards/stop_checks.hpp>

#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/groups/stop_check.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>

#include <algorithm>
#include <chrono>
#include <vector>

namespace phantomdb::sql {

namespace {

bool catches_up_with_root(cluster::replica& root) {
    try {
        root.wait_for_reads(std::chrono::seconds(1));
        return true;
    } catch (error const&) {
        return false;
    }
}

/// A node reports only after it has applied as much of the root group's log as the node that asks.
cluster::group_quorum root_quorum(cluster::group_picture const& root, replica_reports const& reports) {
    cluster::group_quorum quorum{cluster::root_group, true};
    std::set<raft::node_id> voting_numbers;
    for (cluster::member_picture const& member : root.members) {
        if (member.is_voter) voting_numbers.insert(cluster::number_of(member.node));
    }
    for (cluster::member_picture const& member : root.members) {
        // While a node with a new disk takes over its old vote, the old incarnation may still count.
        if (voting_numbers.contains(cluster::number_of(member.node))) quorum.voters.insert(member.node);
        if (member.is_voter && reports.contains(member.node)) quorum.healthy.insert(member.node);
    }
    return quorum;
}

cluster::group_quorum quorum_of(cluster::group_id group, cluster::group_record const& record,
                                cluster::replica_report const* leader, replica_reports const& reports) {
    cluster::group_quorum quorum{group, leader != nullptr};
    // Until the leader has sealed a change of members, an election may still need a voter that it has removed.
    if (leader != nullptr) quorum.voters = leader->voters;
    for (auto const& [id, host] : record.replicas) {
        bool const may_vote = (leader == nullptr || !leader->has_final_members) && !record.retired.contains(id);
        if (may_vote || record.voters.contains(id)) quorum.joining.insert(id);
    }
    if (leader == nullptr) return quorum;
    for (auto const& [host, replicas] : reports) {
        auto const report = std::ranges::find(replicas, group, &cluster::replica_report::group);
        if (report != replicas.end() && !report->is_lost && report->term == leader->term &&
            leader->caught_up.contains(report->id))
            quorum.healthy.insert(report->id);
    }
    return quorum;
}

/// Returns an empty string if each relayed link between two other nodes has another possible relay.
std::string why_links_need(cluster::replica_status const& status, replica_reports const& reports,
                           raft::node_id number) {
    for (auto const& link : status.relayed_links) {
        auto const can_relay = [&](auto const& report) {
            raft::node_id const other = cluster::number_of(report.first);
            return other != number && other != link.first && other != link.second &&
                   !status.relayed_links.contains({link.first, other}) &&
                   !status.relayed_links.contains({other, link.second});
        };
        if (number != link.first && number != link.second && std::ranges::none_of(reports, can_relay))
            return "The node relays the broken link from node " + std::to_string(link.first) + " to node " +
                   std::to_string(link.second) + '.';
    }
    return {};
}

std::string why_legacy_shards_need(instance::shared_state& node, replica_reports const& reports, raft::node_id number) {
    auto const map = node.replicated->legacy_shards().map();
    auto const remains = [&](raft::node_id id) { return cluster::number_of(id) != number && reports.contains(id); };
    for (cluster::placed_shard const& shard : map->shards()) {
        if (std::ranges::count(shard.holders, number, cluster::number_of) > 0 &&
            std::ranges::none_of(shard.holders, remains))
            return "The node has the only reachable replica of shard " + std::to_string(shard.number) + '.';
    }
    return {};
}

}  // namespace

std::map<raft::node_id, std::string> check_stops(instance::shared_state& node) {
    bool const is_current = catches_up_with_root(*node.replica);
    cluster::replica_status const status = node.replica->status();
    cluster::group_picture const& root = status.picture;
    std::map<raft::node_id, std::string> reasons;
    for (cluster::member_picture const& member : root.members)
        reasons[cluster::number_of(member.node)] = is_current ? "" : "The root Raft group has no reachable leader.";
    if (!is_current) return reasons;

    replica_reports const all = gather_replica_reports(node);
    replica_reports staying = all;
    std::erase_if(staying, [&](auto const& entry) { return node.replica->groups().is_stopping(entry.first); });
    std::vector quorums{root_quorum(root, staying)};
    auto const map = node.replicated->groups().map();
    for (auto const& [group, record] : map->groups())
        quorums.push_back(quorum_of(group, record, leader_report(all, group), staying));

    for (auto& [number, reason] : reasons) {
        reason = why_legacy_shards_need(node, staying, number);
        if (reason.empty()) reason = why_links_need(status, staying, number);
        for (auto quorum = quorums.begin(); reason.empty() && quorum != quorums.end(); ++quorum)
            reason = cluster::why_group_needs(*quorum, number);
    }
    return reasons;
}

}  // namespace phantomdb::sql
