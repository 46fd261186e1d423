/// @file Defines the rules by which the leader of a Raft group moves its members toward a `group_record`.
/// The functions are pure.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/raft/membership.hpp>

#include <algorithm>
#include <optional>
#include <span>
#include <tuple>

namespace phantomdb::cluster {

/// A member of a group, as the group's leader sees it.
struct member_progress {
    raft::node_id id = raft::nobody;
    bool is_voter = false;
    bool is_reachable = false;
    bool is_caught_up = false;  ///< It is reachable, and has what the log held about one election timeout ago.
    bool may_lead = false;      ///< Its node is not stopping, and no transfer to it has failed lately.
    raft::log_index replicated = 0;
};

/// At most one of the two is set.
struct membership_step {
    std::optional<raft::member_change> change{};
    raft::node_id successor = raft::nobody;

    explicit operator bool() const { return change || successor != raft::nobody; }
};

/// Returns the best voter to follow `leader`, or nobody if none can.
inline raft::node_id best_group_successor(group_record const& record, raft::node_id leader,
                                          std::span<member_progress const> members) {
    auto const merit = [&](member_progress const& member) {
        return std::tuple(member.is_caught_up, record.voters.contains(member.id), member.id == record.leader,
                          member.replicated);
    };
    member_progress const* best = nullptr;
    for (member_progress const& member : members) {
        if (member.id == leader || !member.is_voter || !member.is_reachable || !member.may_lead) continue;
        if (best == nullptr || merit(member) > merit(*best)) best = &member;
    }
    return best != nullptr ? best->id : raft::nobody;
}

/// Returns whether a majority of the other voters has caught up.
inline bool can_spare_voter(raft::node_id leaving, std::span<member_progress const> members) {
    auto const stays = [&](member_progress const& member) { return member.is_voter && member.id != leaving; };
    auto const is_ready = [&](member_progress const& member) { return stays(member) && member.is_caught_up; };
    return 2 * std::ranges::count_if(members, is_ready) > std::ranges::count_if(members, stays);
}

/// Returns the next step, or none if the record is met or the leader has to wait. A new voter starts as a learner. An
/// old voter leaves only after all new ones vote, so the group never has fewer copies than before.
inline membership_step next_membership_step(group_record const& record, raft::node_id leader,
                                            std::span<member_progress const> members) {
    using enum raft::change_kind;
    auto const change = [](raft::change_kind kind, raft::node_id id) { return membership_step{{{kind, id}}}; };
    auto const find = [&](raft::node_id id) {
        auto const member = std::ranges::find(members, id, &member_progress::id);
        return member != members.end() ? &*member : nullptr;
    };
    if (record.voters.empty()) return {};

    for (member_progress const& member : members) {
        if (!member.is_voter && !record.voters.contains(member.id)) return change(remove, member.id);
    }
    bool do_all_vote = true;
    for (raft::node_id const id : record.voters) {
        member_progress const* const member = find(id);
        if (member == nullptr) return change(add_learner, id);
        if (!member->is_voter && member->is_caught_up) return change(add_voter, id);
        do_all_vote = do_all_vote && member->is_voter;
    }
    if (do_all_vote) {
        // An unreachable voter leaves first, because it only makes the quorum larger.
        for (bool const is_reachable : {false, true}) {
            for (member_progress const& member : members) {
                if (member.is_reachable == is_reachable && member.id != leader && !record.voters.contains(member.id) &&
                    can_spare_voter(member.id, members))
                    return change(remove, member.id);
            }
        }
    }
    member_progress const* const successor = find(best_group_successor(record, leader, members));
    if (successor == nullptr || !successor->is_caught_up || !record.voters.contains(successor->id)) return {};
    bool const must_leave = do_all_vote && !record.voters.contains(leader);
    return {.successor = must_leave || successor->id == record.leader ? successor->id : raft::nobody};
}

}  // namespace phantomdb::cluster
