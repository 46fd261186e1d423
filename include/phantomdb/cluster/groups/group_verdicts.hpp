/// @file Defines `judge_raft_groups`, which adds the Raft groups other than the root to the verdicts on a cluster's goals.
/// It is a pure function.
#pragma once

#include <phantomdb/cluster/groups/group_health.hpp>
#include <phantomdb/cluster/placement.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// Its arguments outlive it.
class group_judge {
public:
    /// `facts` has an entry for each group.
    group_judge(group_picture const& root, group_records const& groups, std::map<group_id, group_facts> const& facts,
                std::vector<goal_verdict>& verdicts)
        : root_(root), groups_(groups), facts_(facts), verdicts_(verdicts) {}

    void judge() {
        if (!root_.goals.copies && !groups_.empty()) {
            auto const copies = std::ranges::find(verdicts_, "copies", &goal_verdict::name);
            if (copies != verdicts_.end()) copies->value = std::to_string(wanted_replicas(root_.goals, 0));
        }
        // The goal `groups` is stated in every new cluster, so it raises the alert even if `copies` is not.
        judge_health("groups");
        judge_health("copies");
        judge_count();
        judge_places();
    }

private:
    /// Returns a text such as "Raft groups 3, 4, 7 and 20 more", which is empty if `holds` for none.
    template <class Predicate>
    std::string groups_where(Predicate const& holds) const {
        constexpr std::size_t most_named = 3;
        std::string list;
        std::size_t count = 0;
        for (auto const& [group, record] : groups_) {
            if (holds(record, facts_.at(group)) && ++count <= most_named)
                list += (count > 1 ? ", " : "") + std::to_string(group);
        }
        if (count > most_named) list += " and " + std::to_string(count - most_named) + " more";
        return count == 0 ? "" : (count == 1 ? "Raft group " : "Raft groups ") + list;
    }
    std::string groups_with(group_health health) const {
        return groups_where(
            [&](auto const& record, auto const& facts) { return health_of(root_, record, facts) == health; });
    }

    /// A goal keeps its first problem. It gets none if `which` is empty.
    void object(std::string_view goal, std::string const& problem, std::string const& which, std::string advice) {
        auto const verdict = std::ranges::find(verdicts_, goal, &goal_verdict::name);
        if (which.empty() || verdict == verdicts_.end() || !verdict->is_met()) return;
        verdict->problem = problem + ' ' + which + '.';
        verdict->advice = std::move(advice);
    }

    void judge_health(std::string_view goal) {
        object(goal, "Too many replicas are lost in", groups_with(group_health::lost),
               "phantom.rebuild_plan() shows whether a replica has survived. Otherwise restore a backup, or go on "
               "without these rows: phantom.reset_lost_shard.");
        object(goal, "The rebuild is unfinished in", groups_with(group_health::rebuilding),
               "Call phantom.rebuild_groups again if it was interrupted.");
        object(
            goal, "There is no leader of", groups_with(group_health::unreachable),
            "Bring back the nodes that phantom.groups names. If they are gone for good, see phantom.rebuild_plan().");
        object(goal, "There are too few replicas of", groups_with(group_health::lacks_copies),
               "Bring back the nodes that are down. Otherwise others take their replicas after replace_after.");
    }

    void judge_count() {
        std::uint32_t const goal = root_.goals.groups.value_or(0);
        if (goal == 0) return;
        object("groups", "There is no leader yet of", groups_with(group_health::starting), "Wait a moment.");
        object("groups", "The cluster still has the surplus",
               groups_where([](auto const& record, auto const&) { return record.is_surplus; }),
               "Wait until the shards have moved and older transactions have ended.");
        auto const count = static_cast<std::size_t>(std::ranges::count_if(
            groups_, [](auto const& entry) { return entry.second.region.empty() && !entry.second.is_surplus; }));
        if (count == (goal > 1 ? goal : 0)) return;
        object("groups", "The number of Raft groups besides the root is", std::to_string(count),
               groups_.empty() ? "Wait a moment. All nodes must run this version, and no transaction may be prepared."
                               : "Wait a moment.");
    }

    void judge_places() {
        failure_domain const domain = root_.goals.domain();
        auto const is_exposed = [&](group_record const& record, group_facts const& facts) {
            raft::node_set nodes;
            for (raft::node_id const node : holding_nodes(record, facts)) nodes.insert(node);
            return record.is_ready && !survives(root_, nodes, domain);
        };
        object("survive", "The loss of one " + name_of(domain) + " can stop", groups_where(is_exposed),
               root_.goals.copies == 1U ? "Raise the goal copies."
                                        : "Bring back the nodes that are down, or wait until the replicas have moved.");
        auto const is_away = [&](group_record const& record, group_facts const& facts) {
            member_picture const* const leader = root_.find(facts.leader);
            return record.region.empty() && leader != nullptr && !root_.is_at_home(*leader);
        };
        if (!root_.goals.home_region.empty()) {
            object("home_region", "A node outside region " + root_.goals.home_region + " leads", groups_where(is_away),
                   "Wait until the replicas have moved.");
        }
        auto const has_overdue_voter = [&](group_record const& record, group_facts const& facts) {
            return std::ranges::any_of(holding_nodes(record, facts), [&](raft::node_id node) {
                return root_.find(node) != nullptr && root_.find(node)->is_overdue;
            });
        };
        object("replace_after", "A node that has been unreachable for longer is still a voter of",
               groups_where(has_overdue_voter), "Bring it back, or add a node with --join.");
    }

    group_picture const& root_;
    group_records const& groups_;
    std::map<group_id, group_facts> const& facts_;
    std::vector<goal_verdict>& verdicts_;
};

/// `verdicts` are those on the root group. A goal that is unmet there keeps its problem.
inline void judge_raft_groups(group_picture const& root, group_records const& groups,
                              std::map<group_id, group_facts> const& facts, std::vector<goal_verdict>& verdicts) {
    group_judge(root, groups, facts, verdicts).judge();
}

}  // namespace phantomdb::cluster
