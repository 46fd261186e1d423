/// @file Defines `rebuild_plan`: the Raft groups that cannot elect a leader, and their most current surviving replicas.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/replica_report.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/incarnation.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

namespace phantomdb::cluster {

using replica_reports = std::map<raft::node_id, std::vector<replica_report>>;

/// Making a plan changes nothing.
class rebuild_plan {
public:
    struct step {
        rebuild_record record;
        raft::node_id host = raft::nobody;  ///< This node has the survivor.
    };

    std::map<group_id, step> steps;
    std::set<group_id> without_survivor;
    std::set<raft::node_id> absent_nodes;            ///< The members with these numbers must return, or be removed.
    std::set<raft::node_id> members, running_nodes;  ///< These are numbers too.

    static error no_report(raft::node_id node) {
        return error(errc::object_not_in_prerequisite_state,
                     "node " + std::to_string(number_of(node)) + " has not reported its replicas")
            .with_hint("Try again once it has started. If it runs an earlier release, upgrade it first.");
    }

    /// The node's root replica must have caught up before the `reports` of all running nodes were gathered. Throws
    /// `no_report` if a replica is still starting.
    rebuild_plan(group_node const& node, std::set<raft::node_id> const& member_ids, replica_reports reports)
        : reports_(std::move(reports)) {
        for (raft::node_id const member : member_ids) {
            members.insert(number_of(member));
            if (reports_.contains(member)) running_nodes.insert(number_of(member));
        }
        storage::database_snapshot const root = node.root().shard().stored();
        auto const map = node.map();
        for (auto const& [group, record] : map->groups()) {
            if (record.is_ready && !was_removed(root, group)) plan_group(group, record, find_rebuild(root, group));
        }
        // The logs of these groups may have outcomes that a survivor needs.
        for (group_id const group : without_survivor) add_absent_nodes(map->groups().at(group));
    }

private:
    struct candidate {
        raft::node_id host;
        replica_report const* report;
    };
    using candidates = std::map<raft::node_id, candidate>;

    candidates find_candidates(group_id group, group_record const& record) const {
        candidates all;
        for (auto const& [host, replicas] : reports_) {
            auto const report = std::ranges::find(replicas, group, &replica_report::group);
            if (report == replicas.end() || !record.replicas.contains(report->id)) continue;
            if (!report->is_lost && report->term == 0) throw no_report(host);
            if (report->log.last.index > 0 && !record.retired.contains(report->id)) all[report->id] = {host, &*report};
        }
        return all;
    }

    void plan_group(group_id group, group_record const& record, std::optional<rebuild_record> const& earlier) {
        candidates const all = find_candidates(group, record);
        if (all.empty()) return void(without_survivor.insert(group));

        bool const is_unfinished = earlier && earlier->stage != rebuild_stage::finished;
        auto const& [id, best] = *std::ranges::max_element(all, {}, [](auto const& entry) {
            replica_report const& report = *entry.second.report;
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
                             .term = term + rebuild_record::term_gap,
                             .gap_from = is_unfinished ? earlier->gap_from : newest_time,
                             .schema_version = is_unfinished ? earlier->schema_version : UINT64_MAX},
                            best.host};
        } else {
            return;
        }
        add_absent_nodes(record);
    }

    void add_absent_nodes(group_record const& record) {
        for (auto const& [replica, host] : record.replicas) {
            raft::node_id const number = number_of(host);
            if (members.contains(number) && !running_nodes.contains(number)) absent_nodes.insert(number);
        }
    }

    replica_reports reports_;
};

}  // namespace phantomdb::cluster
