// The members of a replica's group: who joins, votes, leads and leaves. Part of replica.ipp.
#pragma once

#include <phantomdb/cluster/replica_state.hpp>

#include <algorithm>
#include <thread>

namespace phantomdb::cluster {

/// Whether a process is connected that goes by the same number, as an earlier incarnation.
bool replica::state::has_connected_predecessor(node_id node) const {
    auto const all = network->statistics().peers;
    return std::any_of(all.begin(), all.end(), [&](peer_statistics const& peer) {
        return peer.node != node && number_of(peer.node) == number_of(node) && peer.urgent.connected;
    });
}

/// Once a tick.
void replica::state::look_after_members(std::unique_lock<std::mutex>& hold) {
    auto const& core = member_->core();
    raft::log_index const applied = member_->applied();
    std::vector<node_message> reports;
    if (auto const now = clock::now(); now >= next_report_) {
        next_report_ = now + options.election_ticks * options.tick / 3;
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
            distances[node] = there == options.cluster.where ? 0 : there.region == options.cluster.where.region ? 1 : 2;
        }
        machine_->note_distances(std::move(distances));
    }
    bool const may_have_changed = std::exchange(goals_read_, applied) != applied;
    auto const was_busy_until = std::exchange(busy_until_, busy_until_.value_or(clock::now() + patience(0)));
    hold.unlock();
    for (node_message& report : reports) network->send(std::move(report));
    raft::node_set reached;
    for (peer_statistics const& peer : network->statistics().peers) {
        if (peer.urgent.connected) reached.insert(peer.node);
    }
    std::optional<placement_goals> goals;
    try {
        if (may_have_changed) goals = machine_->goals();
    } catch (error const&) {  // a damaged page, say: the known goals stay, and phantom.goals shows the error
    }
    hold.lock();
    busy_until_ = was_busy_until;

    if (goals && *goals != steward_->goals) {
        steward_->goals = std::move(*goals);
        steward_->listen_anew();  // in an idle group, the commit of the goal is what shows who stores nothing
    }
    steward_->observe(core, std::move(reached), steward_time());
    sheds_sessions_ = steward_->goals.draining.contains(core.id()) && core.role() != raft::role::leader;
    go_on_with_hand_over();
    change_members_if_due();
}

/// Locks do not move with the leadership, so new writers are held back, and those at work get a moment to end.
void replica::state::begin_hand_over(node_id successor) {
    constexpr std::chrono::seconds writers_grace{1};
    if (successor == member_->core().id()) return;
    hand_over_ = {successor, member_->core().term(), clock::now() + writers_grace};
    go_on_with_hand_over();
}

void replica::state::go_on_with_hand_over() {
    if (!hand_over_) return;
    auto& core = member_->core();
    bool const is_given_up = hand_over_->has_begun && core.transferee() == raft::nobody;
    if (core.role() != raft::role::leader || core.term() != hand_over_->term || is_given_up) {
        machine_->hold_writers(false);
        hand_over_.reset();
        steward_->listen_anew();  // after a failed attempt, writers get their turn before the next one
    } else if (!hand_over_->has_begun && (machine_->hold_writers(true) || clock::now() >= hand_over_->latest)) {
        hand_over_->has_begun = true;
        core.transfer_leadership(hand_over_->successor);
        wake_.notify_all();
    }
}

/// From the transport's thread, without the lock.
void replica::state::hear_report(node_id from, std::string_view bytes) {
    try {
        auto report = codec::unpack<node_report>(bytes);
        std::lock_guard const hold(mutex_);
        bool meets_strangers = false;
        for (auto const& [node, address] : report.addresses) {
            if (node == options.cluster.node || !member_->core().members().contains(node)) continue;
            if (std::string& known = self_.peers[node].address; known.empty()) {
                network->set_peer(node, address);
                known = address;
                meets_strangers = true;
            }
        }
        if (!steward_->hear(from, std::move(report), steward_time()) && !meets_strangers) return;
        for (auto const& [node, where] : steward_->places()) {
            if (node != options.cluster.node) self_.places[node] = where.text();
        }
        store_node_file(environment_, options.directory, self_);
    } catch (std::exception const& e) {
        tell(replica_event::kind::trouble, from, std::string("cannot record a node's report: ") + e.what());
    }
}

/// On a leader: whether the core would drop a change of the membership, because an earlier one may not be applied yet.
bool replica::state::is_changing_members() const {
    auto const& core = member_->core();
    return epoch() == 0 || core.members().is_joint() ||
           (last_change_.term == core.term() && member_->applied() < last_change_.index);
}

/// A node that has asked to join becomes a learner. The steward decides all else. One change at a time.
void replica::state::change_members_if_due() {
    auto& core = member_->core();
    if (core.role() != raft::role::leader || is_changing_members() || steward_->is_stopping || hand_over_) return;
    std::erase_if(joiners_, [&](node_id node) { return core.members().contains(node); });
    if (!joiners_.empty()) {
        core.propose_membership(raft::member_change{raft::change_kind::add_learner, *joiners_.begin()});
        last_change_ = core.log().last();
    } else if (placement_step const step = steward_->decide(core, steward_time()); step.successor != raft::nobody) {
        tell(replica_event::kind::hands_over, step.successor, {});
        begin_hand_over(step.successor);
    } else if (step) {
        core.propose_membership(step.change);
        last_change_ = core.log().last();
    }
}

/// The error of who asks another node than the leader.
void replica::state::require_leadership() const {
    if (member_->core().role() == raft::role::leader) return;
    throw error(errc::object_not_in_prerequisite_state, "this node is not the leader of its cluster")
        .with_hint(who_leads());
}

/// All incarnations of a node that are in the cluster.
std::vector<node_id> replica::state::members_called(node_id number) const {
    std::vector<node_id> found;
    for (node_id const node : member_->core().members().everyone()) {
        if (number_of(node) == number) found.push_back(node);
    }
    if (!found.empty()) return found;
    throw error(errc::undefined_object, "there is no node " + std::to_string(number) + " in this cluster")
        .with_hint("select * from phantom.cluster shows who is in it.");
}

/// Whether those who vote without `leaving` have a majority that is heard of now.
bool replica::state::can_spare(std::vector<node_id> const& leaving, transport_statistics const& connections) const {
    auto const& core = member_->core();
    // Who was killed a moment ago is missed by its connection first.
    auto const is_connected = [&](node_id node) {
        return std::ranges::any_of(connections.peers,
                                   [&](auto const& peer) { return peer.node == node && peer.urgent.connected; });
    };
    std::size_t voters = 0, heard = 0;
    for (node_id const node : core.members().voters.incoming.voters) {
        if (std::ranges::count(leaving, node) > 0) continue;
        ++voters;
        heard += node == options.cluster.node || (core.hears(node) && is_connected(node)) ? 1 : 0;
    }
    return 2 * heard > voters;
}

void replica::state::remove_member(node_id number) {
    auto connections = network->statistics();  // not under the lock: connections report what they notice under theirs
    std::unique_lock hold(mutex_);
    require_leadership();
    std::vector<node_id> leaving = members_called(number);
    // A new leader has heard of nobody yet, and a step of the steward is soon done.
    for (unsigned patience = 2 * options.election_ticks; !can_spare(leaving, connections) || is_changing_members();
         --patience) {
        if (patience == 0) {
            if (can_spare(leaving, connections)) break;
            throw error(errc::object_not_in_prerequisite_state,
                        "without node " + std::to_string(number) + " the cluster would have no majority")
                .with_detail("Too few of the remaining nodes are reachable.")
                .with_hint("Start them again, or remove first those that are gone for good.");
        }
        hold.unlock();
        std::this_thread::sleep_for(options.tick);
        connections = network->statistics();
        hold.lock();
        require_leadership();
        leaving = members_called(number);
    }
    auto& core = member_->core();
    raft::membership_change change{raft::transition::automatic, {}, {}};
    for (node_id const node : leaving) change.steps.push_back({raft::change_kind::remove, node});
    if (is_changing_members() || core.propose_membership(change) != raft::outcome::done) {
        throw error(errc::object_not_in_prerequisite_state, "another change of the cluster's members is under way")
            .with_hint("Try again once it is done.");
    }
    last_change_ = core.log().last();
    wake_.notify_all();
}

/// Refuses a hand-over that the steward would undo.
void replica::state::require_fit_to_lead(node_id node) const {
    group_picture const picture = steward_->picture(member_->core(), steward_time());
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

void replica::state::transfer_leadership(node_id number) {
    std::unique_lock hold(mutex_);
    // Who has just begun to lead has heard of nobody yet.
    for (unsigned patience = options.election_ticks; patience > 0; --patience) {
        require_leadership();
        auto& core = member_->core();
        for (node_id const node : members_called(number)) {
            if (!core.members().voters.contains(node) || !core.hears(node)) continue;
            require_fit_to_lead(node);
            return begin_hand_over(node);
        }
        hold.unlock();
        std::this_thread::sleep_for(options.tick);
        hold.lock();
    }
    throw error(errc::object_not_in_prerequisite_state,
                "node " + std::to_string(number) + " cannot become the leader now")
        .with_detail("It is not a voter, or has not been reachable recently.")
        .with_hint("select * from phantom.cluster shows which nodes can.");
}

}  // namespace phantomdb::cluster
