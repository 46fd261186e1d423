/// @file Defines the states of legacy shards, and adds them to the verdicts on a cluster's goals.
#pragma once

#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// What the goal `copies` comes to with the present members.
inline std::size_t wanted_copies(group_picture const& group) {
    if (group.goals.copies.value_or(0) != 0) return *group.goals.copies;
    auto const stays = [&](member_picture const& member) { return !member.is_overdue && !group.drains(member); };
    return std::max<std::size_t>(static_cast<std::size_t>(std::ranges::count_if(group.members, stays)), 1);
}

/// Counts only the holders that are heard.
inline shard_health health_of(group_picture const& group, shard_record const& shard) {
    if (shard.is_everywhere) return shard_health::copying;
    if (shard.holders.empty()) return shard_health::lost;
    std::size_t heard = 0;
    bool drains = false;
    for (raft::node_id const node : shard.holders) {
        member_picture const* const member = group.find(node);
        heard += member != nullptr && member->is_heard;
        drains = drains || group.goals.draining.contains(node);
    }
    std::size_t const wanted = wanted_copies(group);
    return heard == 0                                                ? shard_health::unreachable
           : heard < wanted                                          ? shard_health::lacks_copies
           : drains                                                  ? shard_health::draining
           : !shard.fillers.empty() || shard.holders.size() > wanted ? shard_health::copying
                                                                     : shard_health::settled;
}

/// As in "Shard 3" and "Shards 3, 4, 7 and 20 more"; empty where `holds` for none.
template <class Predicate>
std::string shards_where(shard_map const& map, Predicate const& holds) {
    constexpr std::size_t most_named = 3;
    std::string list;
    std::size_t count = 0;
    for (placed_shard const& shard : map.shards()) {
        if (holds(shard) && ++count <= most_named) list += (count > 1 ? ", " : "") + std::to_string(shard.number);
    }
    if (count > most_named) list += " and " + std::to_string(count - most_named) + " more";
    return count == 0 ? "" : (count == 1 ? "shard " : "shards ") + list;
}

/// A goal that is already unmet keeps its problem.
inline void judge_legacy_shards(group_picture const& group, shard_map const& map, std::vector<goal_verdict>& verdicts) {
    if (map.empty()) return;
    auto const object = [&](std::string_view goal, std::string problem, std::string advice) {
        goal_verdict& verdict = *std::ranges::find(verdicts, goal, &goal_verdict::name);
        if (!verdict.is_met()) return;
        verdict.problem = std::move(problem);
        verdict.advice = std::move(advice);
    };
    auto const with = [&](shard_health health) {
        return shards_where(map, [&](auto const& shard) { return health_of(group, shard) == health; });
    };
    if (std::string const lost = with(shard_health::lost); !lost.empty()) {
        object("copies", "All copies of " + lost + " are lost.",
               "Restore a backup, or go on without these rows: phantom.reset_lost_shard.");
    }
    if (std::string const away = with(shard_health::unreachable); !away.empty())
        object("copies", "No copy of " + away + " can be reached.", "Bring back the nodes that phantom.shards names.");
    if (std::string const lacking = with(shard_health::lacks_copies); !lacking.empty()) {
        object("copies", "There are too few copies of " + lacking + '.',
               "Bring back the nodes that are down, and finish the upgrade.");
    }
    object("groups", "The shards of an earlier release have not been converted yet.",
           "Upgrade all nodes, end prepared transactions, and wait. The leader's log shows the progress.");
}

}  // namespace phantomdb::cluster
