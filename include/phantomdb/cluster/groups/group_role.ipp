#pragma once

#include <phantomdb/cluster/groups/group_role.hpp>

#include <phantomdb/cluster/replica_state.hpp>

#include <algorithm>
#include <limits>
#include <utility>

namespace phantomdb::cluster {

group_role::group_role(group_transport& transport, identity self, group_record record,
                       std::function<void()> request_read)
    : transport_(transport),
      self_(self),
      request_read_(std::move(request_read)),
      nodes_(record.replicas),
      record_(std::move(record)) {}

void group_role::follow(group_record const& record, clock::time_point current_at) {
    {
        std::lock_guard const hold(nodes_mutex_);
        for (auto const& [id, node] : record.replicas) nodes_[id] = node;
    }
    std::lock_guard const hold(replica_->mutex());
    if (record.leader != record_.leader) pauses_.clear();
    record_ = record;
    record_current_at_ = current_at;
}

void group_role::follow_rebuild(std::optional<rebuild_record> const& rebuild, clock::time_point current_at) {
    std::lock_guard const hold(nodes_mutex_);
    fence_.follow(rebuild, current_at);
    PHANTOMDB_ASSERT(!fence_.is_fenced(self_.id));
}

void group_role::prepare(replica_log& log) {
    if (!log.empty()) return;
    if (self_.has_run) {
        throw error(errc::data_corrupted, "the log in \"" + replica_->options.directory + "\" is missing")
            .with_detail("This replica may have voted, so it cannot start again without its log.");
    }
    if (record_.founders.contains(self_.id)) {
        raft::membership founders;
        for (node_id const id : record_.founders) founders.voters.incoming.voters.insert(id);
        write_first_entry(log, founders);
    } else {
        // With a term in every log, an empty log is known to be a lost one.
        log.sync(log.write(raft::hard_state{1, raft::nobody, 0}, nullptr, {}));
    }
}

// ---- the network ----

void group_role::connect(replica_log const&) {
    transport_.attach(self_.group, *this);
    is_attached_ = true;
}

void group_role::disconnect() {
    if (std::exchange(is_attached_, false)) transport_.detach(self_.group);
}

node_id group_role::node_of(node_id member) const {
    std::lock_guard const hold(nodes_mutex_);
    auto const known = nodes_.find(member);
    return known != nodes_.end() && !fence_.is_fenced(member) ? known->second : raft::nobody;
}

template <class Body>
group_frame<Body> group_role::wrap(Body body) const {
    node_id const node = node_of(body.to);  // The transport drops frames to nobody.
    return {self_.group, transport_.node(), node, std::move(body)};
}

template <class Body>
void group_role::unwrap(group_frame<Body> wrapped) {
    if (wrapped.body.to != self_.id) return;  // It is for an earlier or a later replica on this node.
    {
        std::lock_guard const hold(nodes_mutex_);
        if (fence_.is_fenced(wrapped.body.from)) return;
        if constexpr (std::is_same_v<Body, raft::message>) {
            if (!fence_.admits(wrapped.body, clock::now(), election_timeout())) return;
        }
        if (number_of(wrapped.body.from) == number_of(wrapped.from))
            nodes_.try_emplace(wrapped.body.from, wrapped.from);
    }
    replica_->receive(std::move(wrapped.body));
}

void group_role::send(std::vector<raft::message> messages) {
    std::vector<group_raft_message> frames;
    frames.reserve(messages.size());
    for (raft::message& message : messages) frames.push_back(wrap(std::move(message)));
    transport_.network().send(std::move(frames));
}
bool group_role::send(image_piece piece) { return transport_.network().send(wrap(std::move(piece))); }
bool group_role::send(image_piece_reply reply) { return transport_.network().send(wrap(std::move(reply))); }

void group_role::receive(group_raft_message message) { unwrap(std::move(message)); }
void group_role::receive(group_image_piece piece) { unwrap(std::move(piece)); }
void group_role::receive(group_image_reply reply) { unwrap(std::move(reply)); }

void group_role::report_unreachable(node_id node) {
    std::lock_guard const hold(replica_->mutex());
    for (node_id const member : replica_->core().members().everyone()) {
        if (node_of(member) == node) replica_->core().report_unreachable(member);
    }
}

// ---- the members ----

group_role::clock::duration group_role::election_timeout() const {
    return replica_->options.election_ticks * replica_->options.tick;
}

void group_role::read_whole_log(storage::lsn_type from, storage::log_reader const& reader) const {
    replica_->read_log(from, std::numeric_limits<storage::lsn_type>::max(), reader);
}

void group_role::update_fence() {
    auto const& core = replica_->core();
    raft::node_set const members = core.members().everyone();
    std::set<node_id> peers(members.begin(), members.end());
    for (auto const& [id, node] : record_.replicas) {
        if (!record_.retired.contains(id)) peers.insert(id);
    }
    peers.erase(self_.id);
    std::unique_lock hold(nodes_mutex_);
    fence_.set_peers(peers);
    std::optional<rebuild_record> const rebuild = fence_.rebuild();
    hold.unlock();
    if (auto append = rebuild ? next_forced_append(core, replica_->member().applied(), *rebuild) : std::nullopt)
        replica_->member().step(*std::move(append));
}

void group_role::look_after_members(std::unique_lock<std::mutex>&) {
    update_fence();
    replica_->go_on_with_hand_over();
    if (replica_->core().role() != raft::role::leader) return campaign_if_preferred();
    auto const now = clock::now();
    sample_log(now);
    if (replica_->is_changing_members() || replica_->is_handing_over()) {
        step_due_since_.reset();
    } else if (transport_.is_stopping(transport_.node())) {
        node_id const successor = best_group_successor(record_, self_.id, progress());
        if (successor != raft::nobody) hand_over_to(successor, now);
    } else if (!are_members_sealed_) {
        seal_members();
    } else {
        take_step_if_due(now);
    }
}

/// A replica uses a membership only once it knows that the change is committed. Until a majority has that on disk, an
/// election may still need a removed voter. Any further entry makes them store the commit index.
void group_role::seal_members() {
    step_due_since_.reset();
    are_members_sealed_ = replica_->propose_members(raft::member_change{raft::change_kind::update, self_.id});
}

/// The preferred leader of a new group asks on every tick, because the other founders may not be open yet.
void group_role::campaign_if_preferred() {
    auto& core = replica_->core();
    if (core.term() > 1 || record_.leader != self_.id || !record_.founders.contains(self_.id)) return;
    if (early_campaigns_ == 2 * replica_->options.election_ticks) return;
    ++early_campaigns_;
    core.campaign();
}

void group_role::sample_log(clock::time_point now) {
    auto const& core = replica_->core();
    if (std::exchange(led_term_, core.term()) != core.term()) {
        leads_since_ = next_sample_ = now;
        newer_log_end_ = core.log().last_index();
        are_members_sealed_ = false;
    }
    if (now < next_sample_) return;
    next_sample_ = now + election_timeout() / 2;
    older_log_end_ = std::exchange(newer_log_end_, core.log().last_index());
}

std::vector<member_progress> group_role::progress() const {
    auto const& core = replica_->core();
    auto const now = clock::now();
    std::vector<member_progress> members;
    for (raft::peer const& peer : core.peers()) {
        member_progress& member = members.emplace_back();
        member.id = peer.node;
        member.is_voter = !peer.state.is_learner;
        member.is_reachable = core.hears(peer.node);
        member.replicated = peer.state.match;
        bool const keeps_up = led_term_ == core.term() && peer.state.state == raft::progress_state::replicate &&
                              peer.state.match >= older_log_end_;
        member.is_caught_up = peer.node == self_.id || (member.is_reachable && keeps_up);
        auto const pause = pauses_.find(peer.node);
        member.may_lead =
            !transport_.is_stopping(node_of(peer.node)) && (pause == pauses_.end() || now >= pause->second.until);
    }
    return members;
}

void group_role::take_step_if_due(clock::time_point now) {
    membership_step const step = next_membership_step(record_, self_.id, progress());
    // A new leader may not know yet that its predecessor is stopping.
    bool const is_early = step.successor != raft::nobody && now < leads_since_ + election_timeout();
    if (!step || is_early) return step_due_since_.reset();
    if (!step_due_since_) step_due_since_ = now;
    if (record_current_at_ < *step_due_since_) return request_read_();
    step_due_since_.reset();
    PHANTOMDB_ASSERT(!step.change || step.change->kind != raft::change_kind::remove ||
                     (step.change->node != self_.id && !record_.voters.contains(step.change->node)));
    if (step.change) replica_->propose_members(*step.change);
    else hand_over_to(step.successor, now);
}

/// A failed transfer stops commits for an election timeout, so each one doubles the pause before the next.
void group_role::hand_over_to(node_id successor, clock::time_point now) {
    clock::duration const shortest = 2 * election_timeout(), longest = 128 * election_timeout();
    transfer_pause& pause = pauses_[successor];
    pause.length = now > pause.until + longest ? shortest : std::clamp(2 * pause.length, shortest, longest);
    pause.until = now + pause.length;
    replica_->tell(replica_event::kind::hands_over, successor, {});
    // An even spread of leaders is not worth a failed transaction, unless long ones have prevented it for minutes.
    bool const can_stay = record_.voters.contains(self_.id) && !transport_.is_stopping(transport_.node());
    replica_->begin_hand_over(successor, can_stay && pause.length < longest);
}

bool group_role::awaits_successor() const {
    std::lock_guard const hold(replica_->mutex());
    auto const& core = replica_->core();
    if (replica_->has_failed()) return false;
    if (core.role() == raft::role::leader)
        return replica_->is_handing_over() || best_group_successor(record_, self_.id, progress()) != raft::nobody;
    // The successor may still need this replica's vote.
    return core.leader() == raft::nobody &&
           (replica_->is_handing_over() || clock::now() < hand_over_ended_at_ + election_timeout());
}

// ---- reports ----

replica_status group_role::status() const {
    std::lock_guard const hold(replica_->mutex());
    return replica_->local_status();
}

void group_role::describe(replica_report& report) const {
    std::lock_guard const hold(replica_->mutex());
    auto const& core = replica_->core();
    replica_status const local = replica_->local_status();
    report.is_lost = replica_->has_failed();
    report.role = local.role;
    report.term = local.term;
    report.leader = core.leader();
    report.applied = local.applied;
    if (std::lock_guard const fence_hold(nodes_mutex_); !report.is_lost)
        report.log = {core.log().last(), fence_.rebuild() ? fence_.rebuild()->term : 0};
    report.log_bytes = local.log_bytes;
    for (node_id const member : core.members().everyone()) {
        report.members.insert(member);
        if (core.members().voters.contains(member)) report.voters.insert(member);
    }
    if (local.role != raft::role::leader) return;
    report.has_final_members = led_term_ == core.term() && are_members_sealed_ && !replica_->is_changing_members();
    for (member_progress const& member : progress()) {
        if (member.is_caught_up) report.caught_up.insert(member.id);
    }
}

}  // namespace phantomdb::cluster
