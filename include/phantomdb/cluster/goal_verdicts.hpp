/// @file Defines `judge_goals`: whether a group meets its goals now, and if not, why and what to do. A pure function.
#pragma once

#include <phantomdb/cluster/placement.hpp>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// As in "node 3" and "nodes 3, 4"; empty where `holds` for none.
template <class Predicate>
std::string nodes_where(group_picture const& picture, Predicate const& holds) {
    raft::node_set numbers;
    for (member_picture const& member : picture.members) {
        if (holds(member)) numbers.insert(number_of(member.node));
    }
    std::string list;
    for (raft::node_id const number : numbers)
        list += (!list.empty() ? ", " : numbers.size() > 1 ? "nodes " : "node ") + std::to_string(number);
    return list;
}

namespace detail {

inline constexpr char const* wait_for_votes = "Wait: votes and leadership move once the nodes have caught up.";

/// In the largest unit of settings that divides it.
inline std::string duration_text(std::chrono::milliseconds time) {
    if (time.count() == 0) return "0";
    for (auto const& [unit, ms] : {std::pair{"d", 86'400'000}, {"h", 3'600'000}, {"min", 60'000}, {"s", 1000}}) {
        if (time.count() % ms == 0) return std::to_string(time.count() / ms) + unit;
    }
    return std::to_string(time.count()) + "ms";
}

inline std::size_t count_domains(group_picture const& picture, failure_domain domain) {
    std::size_t count = 0;
    for (auto member = picture.members.begin(); member != picture.members.end(); ++member) {
        auto const is_neighbour = [&](auto const& other) { return share_domain(*member, other, domain); };
        bool const is_known = domain == failure_domain::node || member->has_place();
        if (is_known && std::none_of(picture.members.begin(), member, is_neighbour)) ++count;
    }
    return count;
}

inline goal_verdict judge_survival(group_picture const& picture) {
    failure_domain const domain = picture.goals.domain();
    std::string const kind = name_of(domain);
    goal_verdict verdict{"survive", kind, picture.goals.survive.has_value()};
    if (survives(picture, voters_of(picture), domain)) return verdict;
    group_picture const later = outlook(picture);
    std::string const silent = nodes_where(picture, [](auto const& m) { return !m.is_heard; });
    if (std::size_t const count = count_domains(picture, domain); count < fewest_safe_voters) {
        verdict.problem =
            "Surviving the loss of a " + kind + " takes 3 " + kind + "s; there are " + std::to_string(count) + '.';
        std::string const unplaced = nodes_where(picture, [](auto const& m) { return !m.has_place(); });
        verdict.advice = domain == failure_domain::node ? "Add nodes with --join."
                         : unplaced.empty()             ? "Add a node in another " + kind + ", with --join and --place."
                                                        : "Restart " + unplaced + " with --place.";
    } else if (survives(later, voters_of(later), domain)) {
        verdict.problem = "The present voters would not survive the loss of a " + kind + '.';
        verdict.advice = wait_for_votes;
    } else if (!silent.empty()) {
        verdict.problem = "Without " + silent + ", the loss of one more " + kind + " can cost the majority.";
        verdict.advice = "Bring back " + silent + ", or add others and call phantom.remove_node.";
    } else {
        verdict.problem = "The nodes that do not drain are in too few " + kind + "s.";
        verdict.advice = "Call phantom.undrain_node, or add a node.";
    }
    return verdict;
}

/// The leader is at home, and so is a majority of the voters, unless the loss of that region is to be survived.
inline bool is_home(group_picture const& picture) {
    member_picture const* const leader = picture.find(picture.leader);
    if (leader == nullptr || !picture.is_at_home(*leader)) return false;
    return picture.goals.domain() == failure_domain::region ||
           is_majority(picture, voters_of(picture), [&](auto const& m) { return picture.is_at_home(m); });
}

inline goal_verdict judge_home(group_picture const& picture) {
    std::string const& home = picture.goals.home_region;
    goal_verdict verdict{"home_region", home, !home.empty()};
    if (home.empty() || is_home(picture)) return verdict;
    member_picture const* const leader = picture.find(picture.leader);
    verdict.problem = leader == nullptr             ? "There is no leader."
                      : picture.is_at_home(*leader) ? "Commits wait for voters outside region " + home + '.'
                                                    : "Node " + std::to_string(number_of(leader->node)) +
                                                          " is the leader, outside region " + home + '.';
    auto const at_home = [&](auto const& holds) {
        return nodes_where(picture, [&](auto const& m) { return picture.is_at_home(m) && holds(m); });
    };
    std::string const silent = at_home([](auto const& m) { return !m.is_heard; });
    std::string const draining = at_home([&](auto const& m) { return picture.drains(m); });
    if (at_home([](auto const&) { return true; }).empty()) {
        verdict.problem = "No node is in region " + home + '.';
        verdict.advice = "Start nodes with --place " + home + "/ZONE, or name a region that phantom.cluster shows.";
    } else if (is_home(outlook(picture))) {
        verdict.advice = wait_for_votes;
    } else if (!silent.empty()) {
        verdict.advice = "Bring back " + silent + ", or name another home region.";
    } else if (!draining.empty()) {
        verdict.advice = "Call phantom.undrain_node for " + draining + '.';
    } else if (leader == nullptr) {
        verdict.advice = "Bring a majority of the voters back.";
    } else {
        bool const needs_zone = picture.goals.domain() == failure_domain::zone;
        verdict.advice =
            std::string("Add a node in ") + (needs_zone ? "another zone of " : "") + "region " + home + '.';
    }
    return verdict;
}

inline goal_verdict judge_replacement(group_picture const& picture) {
    std::string const time = duration_text(picture.goals.replace_after());
    goal_verdict verdict{"replace_after", time, picture.goals.replace_after_ms.has_value()};
    std::string const overdue = nodes_where(picture, [](auto const& m) { return m.is_voter && m.is_overdue; });
    if (overdue.empty()) return verdict;
    verdict.problem = "After " + time + " of silence, no learner has taken the vote of " + overdue + '.';
    verdict.advice = "Bring back " + overdue + ", or add a node with --join.";
    return verdict;
}

}  // namespace detail

/// One verdict for each goal, stated or not.
inline std::vector<goal_verdict> judge_goals(group_picture const& picture) {
    return {detail::judge_home(picture), detail::judge_survival(picture), detail::judge_replacement(picture)};
}

}  // namespace phantomdb::cluster
