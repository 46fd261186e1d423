/// @file Defines the states of shards, and the verdicts on the goals that concern them. All are pure functions.
#pragma once

#include <phantomdb/cluster/goal_verdicts.hpp>
#include <phantomdb/cluster/shards/copy_spread.hpp>

#include <algorithm>
#include <cstdint>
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

namespace detail {

inline goal_verdict judge_copies(group_picture const& group) {
    std::uint32_t const copies = group.goals.copies.value_or(0);
    goal_verdict verdict{"copies", copies != 0 ? std::to_string(copies) : "all", group.goals.copies.has_value()};
    auto const staying =
        std::ranges::count_if(group.members, [&](auto const& member) { return !group.drains(member); });
    if (static_cast<std::size_t>(staying) >= copies) return verdict;
    verdict.problem =
        "There are " + std::to_string(staying) + " nodes that do not drain, for " + verdict.value + " copies.";
    verdict.advice = "Add a node with --join, or lower the goal.";
    return verdict;
}

inline void judge_single_copies(placement_goals const& goals, goal_verdict& survive) {
    if (!survive.is_stated || !survive.is_met() || goals.copies != 1U) return;
    survive.problem = "The loss of one " + survive.value + " can cost all copies of a shard.";
    survive.advice = "Raise the goal copies.";
}

inline goal_verdict judge_shard_size(placement_goals const& goals) {
    std::uint64_t size = goals.shard_size() >> 10;
    std::size_t unit = 0;
    for (; unit < 3 && size % 1024 == 0; ++unit) size /= 1024;
    return {"shard_size", std::to_string(size) + "kMGT"[unit] + 'B', goals.shard_bytes.has_value()};
}

inline goal_verdict judge_groups(placement_goals const& goals) {
    if (!goals.groups) return {"groups", {}};
    return {"groups", *goals.groups == 0 ? "auto" : std::to_string(*goals.groups), true};
}

}  // namespace detail

/// Returns one verdict for each goal, stated or not, as far as the members of the root group decide it.
inline std::vector<goal_verdict> judge_all_goals(group_picture const& group) {
    std::vector<goal_verdict> verdicts = judge_goals(group);
    detail::judge_single_copies(group.goals, *std::ranges::find(verdicts, "survive", &goal_verdict::name));
    verdicts.push_back(detail::judge_copies(group));
    verdicts.push_back(detail::judge_shard_size(group.goals));
    verdicts.push_back(detail::judge_groups(group.goals));
    return verdicts;
}

}  // namespace phantomdb::cluster
