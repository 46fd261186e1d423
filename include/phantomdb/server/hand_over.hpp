/// @file Defines `hand_over`: a leader that is about to stop lets another node lead, so that nobody waits for an election timeout.
#pragma once

#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/server/event_log.hpp>

#include <algorithm>
#include <chrono>
#include <thread>
#include <tuple>

namespace phantomdb::server {

/// The best of the reachable voters: one that does not drain, is at home, has most of the log. Nobody where this node does not lead.
inline cluster::node_id best_successor(cluster::replica_status const& status) {
    if (status.leader != status.self) return raft::nobody;
    auto const merit = [](auto const& one) { return std::tuple(!one.is_draining, one.is_at_home, one.replicated); };
    cluster::member_status const* best = nullptr;
    for (auto const& member : status.members) {
        if (member.is_self || !member.is_voter || !member.is_reachable) continue;
        if (best == nullptr || merit(member) > merit(*best)) best = &member;
    }
    return best ? best->node : raft::nobody;
}

/// Blocks until another node leads, for about two seconds at most. A failure is only logged: the others elect as after a crash.
inline void hand_over_root(cluster::replica& replica, event_log& log) {
    auto const successor = best_successor(replica.status());
    if (successor == raft::nobody) return;
    std::string problem = "no other node took over";
    try {
        replica.transfer_leadership(successor);
        auto const until = std::chrono::steady_clock::now() + std::chrono::seconds(2);
        while (std::chrono::steady_clock::now() < until) {
            auto const leader = replica.leader();
            if (leader.node != raft::nobody && !leader.is_self)
                return log.write(log_level::info, "leadership handed over", {{"node", leader.node}});
            // Where all nodes are stopped together, the successor goes, too.
            auto const is_there = [&](auto const& member) { return member.node == successor && member.is_reachable; };
            if (std::ranges::none_of(replica.status().members, is_there)) break;
            std::this_thread::sleep_for(std::chrono::milliseconds(2));
        }
    } catch (error const& failure) {
        problem = failure.message;
    }
    log.write(log_level::warning, "leadership not handed over", {{"node", successor}, {"message", problem}});
}

/// Hands over all Raft groups that this node leads. The other groups do that by themselves, while this thread sees to
/// the root. It blocks for about three seconds at most.
inline void hand_over(cluster::replica& replica, event_log& log) {
    auto const until = std::chrono::steady_clock::now() + std::chrono::seconds(3);
    replica.announce_stop();
    hand_over_root(replica, log);
    while (std::size_t const pending = replica.groups().pending_hand_overs()) {
        if (std::chrono::steady_clock::now() >= until)
            return log.write(log_level::warning, "leadership not handed over", {{"groups", pending}});
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
}

}  // namespace phantomdb::server
