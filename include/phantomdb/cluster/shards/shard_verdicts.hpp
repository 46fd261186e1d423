/// @file Defines `judge_goals` for a cluster that may have shards. A pure function.
#pragma once

#include <phantomdb/cluster/goal_verdicts.hpp>
#include <phantomdb/cluster/shards/copy_spread.hpp>
#include <phantomdb/cluster/shards/shard_map.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// From best to worst.
enum class shard_health : std::uint8_t { settled, copying, draining, lacks_copies, unreachable, lost };

inline char const* name_of(shard_health health) {
    constexpr char const* names[] = {"settled", "copying", "draining", "lacks copies", "unreachable", "lost"};
    return names[static_cast<std::size_t>(health)];
}

/// What the goal `copies` comes to with the present members.
inline std::size_t wanted_copies(group_picture const& group) {
    if (group.goals.copies.value_or(0) != 0) return *group.goals.copies;
    auto const stays = [&](member_picture const& member) { return !member.is_overdue && !group.drains(member); };
    return std::max<std::size_t>(static_cast<std::size_t>(std::ranges::count_if(group.members, stays)), 1);
}

/// Of copies on these nodes. Those that are no members are left out.
inline copy_spread spread_of(group_picture const& group, std::set<raft::node_id> const& nodes,
                             std::string_view region) {
    place const nowhere;
    std::vector<place const*> places;
    for (raft::node_id const node : nodes) {
        if (member_picture const* const member = group.find(node))
            places.push_back(member->where ? &*member->where : &nowhere);
    }
    return spread_of(places, group.goals.domain(), region);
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

namespace detail {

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

inline goal_verdict judge_copies(group_picture const& group, shard_map const& map) {
    std::uint32_t const copies = group.goals.copies.value_or(0);
    goal_verdict verdict{"copies", copies != 0 ? std::to_string(copies) : "all", group.goals.copies.has_value()};
    if (!verdict.is_stated) return verdict;
    auto const with = [&](shard_health health) {
        return shards_where(map, [&](auto const& shard) { return health_of(group, shard) == health; });
    };
    std::string const silent = nodes_where(group, [](auto const& member) { return !member.is_heard; });
    auto const staying =
        std::ranges::count_if(group.members, [&](auto const& member) { return !group.drains(member); });
    if (std::string const lost = with(shard_health::lost); !lost.empty()) {
        verdict.problem = "All copies of " + lost + " are lost.";
        verdict.advice = "Restore a backup, or go on without these rows: phantom.reset_lost_shard.";
    } else if (std::string const away = with(shard_health::unreachable); !away.empty()) {
        verdict.problem = "No copy of " + away + " can be reached.";
        verdict.advice = "Bring back " + (silent.empty() ? "the nodes that phantom.shards names" : silent) + '.';
    } else if (static_cast<std::size_t>(staying) < copies) {
        verdict.problem =
            "There are " + std::to_string(staying) + " nodes that do not drain, for " + verdict.value + " copies.";
        verdict.advice = "Add a node with --join, or lower the goal.";
    } else if (std::string const lacking = with(shard_health::lacks_copies); !lacking.empty()) {
        verdict.problem = "There are too few copies of " + lacking + '.';
        verdict.advice = silent.empty() ? "Wait: copies are being made."
                                        : "Bring back " + silent + ", or wait for the goal replace_after.";
    }
    return verdict;
}

inline void judge_spread(group_picture const& group, shard_map const& map, goal_verdict& survive) {
    if (!survive.is_stated || !survive.is_met() || !group.goals.copies) return;
    std::string const exposed = shards_where(map, [&](placed_shard const& shard) {
        return !shard.is_everywhere && spread_of(group, shard.holders, {}).safe_domains < 2;
    });
    if (exposed.empty() && group.goals.copies != 1u) return;
    survive.problem =
        "The loss of one " + survive.value + " can cost all copies of " + (exposed.empty() ? "a shard" : exposed) + '.';
    survive.advice =
        group.goals.copies == 1u ? "Raise the goal copies." : "Wait: copies move once the nodes have caught up.";
}

inline goal_verdict judge_shard_size(placement_goals const& goals, shard_map const& map,
                                     std::map<std::uint64_t, std::uint64_t> const& bytes) {
    std::uint64_t size = goals.shard_size() >> 10;
    std::size_t unit = 0;
    for (; unit < 3 && size % 1024 == 0; ++unit) size /= 1024;
    goal_verdict verdict{"shard_size", std::to_string(size) + "kMGT"[unit] + 'B', goals.shard_bytes.has_value()};
    std::string const large = shards_where(map, [&](placed_shard const& shard) {
        auto const known = bytes.find(shard.number);
        return known != bytes.end() && known->second > goals.shard_size();
    });
    if (large.empty()) return verdict;
    verdict.problem = "There is more than " + verdict.value + " in " + large + '.';
    verdict.advice = "Wait for the split. Rows with one value of shard_by, or with one parent, are never parted.";
    return verdict;
}

inline goal_verdict judge_groups(placement_goals const& goals) {
    if (!goals.groups) return {"groups", {}};
    return {"groups", *goals.groups == 0 ? "auto" : std::to_string(*goals.groups), true};
}

}  // namespace detail

/// One verdict for each goal, stated or not. `bytes` has the sizes of the shards, as far as they are known.
inline std::vector<goal_verdict> judge_goals(group_picture const& group, shard_map const& map,
                                             std::map<std::uint64_t, std::uint64_t> const& bytes = {}) {
    std::vector<goal_verdict> verdicts = judge_goals(group);
    detail::judge_spread(group, map, *std::ranges::find(verdicts, "survive", &goal_verdict::name));
    verdicts.push_back(detail::judge_copies(group, map));
    verdicts.push_back(detail::judge_shard_size(group.goals, map, bytes));
    verdicts.push_back(detail::judge_groups(group.goals));
    return verdicts;
}

}  // namespace phantomdb::cluster
