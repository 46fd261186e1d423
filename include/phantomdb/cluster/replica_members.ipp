// The members of the root group: who joins, votes, leads and leaves. Part of replica.ipp.
#pragma once

#include <phantomdb/cluster/root_role.hpp>

#include <phantomdb/cluster/cluster_clock.hpp>

#include <algorithm>
#include <thread>

namespace phantomdb::cluster {

/// Whether a process is connected that goes by the same number, as an earlier incarnation.
bool root_role::has_connected_predecessor(node_id node) const {
    auto const all = network_->statistics().peers;
    return std::any_of(all.begin(), all.end(), [&](peer_statistics const& peer) {
        return peer.node != node && number_of(peer.node) == number_of(node) && peer.urgent.connected;
    });
}

void root_role::disconnect_removed_nodes() {
    auto const now = clock::now();
    // Not at once: they are to hear that they are removed.
    if (!removed_.empty() && removed_told_ < now - 20 * options().tick) {
        if (removed_told_ != clock::time_point{}) {
            for (node_id const node : std::exchange(removed_, {})) network_->remove_peer(node);
        }
        removed_told_ = removed_.empty() ? clock::time_point{} : now;
    }
}

void root_role::note_members(raft::node_set const& before) {
    raft::membership const& now = replica_->core().members();
    for (node_id const node : before) {
        if (now.contains(node)) continue;
        joiners_.erase(node);
        if (node != options().cluster.node) removed_.insert(node);
        else throw error(errc::object_not_in_prerequisite_state, "this node was removed from its cluster");
    }
}

void root_role::look_after_members(std::unique_lock<std::mutex>& hold) {
    disconnect_removed_nodes();
    auto const& core = replica_->core();
    raft::log_index const applied = replica_->member().applied();
    std::vector<node_message> reports;
    if (auto const now = clock::now(); now >= next_report_) {
        next_report_ = now + options().election_ticks * options().tick / 3;
        node_report report = steward_->report(core);
        for (auto const& [node, peer] : self_.peers) {
            if (core.role() == raft::role::leader && core.members().contains(node) && !peer.address.empty())
                report.addresses[node] = peer.address;
        }
        std::string const bytes = codec::pack(report);
        std::map<node_id, unsigned> distances;
        for (node_id const node : core.members().everyone()) {
            if (node != core.id()) reports.push_back({core.id(), node, message_topic::status, bytes});
            auto const known = steward_->places().find(node);
            place const there = known != steward_->places().end() ? known->second : place{};
            distances[node] = there == options().cluster.where                 ? 0
                              : there.region == options().cluster.where.region ? 1
                                                                               : 2;
        }
        replica_->machine().note_distances(std::move(distances));
    }
    bool const may_have_changed = std::exchange(goals_read_, applied) != applied;
    raft::node_set reached;
    std::optional<placement_goals> goals;
    replica_->without_lock(hold, [&] {
        for (node_message& report : reports) network_->send(std::move(report));
        for (peer_statistics const& peer : network_->statistics().peers) {
            if (peer.urgent.connected) reached.insert(peer.node);
        }
        try {
            if (may_have_changed) goals = replica_->machine().goals();
        } catch (error const&) {  // a damaged page, say: the known goals stay, and phantom.goals shows the error
        }
    });

    if (goals && *goals != steward_->goals) {
        steward_->goals = std::move(*goals);
        steward_->listen_anew();  // in an idle group, the commit of the goal is what shows who stores nothing
    }
    steward_->observe(core, std::move(reached), steward_time());
    sheds_sessions_ = steward_->goals.draining.contains(core.id()) && core.role() != raft::role::leader;
    replica_->go_on_with_hand_over();
    change_members_if_due();
}

/// From the transport's thread, without the lock.
void root_role::hear_report(node_id from, std::string_view bytes) {
    try {
        auto report = codec::unpack<node_report>(bytes);
        groups_->note_stopping(from, report.is_stopping);
        std::lock_guard const hold(replica_->mutex());
        bool meets_strangers = false;
        for (auto const& [node, address] : report.addresses) {
            if (node == options().cluster.node || !replica_->core().members().contains(node)) continue;
            if (std::string& known = self_.peers[node].address; known.empty()) {
                network_->set_peer(node, address);
                known = address;
                meets_strangers = true;
            }
        }
        if (!steward_->hear(from, std::move(report), steward_time()) && !meets_strangers) return;
        for (auto const& [node, where] : steward_->places()) {
            if (node != options().cluster.node) self_.places[node] = where.text();
        }
        store_node_file(environment_, options().directory, self_);
    } catch (std::exception const& e) {
        replica_->tell(replica_event::kind::trouble, from, std::string("cannot record a node's report: ") + e.what());
    }
}

/// A node that has asked to join becomes a learner. The steward decides all else. One change at a time.
void root_role::change_members_if_due() {
    auto& core = replica_->core();
    if (core.role() != raft::role::leader || replica_->is_changing_members() || steward_->is_stopping ||
        replica_->is_handing_over())
        return;
    std::erase_if(joiners_, [&](node_id node) { return core.members().contains(node); });
    if (!joiners_.empty()) {
        replica_->propose_members(raft::member_change{raft::change_kind::add_learner, *joiners_.begin()});
    } else if (placement_step const step = steward_->decide(core, steward_time()); step.successor != raft::nobody) {
        replica_->tell(replica_event::kind::hands_over, step.successor, {});
        replica_->begin_hand_over(step.successor);
    } else if (step) {
        replica_->propose_members(step.change);
    }
}

/// The error of who asks another node than the leader.
void root_role::require_leadership() const {
    if (replica_->core().role() == raft::role::leader) return;
    throw error(errc::object_not_in_prerequisite_state, "this node is not the leader of its cluster")
        .with_hint(replica_->who_leads());
}

/// All incarnations of a node that are in the cluster.
std::vector<node_id> root_role::members_called(node_id number) const {
    std::vector<node_id> found;
    for (node_id const node : replica_->core().members().everyone()) {
        if (number_of(node) == number) found.push_back(node);
    }
    if (!found.empty()) return found;
    throw error(errc::undefined_object, "there is no node " + std::to_string(number) + " in this cluster")
        .with_hint("select * from phantom.cluster shows who is in it.");
}

/// Whether those who vote without `leaving` have a majority that is heard of now.
bool root_role::can_spare(std::vector<node_id> const& leaving, transport_statistics const& connections) const {
    auto const& core = replica_->core();
    // Who was killed a moment ago is missed by its connection first.
    auto const is_connected = [&](node_id node) {
        return std::ranges::any_of(connections.peers,
                                   [&](auto const& peer) { return peer.node == node && peer.urgent.connected; });
    };
    std::size_t voters = 0, heard = 0;
    for (node_id const node : core.members().voters.incoming.voters) {
        if (std::ranges::count(leaving, node) > 0) continue;
        ++voters;
        heard += node == options().cluster.node || (core.hears(node) && is_connected(node)) ? 1 : 0;
    }
    return 2 * heard > voters;
}

void root_role::remove_member(node_id number) {
    auto connections = network_->statistics();  // not under the lock: connections report what they notice under theirs
    std::unique_lock hold(replica_->mutex());
    require_leadership();
    std::vector<node_id> leaving = members_called(number);
    // A new leader has heard of nobody yet, and a step of the steward is soon done.
    for (unsigned patience = 2 * options().election_ticks;
         !can_spare(leaving, connections) || replica_->is_changing_members(); --patience) {
        if (patience == 0) {
            if (can_spare(leaving, connections)) break;
            throw error(errc::object_not_in_prerequisite_state,
                        "without node " + std::to_string(number) + " the cluster would have no majority")
                .with_detail("Too few of the remaining nodes are reachable.")
                .with_hint("Start them again, or remove first those that are gone for good.");
        }
        hold.unlock();
        std::this_thread::sleep_for(options().tick);
        connections = network_->statistics();
        hold.lock();
        require_leadership();
        leaving = members_called(number);
    }
    raft::membership_change change{raft::transition::automatic, {}, {}};
    for (node_id const node : leaving) change.steps.push_back({raft::change_kind::remove, node});
    if (replica_->is_changing_members() || !replica_->propose_members(change)) {
        throw error(errc::object_not_in_prerequisite_state, "another change of the cluster's members is under way")
            .with_hint("Try again once it is done.");
    }
    replica_->wake();
}

/// Refuses a hand-over that the steward would undo.
void root_role::require_fit_to_lead(node_id node) const {
    group_picture const picture = steward_->picture(replica_->core(), steward_time());
    member_picture const& wanted = *picture.find(node);
    auto const is_better = [&](member_picture const& other) {
        return other.is_voter && other.is_heard && leader_rank(picture, other) < leader_rank(picture, wanted);
    };
    if (steward_->is_stopping || std::ranges::none_of(picture.members, is_better)) return;
    std::string const name = "node " + std::to_string(number_of(node));
    if (picture.drains(wanted)) {
        throw error(errc::object_not_in_prerequisite_state, name + " cannot become the leader while it is draining")
            .with_hint("Call phantom.undrain_node first.");
    }
    throw error(errc::object_not_in_prerequisite_state, name + " is outside the home region")
        .with_hint("Name a node in region " + picture.goals.home_region + ", or change it with phantom.set_goal.");
}

void root_role::transfer_leadership(node_id number) {
    std::unique_lock hold(replica_->mutex());
    // Who has just begun to lead has heard of nobody yet.
    for (unsigned patience = options().election_ticks; patience > 0; --patience) {
        require_leadership();
        auto& core = replica_->core();
        for (node_id const node : members_called(number)) {
            if (!core.members().voters.contains(node) || !core.hears(node)) continue;
            require_fit_to_lead(node);
            return replica_->begin_hand_over(node);
        }
        hold.unlock();
        std::this_thread::sleep_for(options().tick);
        hold.lock();
    }
    throw error(errc::object_not_in_prerequisite_state,
                "node " + std::to_string(number) + " cannot become the leader now")
        .with_detail("It is not a voter, or has not been reachable recently.")
        .with_hint("select * from phantom.cluster shows which nodes can.");
}

replica_status root_role::status() const {
    auto const connections = network_->statistics();
    std::lock_guard const hold(replica_->mutex());
    replica_status made = replica_->local_status();
    if (!replica_->has_started()) return made;
    auto const& core = replica_->core();
    made.picture = steward_->picture(core, steward_time());
    for (relayed_link const& link : connections.relayed_links)
        made.relayed_links.emplace(number_of(link.from), number_of(link.to));
    for (member_picture const& member : made.picture.members) {
        node_id const node = member.node;
        member_status one;
        one.where = member.where.value_or(place{});
        one.is_draining = made.picture.drains(member);
        one.is_at_home = made.picture.is_at_home(member);
        one.node = number_of(node);
        one.is_self = node == options().cluster.node;
        one.is_leader = node == core.leader();
        one.is_voter = core.members().voters.contains(node);
        if (one.is_self) {
            one.address = options().cluster.advertise;
            one.clients = options().cluster.clients;
            one.is_reachable = true;
            if (made.role == raft::role::leader) one.replicated = made.last;
        } else {
            for (auto const& peer : connections.peers) {
                if (peer.node != node) continue;
                one.address = peer.address;
                one.is_reachable = peer.urgent.connected;
            }
            if (auto const found = clients_.find(node); found != clients_.end()) one.clients = found->second;
            if (made.role == raft::role::leader) {
                for (raft::peer const& p : core.peers()) {
                    if (p.node == node) one.replicated = p.state.match;
                }
            }
        }
        made.members.push_back(std::move(one));
    }
    if (auto const& time = options().clock) {
        auto offsets = time->peer_offsets();
        for (member_status& member : made.members)
            member.clock_offset = member.is_self ? time->own_offset() : offsets[member.node];
    }
    return made;
}

void root_role::announce_stop() {
    std::lock_guard const hold(replica_->mutex());
    if (!steward_) return;
    steward_->is_stopping = true;
    groups_->note_stopping(self_.node, true);
    next_report_ = {};
}

}  // namespace phantomdb::cluster
