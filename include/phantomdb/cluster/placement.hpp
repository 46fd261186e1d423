/// @file Defines `next_step`: the one change that brings a group's voters and leader closer to its goals. A pure function of the
/// picture of one group; cluster/steward.hpp draws that picture.
///
/// The first rule that applies gives the step:
///
/// 1. A node that has begun anew and has caught up takes the place of its earlier incarnations.
/// 2. The voters become `best_voters`, in one joint change, if that is safe: most of them have caught up, and they survive what the present
///    voters survive.
/// 3. A leader never takes its own vote, since the group would wait for an election. It hands over to a voter that stays; if none
///    stays, it first gives the vote to all but one of the new voters.
/// 4. A leader that drains, or is away from home, hands over to a voter that is better placed.
///
/// While the picture changes by these steps alone, they end after at most four, besides those of rule 1.
#pragma once

#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/voter_choice.hpp>
#include <phantomdb/raft/membership.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

namespace phantomdb::cluster {

/// A hand-over, or a change of the membership, or nothing.
struct placement_step {
    raft::node_id successor = raft::nobody;
    raft::membership_change change{};

    explicit operator bool() const { return successor != raft::nobody || !change.steps.empty(); }
};

inline raft::node_set voters_of(group_picture const& picture) {
    raft::node_set voters;
    for (member_picture const& member : picture.members) {
        if (member.is_voter) voters.insert(member.node);
    }
    return voters;
}

/// Whether the members for which `counts` holds, and that are heard, are a majority of `voters`.
template <class Predicate>
bool is_majority(group_picture const& picture, raft::node_set const& voters, Predicate const& counts) {
    auto const heard = std::ranges::count_if(
        picture.members, [&](auto const& m) { return voters.contains(m.node) && m.is_heard && counts(m); });
    return 2 * static_cast<std::size_t>(heard) > voters.size();
}

/// Whether a majority of `voters` is still heard after the loss of any one `domain`. A member without a place may be in any of them.
inline bool survives(group_picture const& picture, raft::node_set const& voters, failure_domain domain) {
    return std::ranges::all_of(picture.members, [&](member_picture const& lost) {
        return is_majority(picture, voters, [&](member_picture const& member) {
            return !share_domain(member, lost, domain) && (domain == failure_domain::node || member.has_place());
        });
    });
}

/// Lower is better.
inline std::pair<bool, bool> leader_rank(group_picture const& picture, member_picture const& member) {
    return {picture.drains(member), !picture.is_at_home(member)};
}

/// The voter among `candidates` that is best placed to lead next; null where none can.
inline member_picture const* best_successor(group_picture const& picture, raft::node_set const& candidates) {
    member_picture const* best = nullptr;
    for (member_picture const& member : picture.members) {
        if (!member.is_voter || !member.can_lead || !candidates.contains(member.node)) continue;
        if (member.node == picture.leader) continue;
        if (best == nullptr || leader_rank(picture, member) < leader_rank(picture, *best)) best = &member;
    }
    return best;
}

namespace detail {

inline placement_step succeed_earlier_incarnations(group_picture const& picture) {
    placement_step step;
    for (member_picture const& heir : picture.members) {
        if (heir.is_voter || !heir.is_caught_up) continue;
        bool inherits_vote = false;
        for (member_picture const& other : picture.members) {
            if (other.node == heir.node || number_of(other.node) != number_of(heir.node)) continue;
            step.change.steps.push_back({raft::change_kind::remove, other.node});
            inherits_vote = inherits_vote || other.is_voter;
        }
        if (inherits_vote) step.change.steps.push_back({raft::change_kind::add_voter, heir.node});
        if (step) break;
    }
    return step;
}

inline bool is_safe_change(group_picture const& picture, raft::node_set const& wanted) {
    raft::node_set const present = voters_of(picture);
    auto const keeps = [&](failure_domain domain) {
        return !survives(picture, present, domain) || survives(picture, wanted, domain);
    };
    return wanted != present && is_majority(picture, wanted, [](auto const&) { return true; }) &&
           keeps(failure_domain::node) && keeps(picture.goals.domain());
}

/// Nothing while most of `wanted` lag: a node whose disk stalls is still heard, and no commit would get through, nor the way back.
inline placement_step change_to(group_picture const& picture, raft::node_set const& wanted) {
    if (!is_majority(picture, wanted, [](auto const& member) { return member.is_caught_up; })) return {};
    placement_step step;
    for (member_picture const& member : picture.members) {
        if (member.is_voter == wanted.contains(member.node)) continue;
        step.change.steps.push_back(
            {member.is_voter ? raft::change_kind::add_learner : raft::change_kind::add_voter, member.node});
    }
    return step;
}

/// Rule 3, for `wanted` without the leader.
inline placement_step make_way(group_picture const& picture, raft::node_set const& wanted) {
    if (auto const* successor = best_successor(picture, wanted)) return {successor->node};
    auto const stays = [&](auto const& m) { return m.is_voter && m.is_heard && wanted.contains(m.node); };
    if (std::ranges::any_of(picture.members, stays)) return {};  // it will be able to lead later
    raft::node_set const all = raft::united(wanted, {picture.leader});
    for (raft::node_id const last : wanted) {
        raft::node_set bridge = all;
        bridge.erase(last);
        if (bridge.size() > 1 && is_safe_change(picture, bridge)) return change_to(picture, bridge);
    }
    return is_safe_change(picture, all) ? change_to(picture, all) : placement_step{};
}

}  // namespace detail

/// For a group that has a leader and no change under way.
inline placement_step next_step(group_picture const& picture) {
    using namespace detail;
    member_picture const* const leader = picture.find(picture.leader);
    if (leader == nullptr) return {};
    if (placement_step step = succeed_earlier_incarnations(picture)) return step;

    raft::node_set wanted = best_voters(picture, picture.leader);
    // The second choice is the same whoever leads, so a successor goes on with it and does not hand back.
    if (!wanted.contains(picture.leader) || !is_safe_change(picture, wanted)) wanted = best_voters(picture);
    if (is_safe_change(picture, wanted)) {
        if (wanted.contains(picture.leader)) return change_to(picture, wanted);
        if (placement_step step = make_way(picture, wanted)) return step;
    }

    auto const* const successor = best_successor(picture, voters_of(picture));
    if (successor != nullptr && leader_rank(picture, *successor) < leader_rank(picture, *leader))
        return {successor->node};
    return {};
}

/// The picture once `step` has succeeded.
inline group_picture after_step(group_picture picture, placement_step const& step) {
    if (step.successor != raft::nobody) picture.leader = step.successor;
    for (raft::member_change const& change : step.change.steps) {
        auto const member = std::ranges::find(picture.members, change.node, &member_picture::node);
        if (change.kind == raft::change_kind::remove) picture.members.erase(member);
        else member->is_voter = change.kind == raft::change_kind::add_voter;
    }
    return picture;
}

/// Where the steps lead if every member that is heard catches up, and nothing else happens.
inline group_picture outlook(group_picture picture) {
    for (member_picture& member : picture.members) member.is_caught_up = member.can_lead = member.is_heard;
    for (std::size_t left = picture.members.size() + 4; left > 0; --left) {
        placement_step const step = next_step(picture);
        if (!step) break;
        picture = after_step(std::move(picture), step);
    }
    return picture;
}

/// Whether the group will keep its quorum when all members that drain are stopped.
inline bool can_spare_draining(group_picture const& picture) {
    group_picture const later = outlook(picture);
    return is_majority(later, voters_of(later), [&](auto const& member) { return !later.drains(member); });
}

}  // namespace phantomdb::cluster
