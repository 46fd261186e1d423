/// @file Defines `group_survey`: the Raft groups as one node sees them at one moment. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/group_health.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/group_requests.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

namespace phantomdb::sql {

/// Making one asks all reachable nodes if the cluster has groups. Without `asks_nodes`, the map is taken at its word.
struct group_survey {
    explicit group_survey(instance::shared_state& shared, bool asks_nodes = true) {
        cluster::group_node const& groups = shared.replicated->groups();
        map = groups.is_active() ? groups.map() : std::make_shared<cluster::group_map const>();
        if (asks_nodes && !map->groups().empty()) reports = gather_replica_reports(shared);
        facts = facts_of(groups, *map, reports);
    }

    /// It leaves `is_unused` false.
    static std::map<cluster::group_id, cluster::group_facts> facts_of(cluster::group_node const& groups,
                                                                      cluster::group_map const& map,
                                                                      replica_reports const& reports) {
        std::map<cluster::group_id, cluster::group_facts> facts;
        std::map<raft::node_id, raft::node_id> hosts;  // The keys are node numbers.
        for (auto const& [host, replicas] : reports) {
            hosts[cluster::number_of(host)] = host;
            for (cluster::replica_report const& report : replicas) {
                if (report.is_lost) facts[report.group].lost.insert(report.id);
                else if (report.term != 0) facts[report.group].known_voters[report.id] = report.voters;
            }
        }
        for (auto const& [group, record] : map.groups()) {
            bool const is_given_up = groups.root().shard().stored().get(cluster::given_up_key(group)).has_value();
            for (auto const& [id, owner] : record.replicas) {
                auto const is_this = [wanted = std::pair(group, id)](cluster::replica_report const& report) {
                    return std::pair(report.group, report.id) == wanted;
                };
                auto const host = hosts.find(cluster::number_of(owner));
                if (!reports.contains(owner) && host != hosts.end() &&
                    std::ranges::none_of(reports.at(host->second), is_this))
                    facts[group].missing.insert(id);
                if (is_given_up) facts[group].lost.insert(id);
            }
            if (auto const rebuild = cluster::find_unfinished_rebuild(groups.root().shard().stored(), group))
                facts[group].rebuilt_from = rebuild->survivor;
            facts[group].has_leader = !is_given_up && groups.has_leader(group);
            if (facts[group].has_leader) facts[group].leader = groups.leader_of(group);
            cluster::replica_report const* const leader = leader_report(reports, group);
            if (leader != nullptr && leader->has_final_members) facts[group].actual = {leader->members, leader->voters};
        }
        for (cluster::group_shard const& shard : map.shards()) {
            if (shard.is_placed_by_hand) facts[shard.group].is_pinned = facts[shard.destination].is_pinned = true;
        }
        return facts;
    }

    std::shared_ptr<cluster::group_map const> map;
    replica_reports reports;
    std::map<cluster::group_id, cluster::group_facts> facts;
};

}  // namespace phantomdb::sql
