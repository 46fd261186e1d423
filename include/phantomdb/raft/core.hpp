/// @file Defines `raft_core`, the state machine of one node. How a host drives it: `raft.hpp`.
///
/// Terms and roles change here and nowhere else. The rest is beside it:
///
/// - `node_state.hpp`: what a node has in every role;
/// - `election.hpp`: whom it votes for, and how it asks for votes;
/// - `replication.hpp`: how a leader's log gets to a follower;
/// - `leadership.hpp`: what a leader does in its term;
/// - `handout.hpp`: how what has come of it is put together for the host.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/raft/core_options.hpp>
#include <phantomdb/raft/election.hpp>
#include <phantomdb/raft/handout.hpp>
#include <phantomdb/raft/leadership.hpp>
#include <phantomdb/raft/node_state.hpp>
#include <phantomdb/raft/replication.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::raft {

/// The Raft consensus algorithm as a value: messages and ticks in, `ready` out. It has no thread, clock, file or socket, so
/// calls must not overlap; the same calls with the same numbers from `Random` lead to the same state.
///
/// `LogView` is the stored log (see `log_view.hpp`), `Random` a uniform random bit generator.
template <log_view LogView, std::invocable Random>
class raft_core {
public:
    /// A node as of its last start: `state` was stored, `members` are those of the newest image in the log or of what was
    /// applied since, up to `applied`, which is not below the start of the log. `log` outlives the core.
    raft_core(core_options const& options, LogView const& log, hard_state const& state, membership members,
              log_index applied, Random random)
        : node_(options, log), random_(std::move(random)) {
        PHANTOMDB_ASSERT(options.id != nobody);
        PHANTOMDB_ASSERT(options.heartbeat_ticks > 0 && options.election_ticks > options.heartbeat_ticks);
        PHANTOMDB_ASSERT(options.max_inflight_bytes == no_limit ||
                         options.max_inflight_bytes >= options.max_message_bytes);
        PHANTOMDB_ASSERT(options.reads == read_mode::quorum || options.check_quorum);
        node_.peers.switch_to(std::move(members), node_.log.last_index());
        if (!state.empty()) {
            node_.log.commit_to(state.commit);  // may lag behind what was applied, and even compacted
            node_.term = state.term;
            node_.vote = state.vote;
            if (options.reads == read_mode::lease) node_.promised_until = options.election_ticks + 1;
        }
        if (applied > node_.log.applied()) {
            node_.log.commit_to(applied);
            node_.log.applied_to(applied, 0);
        }
        node_.members_index = node_.log.applied();
        become_follower(node_.term, nobody);
        handout_.begin(node_);
    }

    // What comes in

    /// Takes a message of a peer, or one this node handed out for itself in `after_persist`.
    outcome step(message m) {
        if (is_reply(m.kind) && node_.peers.find(m.from) == nullptr) return outcome::unknown_sender;
        return handle(std::move(m));
    }

    /// Time passes.
    void tick() {
        ++node_.ticks;
        ++node_.election_elapsed;
        if (node_.role == role::leader) {
            if (leadership_.tick(node_)) return;
            node_.warn(warning::quorum_inactive);
            become_follower(node_.term, nobody);
        } else if (is_promotable(node_) && node_.election_elapsed >= election_timeout_) {
            node_.election_elapsed = 0;
            start_election(first_candidacy());
        }
    }

    /// Tries to become leader now. Not while another node may lead by a lease.
    void campaign() {
        if (node_.has_promised()) return;
        start_election(first_candidacy());
    }

    /// Proposes a command. `done` means that it is on its way, not that it will be committed. Not empty: an empty command in
    /// `ready::committed` is a leader's own.
    outcome propose(payload command) {
        std::vector<entry> entries(1);
        entries[0].data = std::move(command);
        return propose(std::move(entries));
    }
    /// Proposes several at once: all of them follow each other in the log, or none is there.
    outcome propose(std::vector<entry> entries) {
        PHANTOMDB_ASSERT(!entries.empty());
        message m;
        m.kind = message_kind::propose;
        m.from = node_.options.id;
        m.entries = std::move(entries);
        return handle(std::move(m));
    }
    /// Proposes a change of the membership. At most one is in the log and not applied; a further one becomes an empty command.
    outcome propose_membership(membership_change const& change) {
        std::vector<entry> entries(1);
        entries[0].kind = entry_kind::membership_change;
        entries[0].data = encode(change);
        return propose(std::move(entries));
    }
    /// As above, for one step, which takes no joint membership.
    outcome propose_membership(member_change step) {
        std::vector<entry> entries(1);
        entries[0].kind = entry_kind::member_change;
        entries[0].data = encode(membership_change{transition::automatic, {step}, {}});
        return propose(std::move(entries));
    }

    /// Asks from which index on a read that begins now is linearizable. The answer comes in `ready::reads` under the same
    /// `context`, or never (leaders change, messages get lost): ask again then.
    void read_index(payload context) {
        message m;
        m.kind = message_kind::read_index;
        m.from = node_.options.id;
        m.context = std::move(context);
        handle(std::move(m));
    }

    /// Asks the leader to let `to` lead. It takes no proposals until that one leads, or an election timeout has passed.
    void transfer_leadership(node_id to) {
        message m;
        m.kind = message_kind::transfer_leader;
        m.from = to;
        handle(std::move(m));
    }

    /// Makes a follower forget whom it follows, so that it votes for others in spite of `check_quorum`: for a host that knows
    /// the leader to be gone. A message of the leader makes it remember. Refused where reads rely on the leader's lease.
    void forget_leader() {
        if (node_.role != role::follower) return;
        if (node_.options.reads == read_mode::lease) return node_.warn(warning::cannot_forget_by_lease);
        node_.leader = nobody;
    }

    /// A message to `node` was lost, or it cannot be reached.
    void report_unreachable(node_id node) {
        progress* const peer = node_.role == role::leader ? node_.peers.find(node) : nullptr;
        if (peer != nullptr) peer->lost_message();
    }
    /// An image for `node` has been sent to the end, or has failed. Until then, or until the peer acknowledges it, nothing else is
    /// sent: a host reports every image it was given to send, be it late or after a guess.
    void report_image(node_id node, bool arrived) {
        progress* const peer = node_.role == role::leader ? node_.peers.find(node) : nullptr;
        if (peer != nullptr) peer->ended_image(arrived);
    }

    /// With `defer_commit_notices`: whether this node leads, and has not told everyone what is committed.
    bool owes_commit_notice() const { return node_.role == role::leader && leadership_.owes_commit_notice(node_); }
    /// Tells them now.
    void announce_commit() {
        if (node_.role == role::leader) leadership_.announce_commit(node_);
    }
    /// Tells them now, and of the next few commits at once: for a host that knows of somebody who waits there.
    void hurry_commit_notices() {
        if (node_.role == role::leader) leadership_.hurry_commit_notices(node_);
    }

    // What goes out

    bool has_ready() const { return handout_.has_ready(node_); }

    /// Takes the work at hand; empty where `has_ready` says no. With synchronous writes, `advance` comes before the next one.
    ready take_ready() {
        if (node_.role == role::leader) leadership_.send_proposed(node_);
        return handout_.take_ready(node_);
    }

    /// Synchronous writes: the last `ready` is stored, its messages are sent or will be, and its entries are applied.
    void advance() {
        auto done = handout_.finish();
        for (message& m : done.to_self) handle(std::move(m));
        if (done.to_persist) persisted(*done.to_persist);
        if (done.to_apply) applied(*done.to_apply);
    }

    /// Asynchronous writes: what came with the ticket, and with all before, is stored. Tickets come back in order.
    void persisted(persist_ticket const& ticket) {
        if (ticket.last.index != 0 && ticket.term == node_.term) node_.log.stored(ticket.last);
        // An image is committed state, in whatever term.
        if (ticket.image != 0) {
            node_.log.stored_image(ticket.image);
            applied_to(ticket.image, 0, 0);
        }
    }
    /// Asynchronous writes: what came with the ticket, and with all before, is applied. Membership changes among it went
    /// through `apply` before.
    void applied(apply_ticket const& ticket) { applied_to(ticket.index, ticket.bytes, ticket.payload_bytes); }

    /// Switches to the membership that a committed `change` leads to. The host calls it when it applies such an entry, and
    /// may call it with an empty set of steps of node 0 where it decides, like every node, to skip it. A change that cannot be
    /// made is refused by all nodes alike, and nothing changes.
    membership_error apply(membership_change const& change) {
        membership_result result = changed(node_.peers.members(), change);
        if (result) switch_to(std::move(result.members));
        return result.error;
    }
    /// As above, from the entry. Ignored where the members are as of a later one already: an image overtook it.
    membership_error apply(entry const& e) {
        if (e.index <= node_.members_index) return membership_error::none;
        node_.members_index = e.index;
        std::optional<membership_change> const change = decode_membership_change(e.data.view());
        PHANTOMDB_ASSERT(change.has_value());
        return apply(*change);
    }

    // What it is

    node_id id() const { return node_.options.id; }
    core_options const& options() const { return node_.options; }
    raft::role role() const { return node_.role; }
    node_id leader() const { return node_.leader; }
    term_number term() const { return node_.term; }
    node_id vote() const { return node_.vote; }
    /// Whether this node leads and a quorum will not vote for another before its next tick. Binding where all nodes have
    /// `read_mode::lease`.
    bool has_lease() const { return node_.role == role::leader && leadership_.has_lease(node_); }
    /// Whether this node leads and `node` has answered it lately: a heartbeat of less than an election timeout ago. Itself always.
    bool hears(node_id node) const {
        progress const* const peer = node_.peers.find(node);
        if (node_.role != role::leader || peer == nullptr) return false;
        return node == node_.options.id ||
               (peer->beat != 0 && node_.ticks + 1 - peer->beat < node_.options.election_ticks);
    }
    /// Whom leadership is being transferred to.
    node_id transferee() const { return leadership_.transferee(); }
    raft_log<LogView> const& log() const { return node_.log; }
    membership const& members() const { return node_.peers.members(); }
    /// What the leader knows of everyone; of no meaning on others.
    peer_table const& peers() const { return node_.peers; }
    /// How often something was noticed.
    std::uint64_t count(warning w) const { return node_.warned[static_cast<std::size_t>(w)]; }
    /// Sets when the next election begins, until the role or the term changes: for tests and simulations.
    void set_election_timeout(unsigned ticks) { election_timeout_ = ticks; }

private:
    // Roles

    void reset(term_number term) {
        if (node_.term != term) {
            node_.term = term;
            node_.vote = nobody;
        }
        node_.leader = nobody;
        node_.election_elapsed = 0;
        election_timeout_ =
            node_.options.election_ticks + static_cast<unsigned>(random_() % node_.options.election_ticks);
        votes_ = {};
        leadership_ = {};
        node_.peers.reset(node_.log.last_index());
        if (progress* const own = node_.peers.find(node_.options.id)) own->match = node_.log.last_index();
    }
    void become_follower(term_number term, node_id leader) {
        reset(term);
        node_.leader = leader;
        node_.role = role::follower;
    }
    void become_candidate() {
        PHANTOMDB_ASSERT(node_.role != role::leader);
        reset(node_.term + 1);
        node_.vote = node_.options.id;
        node_.role = role::candidate;
    }
    // Changes nothing that a real candidacy would: neither term nor vote.
    void become_pre_candidate() {
        PHANTOMDB_ASSERT(node_.role != role::leader);
        votes_ = {};
        node_.leader = nobody;
        node_.role = role::pre_candidate;
    }
    void become_leader() {
        PHANTOMDB_ASSERT(node_.role == role::candidate);
        reset(node_.term);
        node_.leader = node_.options.id;
        node_.role = role::leader;
        leadership_.begin(node_);
    }

    // Elections

    candidacy first_candidacy() const { return node_.options.pre_vote ? candidacy::pre : candidacy::real; }
    void start_election(candidacy kind) {
        if (node_.role == role::leader) return;
        if (!is_promotable(node_)) return node_.warn(warning::cannot_be_leader);
        // Among what is committed and not applied may be the change that takes this node's vote away.
        if (node_.log.has_unapplied_change()) return node_.warn(warning::change_not_applied);
        stand(kind);
    }
    void stand(candidacy kind) {
        if (kind == candidacy::pre) {
            become_pre_candidate();
        } else {
            become_candidate();
        }
        request_votes(node_, kind);
    }
    void count_vote(message const& m) {
        votes_.add(m.from, !m.rejected);
        switch (votes_.result(node_.peers.members().voters)) {
            case vote_result::won:
                if (node_.role == role::pre_candidate) {
                    stand(candidacy::real);
                } else if (votes_.vote_of(node_.options.id)) {
                    // Not by the others' votes alone: until its own is stored, and with it the term and the log it was won with, a
                    // restart could have it stand in this term again, win by the same votes, and put other entries where it had some.
                    become_leader();
                }
                break;
            case vote_result::lost: become_follower(node_.term, nobody); break;
            case vote_result::pending: break;
        }
    }

    // Messages, whatever the role

    outcome handle(message m) {
        if (m.term > node_.term) {
            if (ignores_candidate(node_, m)) return outcome::done;
            meet_newer_term(m);
        } else if (m.term != 0 && m.term < node_.term) {
            answer_older_term(m);
            return outcome::done;
        }
        switch (m.kind) {
            case message_kind::vote:
            case message_kind::pre_vote: answer_candidate(node_, m); return outcome::done;
            case message_kind::vote_reply:
            case message_kind::pre_vote_reply:
                if (m.rejected && m.committed.index > node_.log.committed() && node_.log.holds(m.committed)) {
                    node_.log.commit_to(m.committed.index);
                    // With what is committed now, it may not be one to campaign.
                    if (node_.role != role::leader) become_follower(node_.term, nobody);
                }
                break;
            default: break;
        }
        switch (node_.role) {
            case role::leader: return leadership_.hear(node_, std::move(m));
            case role::follower: return follow(std::move(m));
            default: return compete(std::move(m));
        }
    }
    void meet_newer_term(message const& m) {
        // A pre-vote asks about a term that has not begun; its being granted does not begin it either.
        if (m.kind == message_kind::pre_vote) return;
        if (m.kind == message_kind::pre_vote_reply && !m.rejected) return;
        bool const from_leader =
            m.kind == message_kind::append || m.kind == message_kind::heartbeat || m.kind == message_kind::image;
        become_follower(m.term, from_leader ? m.from : nobody);
    }
    void answer_older_term(message const& m) {
        bool const from_leader = m.kind == message_kind::append || m.kind == message_kind::heartbeat;
        if (from_leader && (node_.options.check_quorum || node_.options.pre_vote)) {
            // A leader of an older term whom nobody else would tell: candidates of this node's term are ignored by those who
            // hear it. Without an answer this node could neither follow it nor replace it.
            node_.send(message_to(m.from, message_kind::append_reply));
        } else if (m.kind == message_kind::pre_vote) {
            // Else a candidate with a longer log and an older term would ask for ever.
            message reply = message_to(m.from, message_kind::pre_vote_reply);
            reply.term = node_.term;
            reply.rejected = true;
            node_.send(std::move(reply));
        }
    }

    // As a candidate of either kind

    outcome compete(message m) {
        switch (m.kind) {
            case message_kind::propose: return outcome::dropped;
            case message_kind::append:
            case message_kind::heartbeat:
            case message_kind::image:
                // Someone leads in this term already.
                become_follower(m.term, m.from);
                return follow(std::move(m));
            case message_kind::vote_reply:
                if (node_.role == role::candidate) count_vote(m);
                break;
            case message_kind::pre_vote_reply:
                // One that was granted for this term comes late, and says nothing of the next.
                if (node_.role == role::pre_candidate && (m.rejected || m.term > node_.term)) count_vote(m);
                break;
            default: break;
        }
        return outcome::done;
    }

    // As a follower

    outcome follow(message m) {
        switch (m.kind) {
            case message_kind::append:
                node_.hear_leader(m.from);
                node_.send(accept_entries(node_.log, m));
                break;
            case message_kind::heartbeat: {
                node_.hear_leader(m.from);
                node_.log.commit_to(m.commit);
                message reply = message_to(m.from, message_kind::heartbeat_reply);
                reply.read_round = m.read_round;
                reply.beat = m.beat;
                node_.send(std::move(reply));
                break;
            }
            case message_kind::image:
                node_.hear_leader(m.from);
                accept_image(m);
                break;
            case message_kind::propose:
                if (node_.leader == nobody || !node_.options.forward_proposals) return outcome::dropped;
                [[fallthrough]];
            case message_kind::transfer_leader:
            case message_kind::read_index:
                if (node_.leader == nobody) break;
                m.to = node_.leader;
                node_.send(std::move(m));
                break;
            // The leader wishes it: no pre-vote, it is known that nothing is cut off.
            case message_kind::timeout_now: start_election(candidacy::by_transfer); break;
            case message_kind::read_index_reply: node_.out.answer({m.index, std::move(m.context)}); break;
            default: break;
        }
        return outcome::done;
    }
    void accept_image(message const& m) {
        PHANTOMDB_ASSERT(m.image != nullptr);
        node_.acknowledge(m.from, restore(m.image) ? node_.log.last_index() : node_.log.committed());
    }
    /// False where the image is not needed, or not for this node.
    bool restore(image_ref const& image) {
        if (image->id.index <= node_.log.committed()) return false;
        if (!image->members.contains(node_.options.id)) {
            node_.warn(warning::image_without_us);
            return false;
        }
        if (node_.log.holds(image->id)) {
            // All of it is here, only not known to be committed.
            node_.log.commit_to(image->id.index);
            return false;
        }
        node_.log.restore(image);
        node_.members_index = image->id.index;
        node_.peers.restart_with(image->members, node_.log.last_index());
        return true;
    }

    // Applying and membership

    void applied_to(log_index index, std::uint64_t bytes, std::uint64_t payload_bytes) {
        node_.log.applied_to(std::max(index, node_.log.applied()), bytes);
        if (node_.role == role::leader) leadership_.hear_applied(node_, payload_bytes);
    }
    void switch_to(membership members) {
        node_.peers.switch_to(std::move(members), node_.log.last_index());
        if (node_.role != role::leader) return;
        progress const* const own = node_.peers.find(node_.options.id);
        if (own != nullptr && !own->is_learner) {
            leadership_.hear_new_members(node_);
        } else if (node_.options.step_down_on_removal) {
            become_follower(node_.term, nobody);
        }
    }

    node_state<LogView> node_;
    leadership<LogView> leadership_;  // of no meaning, and as new, where this node does not lead
    tally votes_;                     // a candidate's
    handout<LogView> handout_;
    Random random_;
    unsigned election_timeout_ = 0;  // in [election_ticks, 2 × election_ticks)
};

}  // namespace phantomdb::raft
