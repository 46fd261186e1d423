/// @file Takes the readings of a node's Raft groups.
#pragma once

#include <phantomdb/sql/monitor/group_readings.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>

#include <set>

namespace phantomdb::sql::monitor {

group_readings::group_readings(instance::shared_state& shared, cluster::replica_status const& root) {
    cluster::group_node& node = shared.replicated->groups();
    cluster::group_counters const& counted = node.counters();
    oracle_requests = counted.times;
    calls = counted.calls;
    one_group_commits = counted.one_group_commits;
    two_phase_commits = counted.two_phase_commits;
    recovered_commits = counted.recovered_commits;
    attempts = counted.attempts;
    failed_attempts = counted.failed_attempts;
    if (!node.is_active()) return;

    replicas = shared.replicated->group_statuses();
    auto const map = node.map();
    groups = map->groups().size();
    auto const facts = group_survey::facts_of(node, *map, {{node.self(), replicas}});
    for (auto const& [group, record] : map->groups()) {
        cluster::group_health const health = cluster::health_of(root.picture, record, facts.at(group));
        if (health >= cluster::group_health::rebuilding && !facts.at(group).has_leader) without_leader.push_back(group);
        if (!facts.at(group).lost.empty() || (root.takes_writes && health == cluster::group_health::lacks_copies))
            lacking_replicas.push_back(group);
    }

    std::set<cluster::commit_id> undecided;
    for (auto const& replica : node.replicas()) {
        for (auto const& commit : replica->history().all_undecided()) {
            undecided.insert(commit->id);
            auto const age = node.around().now() - commit->since;
            if (age <= longest_undecided) continue;
            longest_undecided = age;
            longest_undecided_in = replica->group();
        }
    }
    undecided_commits = undecided.size();
}

}  // namespace phantomdb::sql::monitor
