/// @file Defines `steward`: what a node remembers of the members of its group, and when it takes a step of cluster/placement.hpp.
///
/// As pure as `group_member`: the host passes in the time, the Raft core and what others report, and carries out the steps. Calls must
/// not overlap.
///
///     now and then, on every node    send(steward.report(core));          // to all members; may be lost
///     on a report                    steward.hear(from, report, now);
///     every tick                     steward.observe(core, reached, now);
///     then, if it takes writes       step = steward.decide(core, now);    // transfer_leadership or propose_membership
///
/// Three rules keep a group from going to and fro while nodes come and go:
///
/// 1. A new leader listens for an election timeout before its first step.
/// 2. A silent voter keeps its vote for `placement_goals::replace_after`, and does not get it back just for returning.
/// 3. Each hand-over to a node doubles the pause before the next one to that node: a failed one stops commits for an election timeout.
#pragma once

#include <phantomdb/cluster/placement.hpp>
#include <phantomdb/raft/progress.hpp>
#include <phantomdb/raft/ready.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// What a node tells the others, in the form of codec/archive.hpp.
struct node_report {
    /// As `place::text`. Its own; from a leader also those of others, for nodes that have never met them.
    std::map<raft::node_id, std::string> places;
    std::vector<raft::node_id> reached;
    bool is_stopping = false;
    /// Added by the host of a leader: where the members are reached. Two that joined at the same time have not met.
    std::map<raft::node_id, std::string> addresses{};

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & places & reached & is_stopping & addresses;
    }
};

class steward {
public:
    using duration = std::chrono::milliseconds;
    using moment = duration;  ///< since any fixed time

    steward(raft::node_id self, place where, duration election_timeout) : self_(self), timeout_(election_timeout) {
        places_[self] = std::move(where);
    }

    placement_goals goals;     ///< as of what this node has applied
    bool is_stopping = false;  ///< this node is about to stop, and must not be handed the lead

    /// Of all nodes that were ever heard of. The host keeps them over restarts, since a node that is down cannot report.
    std::map<raft::node_id, place> const& places() const { return places_; }
    void remember(raft::node_id node, place where) { places_.try_emplace(node, std::move(where)); }

    template <class Core>
    node_report report(Core const& core) const {
        node_report made{{{self_, places_.at(self_).text()}}, {reached_.begin(), reached_.end()}, is_stopping};
        if (core.role() != raft::role::leader) return made;
        for (auto const& [node, where] : places_) {
            if (core.members().contains(node)) made.places[node] = where.text();
        }
        return made;
    }

    /// Returns true if `places` has changed.
    bool hear(raft::node_id from, node_report report, moment now) {
        bool changed = false;
        for (auto const& [node, text] : report.places) {
            auto const where = parse_place(text);
            auto const known = places_.find(node);
            if (!where || (known != places_.end() && (node != from || known->second == *where))) continue;
            places_[node] = *where;
            changed = true;
        }
        reports_[from] = {now, std::move(report)};
        return changed;
    }

    /// Takes no step for an election timeout. After that, only those count as caught up that have the log as it ends now.
    void listen_anew() { log_ends_.clear(); }

    /// `reached`: the nodes to which this one has a connection.
    template <class Core>
    void observe(Core const& core, raft::node_set reached, moment now) {
        reached_ = std::move(reached);
        raft::node_set const members = core.members().everyone();
        std::erase_if(heard_at_, [&](auto const& entry) { return !members.contains(entry.first); });
        for (raft::node_id const node : members) {
            if (hears(core, node) || !heard_at_.contains(node)) heard_at_[node] = now;
        }
        if (core.role() != raft::role::leader || core.term() != term_) log_ends_.clear();
        term_ = core.term();
        if (core.role() != raft::role::leader) return;
        log_ends_.emplace_back(now, core.log().last_index());
        while (log_ends_.size() > 1 && log_ends_[1].first <= now - timeout_) log_ends_.pop_front();
    }

    /// On any node; only a leader knows who has caught up.
    template <class Core>
    group_picture picture(Core const& core, moment now) const {
        group_picture made{core.leader(), {}, goals};
        for (raft::node_id const node : core.members().everyone()) {
            member_picture member{node};
            if (auto const known = places_.find(node); known != places_.end()) member.where = known->second;
            member.is_voter = core.members().voters.incoming.voters.contains(node);
            member.is_heard = hears(core, node);
            member.is_overdue = !member.is_heard && is_overdue(node, now);
            member.is_caught_up = member.is_heard && is_caught_up(core, node);
            member.can_lead = member.is_caught_up && can_lead(core, node, now);
            made.members.push_back(std::move(member));
        }
        return made;
    }

    /// For a leader that has applied everything before its term, `goals` included, and has no change of the membership in its log that
    /// is not applied. The host has to carry the step out.
    template <class Core>
    placement_step decide(Core const& core, moment now) {
        bool const has_listened = !log_ends_.empty() && log_ends_.front().first <= now - timeout_;
        if (!has_listened || core.term() != term_ || core.members().is_joint() || core.transferee() != raft::nobody)
            return {};
        placement_step step = next_step(picture(core, now));
        if (step.successor != raft::nobody) {
            attempt& last = attempts_[step.successor];
            bool const is_forgotten = last.pause == duration{} || now - last.at > 2 * longest_pause * timeout_;
            last = {now, is_forgotten ? 2 * timeout_ : std::min(2 * last.pause, longest_pause * timeout_)};
        }
        return step;
    }

private:
    static constexpr int longest_pause = 128;  // election timeouts

    struct attempt {
        moment at{};
        duration pause{};
    };

    template <class Core>
    bool hears(Core const& core, raft::node_id node) const {
        return node == self_ || (reached_.contains(node) && (core.role() != raft::role::leader || core.hears(node)));
    }

    bool is_overdue(raft::node_id node, moment now) const {
        auto const heard = heard_at_.find(node);
        return goals.replace_after() != duration{} && heard != heard_at_.end() &&
               now - heard->second >= std::max(goals.replace_after(), 2 * timeout_);
    }

    /// By time and not by a number of entries: a far node of a busy group is always a round trip behind.
    template <class Core>
    bool is_caught_up(Core const& core, raft::node_id node) const {
        if (core.role() != raft::role::leader || log_ends_.empty()) return false;
        raft::progress const* const peer = core.peers().find(node);
        return peer->state == raft::progress_state::replicate && peer->match >= log_ends_.front().second;
    }

    template <class Core>
    bool can_lead(Core const& core, raft::node_id node, moment now) const {
        auto const tried = attempts_.find(node);
        if (tried != attempts_.end() && now < tried->second.at + tried->second.pause) return false;
        auto const heard = reports_.find(node);
        if (heard == reports_.end() || now - heard->second.first > 2 * timeout_) return false;
        node_report const& said = heard->second.second;
        auto const is_reached = [&](raft::node_id voter) -> std::optional<bool> {
            return voter == node || std::ranges::count(said.reached, voter) > 0;
        };
        return !said.is_stopping && core.members().voters.result(is_reached) == raft::vote_result::won;
    }

    raft::node_id self_;
    duration timeout_;
    std::map<raft::node_id, place> places_;
    std::map<raft::node_id, std::pair<moment, node_report>> reports_;
    std::map<raft::node_id, moment> heard_at_;
    std::map<raft::node_id, attempt> attempts_;  // the last hand-over to each node
    raft::node_set reached_;
    raft::term_number term_ = 0;
    /// Where the log ended at each tick of this leader's term, back to an election timeout ago.
    std::deque<std::pair<moment, raft::log_index>> log_ends_;
};

}  // namespace phantomdb::cluster
