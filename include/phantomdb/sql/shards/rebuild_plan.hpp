/// @file Defines `rebuild_plan`: the Raft groups that cannot elect a leader, and their most current surviving replicas.
/// Private to the library.
#pragma once

#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace phantomdb::sql {

/// Making a plan asks all reachable nodes, and changes nothing.
class rebuild_plan {
public:
    struct step {
        cluster::rebuild_record record;
        raft::node_id host = raft::nobody;  ///< This node has the survivor.
    };

    std::map<cluster::group_id, step> steps;
    std::set<cluster::group_id> without_survivor;
    std::set<raft::node_id> absent_nodes;            ///< The members with these numbers must return, or be removed.
    std::set<raft::node_id> members, running_nodes;  ///< These are numbers too.

    /// Throws `object_not_in_prerequisite_state` if a running node cannot report its replicas yet.
    explicit rebuild_plan(instance::shared_state& node) {
        cluster::group_node const& groups = node.replicated->groups();
        groups.root().catch_up();
        reports_ = gather_replica_reports(node, true);
        for (cluster::replica_status const status = node.replica->status();
             auto const& member : status.picture.members) {
            members.insert(cluster::number_of(member.node));
            if (reports_.contains(member.node)) running_nodes.insert(cluster::number_of(member.node));
            else if (member.is_heard) throw no_report(member.node);
        }
        storage::database_snapshot const root = node.shard->stored();
        auto const map = groups.map();
        for (auto const& [group, record] : map->groups()) {
            if (record.is_ready && !cluster::was_removed(root, group))
                plan_group(group, record, cluster::find_rebuild(root, group));
        }
        // The logs of these groups may have outcomes that a survivor needs.
        for (cluster::group_id const group : without_survivor) add_absent_nodes(map->groups().at(group));
    }

private:
    struct candidate {
        raft::node_id host;
        cluster::replica_report const* report;
    };
    using candidates = std::map<raft::node_id, candidate>;

    static error no_report(raft::node_id node) {
        return error(errc::object_not_in_prerequisite_state,
                     "node " + std::to_string(cluster::number_of(node)) + " has not reported its replicas")
            .with_hint("Try again once it has started. If it runs an earlier release, upgrade it first.");
    }

    candidates find_candidates(cluster::group_id group, cluster::group_record const& record) const {
        candidates all;
        for (auto const& [host, replicas] : reports_) {
            auto const report = std::ranges::find(replicas, group, &cluster::replica_report::group);
            if (report == replicas.end() || !record.replicas.contains(report->id)) continue;
            if (!report->is_lost && report->term == 0) throw no_report(host);
            if (report->log.last.index > 0 && !record.retired.contains(report->id)) all[report->id] = {host, &*report};
        }
        return all;
    }

    void plan_group(cluster::group_id group, cluster::group_record const& record,
                    std::optional<cluster::rebuild_record> const& earlier) {
        // The lost replicas may have had any number of elections, and nodes ignore the leader of an older term.
        constexpr raft::term_number term_gap = 1'000'000;
        candidates const all = find_candidates(group, record);
        if (all.empty()) return void(without_survivor.insert(group));

        bool const is_unfinished = earlier && earlier->stage != cluster::rebuild_stage::finished;
        auto const& [id, best] = *std::ranges::max_element(all, {}, [](auto const& entry) {
            cluster::replica_report const& report = *entry.second.report;
            return std::tuple(report.log.last.term, report.log.last.index, report.applied);
        });
        auto const runs = [&](raft::node_id voter) { return all.contains(voter) && !all.at(voter).report->is_lost; };
        bool const can_elect = 2 * std::ranges::count_if(best.report->voters, runs) > std::ssize(best.report->voters);

        // Once the survivor has been elected, the group may have gained and lost any replicas.
        bool const has_survivor = is_unfinished && all.contains(earlier->survivor);
        if (is_unfinished && best.report->term > earlier->term ? can_elect : has_survivor) {
            steps[group] = {*earlier, has_survivor ? all.at(earlier->survivor).host : best.host};
            if (can_elect) return;
        } else if (is_unfinished || !can_elect) {
            raft::term_number const term =
                std::max({best.report->term, best.report->log.last.term, earlier ? earlier->term : 0});
            steps[group] = {{.survivor = id,
                             .last_replica = record.last_replica,
                             .term = term + term_gap,
                             .gap_from = is_unfinished ? earlier->gap_from : cluster::newest_time,
                             .schema_version = is_unfinished ? earlier->schema_version : UINT64_MAX},
                            best.host};
        } else {
            return;
        }
        add_absent_nodes(record);
    }

    void add_absent_nodes(cluster::group_record const& record) {
        for (auto const& [replica, host] : record.replicas) {
            raft::node_id const number = cluster::number_of(host);
            if (members.contains(number) && !running_nodes.contains(number)) absent_nodes.insert(number);
        }
    }

    replica_reports reports_;
};

}  // namespace phantomdb::sql
