/// @file Defines `leadership`: what a leader does in its term.
///
/// 1. It appends what is proposed to its log, and sends everyone what they lack (`replication.hpp`).
/// 2. What a quorum holds is committed, if the last of it is of this term. The others are told so at once, or with the next entries.
/// 3. Reads wait until a quorum has confirmed that nobody has followed this leader (`read_only.hpp`), unless it has a lease.
/// 4. A lease counts from when a heartbeat was sent that a quorum has answered: for an election timeout it votes for nobody else.
/// 5. It may hand leadership over. Proposals wait meanwhile, and there is no lease any more.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/raft/node_state.hpp>
#include <phantomdb/raft/read_only.hpp>
#include <phantomdb/raft/replication.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::raft {

/// What figure 2 of the Raft paper lists as the state of leaders, beyond what they know of their peers; a new one for each term. All
/// functions take the node that leads, always the same one. When it ceases to lead is not decided here.
template <log_view LogView>
class leadership {
public:
    using state = node_state<LogView>;

    /// `node` has won its term.
    void begin(state& node) {
        progress* const own = node.peers.find(node.options.id);
        PHANTOMDB_ASSERT(own != nullptr);
        own->become_replicate();
        own->recently_active = true;
        // There may be a change among what is not applied yet; the next one waits for all of it.
        pending_change_ = node.log.last_index();
        // Entries of older terms are committed only together with one of this term (section 5.4.2).
        PHANTOMDB_ASSERT(append(node, std::vector<entry>(1)));
        broadcast_append(node);
    }

    /// Time passes. False where no quorum was heard of for an election timeout: then `node` has to step down.
    bool tick(state& node) {
        ++heartbeat_elapsed_;
        if (node.election_elapsed >= node.options.election_ticks) {
            node.election_elapsed = 0;
            if (node.options.check_quorum) {
                if (!node.peers.is_quorum_active()) return false;
                for_others(node, [](node_id, progress& peer) { peer.recently_active = false; });
            }
            transferee_ = nobody;  // it had an election timeout to take over
        }
        if (heartbeat_elapsed_ >= node.options.heartbeat_ticks) {
            heartbeat_elapsed_ = 0;
            broadcast_heartbeat(node, audience::due);
        }
        return true;
    }

    /// Takes a message of this term, or one without.
    outcome hear(state& node, message m) {
        switch (m.kind) {
            case message_kind::propose: return propose(node, std::move(m.entries));
            case message_kind::read_index: accept_read(node, std::move(m)); return outcome::done;
            default: break;
        }
        progress* const peer = node.peers.find(m.from);
        if (peer == nullptr) return outcome::done;
        switch (m.kind) {
            case message_kind::append_reply:
                peer->recently_active = true;
                if (!m.rejected) {
                    if (hear_acknowledgement(node.log, *peer, m.index)) go_on(node, m.from, *peer);
                } else if (hear_refusal(node.log, *peer, m)) {
                    send_append(node, m.from, *peer, true);
                }
                break;
            case message_kind::heartbeat_reply:
                peer->recently_active = true;
                peer->paused = false;
                peer->beat = std::max(peer->beat, m.beat);
                // Also an empty one, where the window is full or the peer was probed: it gets things going again.
                if (peer->match < node.log.last_index() || peer->state == progress_state::probe)
                    send_append(node, m.from, *peer, true);
                if (m.read_round != 0) {
                    read_queue_.acknowledge(m.from, m.read_round);
                    answer_confirmed_reads(node);
                }
                break;
            case message_kind::transfer_leader: begin_transfer(node, m.from, *peer); break;
            default: break;
        }
        return outcome::done;
    }

    /// With `batch_appends`: sends what was proposed since the last call.
    void send_proposed(state& node) {
        if (!std::exchange(has_proposed_, false)) return;
        for_others(node, [&](node_id to, progress& peer) { send_entries(node, to, peer); });
    }

    /// Whether `announce_commit` would send something.
    bool owes_commit_notice(state const& node) const {
        return std::any_of(node.peers.begin(), node.peers.end(), [&](peer const& p) {
            return p.node != node.options.id && lacks_commit_notice(node, p.state);
        });
    }
    void announce_commit(state& node) {
        for_others(node, [&](node_id to, progress& peer) {
            if (lacks_commit_notice(node, peer)) send_append(node, to, peer, true);
        });
    }
    /// Who waits for one commit on another node mostly waits for the next ones, too.
    void hurry_commit_notices(state& node) {
        if (!node.options.defer_commit_notices) return;
        prompt_commits_ = commits_in_a_hurry;
        announce_commit(node);
    }

    /// Entries were applied, of so many bytes of payload.
    void hear_applied(state& node, std::uint64_t payload_bytes) {
        uncommitted_bytes_ -= std::min(uncommitted_bytes_, payload_bytes);
        if (!node.peers.members().auto_leave || node.log.applied() < pending_change_) return;
        // Refused while leadership is being transferred: tried again with what is applied next, here or by the new leader.
        std::vector<entry> leave(1);
        leave[0].kind = entry_kind::membership_change;
        propose(node, std::move(leave));
    }

    /// The members have changed, and `node` is still a voter.
    void hear_new_members(state& node) {
        if (try_commit(node)) {
            // A smaller quorum may hold more.
            release_early_reads(node);
            broadcast_append(node);
        } else {
            for_others(node, [&](node_id to, progress& peer) { send_append(node, to, peer, false); });
        }
        answer_confirmed_reads(node);
        if (transferee_ != nobody && !node.peers.members().voters.contains(transferee_)) transferee_ = nobody;
    }

    /// Whether a quorum will not vote for another before the next tick. A tick less than they promised, because their ticks need not
    /// fall together with this node's.
    bool has_lease(state const& node) const {
        return !is_lease_void_ && node.peers.members().voters.result([&](node_id voter) -> std::optional<bool> {
            progress const* const peer = node.peers.find(voter);
            return voter == node.options.id ||
                   (peer->beat != 0 && node.ticks + 1 - peer->beat < node.options.election_ticks - 1);
        }) == vote_result::won;
    }
    /// Whom leadership is being transferred to.
    node_id transferee() const { return transferee_; }

private:
    static constexpr unsigned commits_in_a_hurry = 8;
    enum class audience : std::uint8_t { everyone, voters, due };

    // Sending

    /// Sends what the peer lacks, if anything may be sent to it now. False where nothing was.
    bool send_append(state& node, node_id to, progress& peer, bool even_empty) {
        auto m = next_message(node.log, to, peer, node.options.max_message_bytes, even_empty);
        if (!m) return false;
        node.send(std::move(*m));
        return true;
    }
    /// Room in the window may be room for several messages.
    void send_entries(state& node, node_id to, progress& peer) {
        while (send_append(node, to, peer, false)) {
        }
    }
    /// A peer that is probed, or whose window is full, can be told only once it has answered.
    static bool lacks_commit_notice(state const& node, progress const& peer) {
        return peer.state == progress_state::replicate && !peer.is_paused() && peer.wants_commit(node.log.committed());
    }
    /// Also while a change of members is pending: a leader that removes itself has no later chance.
    bool announces_at_once(state const& node) const {
        return !node.options.defer_commit_notices || prompt_commits_ > 0 || pending_change_ > node.log.applied();
    }
    template <class Do>
    void for_others(state& node, Do const& act) {
        for (peer& p : node.peers) {
            if (p.node != node.options.id) act(p.node, p.state);
        }
    }
    void broadcast_append(state& node) {
        for_others(node, [&](node_id to, progress& peer) { send_append(node, to, peer, true); });
    }
    /// Many learners take turns at heartbeats, because they start no elections. Each still gets three in a timeout.
    static std::uint64_t learner_stride(state const& node) {
        constexpr std::size_t learners_per_heartbeat = 32;
        std::size_t const wanted = node.peers.members().learners.size() / learners_per_heartbeat + 1;
        return std::clamp<std::size_t>(node.options.election_ticks / (3 * node.options.heartbeat_ticks), 1, wanted);
    }
    void broadcast_heartbeat(state& node, audience whom = audience::everyone) {
        std::uint64_t const round = read_queue_.round();
        std::uint64_t const stride = whom == audience::due ? learner_stride(node) : 1;
        std::uint64_t turn = node.ticks / node.options.heartbeat_ticks;
        for_others(node, [&](node_id to, progress& peer) {
            if (peer.is_learner && (whom == audience::voters || turn++ % stride != 0)) return;
            message m = message_to(to, message_kind::heartbeat);
            // No further than the peer is known to agree: behind that it may hold entries that were never committed.
            m.commit = std::min(peer.match, node.log.committed());
            m.read_round = round;
            m.beat = node.ticks + 1;
            peer.sent_commit(m.commit);
            node.send(std::move(m));
        });
    }

    // Entries

    outcome propose(state& node, std::vector<entry> entries) {
        PHANTOMDB_ASSERT(!entries.empty());
        // Who was removed may lead on for a while, but takes nothing new.
        if (node.peers.find(node.options.id) == nullptr || transferee_ != nobody) return outcome::dropped;
        log_index const last = node.log.last_index();
        log_index change_at = pending_change_;
        for (std::size_t i = 0; i < entries.size(); ++i) {
            if (entries[i].kind == entry_kind::command) continue;
            std::optional<membership_change> const change = decode_membership_change(entries[i].data.view());
            bool const fits =
                change && change_at <= node.log.applied() && node.peers.members().is_joint() == change->steps.empty();
            if (fits || (change && !node.options.validate_membership_changes)) {
                change_at = last + i + 1;
            } else {
                entries[i] = entry{};
            }
        }
        if (!append(node, std::move(entries))) return outcome::dropped;
        pending_change_ = std::max(pending_change_, change_at);
        if (node.options.batch_appends) has_proposed_ = true;
        else broadcast_append(node);
        return outcome::done;
    }
    /// Appends entries of this term. False where too much waits to be committed.
    bool append(state& node, std::vector<entry> entries) {
        log_index last = node.log.last_index();
        for (entry& e : entries) {
            e.term = node.term;
            e.index = ++last;
        }
        std::uint64_t const bytes = payload_size_of(entries);
        std::uint64_t const limit = node.options.max_uncommitted_bytes;
        // The first one may be of any size, or it could never be. Without bytes are a leader's first entry and the one that
        // leaves a joint membership, which must not fail.
        bool const too_much = limit < bytes || uncommitted_bytes_ > limit - bytes;
        if (uncommitted_bytes_ > 0 && bytes > 0 && too_much) {
            node.warn(warning::too_much_uncommitted);
            return false;
        }
        uncommitted_bytes_ += bytes;
        node.log.append(entries);
        // The leader acknowledges its own entries like anyone, once they are stored.
        node.acknowledge(node.options.id, last);
        return true;
    }
    /// `from` holds more than was known: commits what that decides, and sends it more.
    void go_on(state& node, node_id from, progress& peer) {
        bool const is_self = from == node.options.id;
        if (try_commit(node)) {
            release_early_reads(node);
            if (announces_at_once(node)) broadcast_append(node);
            if (prompt_commits_ > 0) --prompt_commits_;
        } else if (!is_self && announces_at_once(node) && peer.wants_commit(node.log.committed())) {
            send_append(node, from, peer, true);
        }
        if (is_self) return;
        send_entries(node, from, peer);
        if (from == transferee_ && peer.match == node.log.last_index())
            node.send(message_to(from, message_kind::timeout_now));
    }
    /// Commits what a quorum holds, if the last of it is of this term (section 5.4.2).
    bool try_commit(state& node) {
        log_index const held = node.peers.committed();
        if (held <= node.log.committed() || node.log.term(held) != node.term) return false;
        node.log.commit_to(held);
        return true;
    }

    void begin_transfer(state& node, node_id to, progress& peer) {
        if (peer.is_learner || to == transferee_) return;
        transferee_ = nobody;
        if (to == node.options.id) return;
        node.election_elapsed = 0;  // it has an election timeout to take over
        transferee_ = to;
        is_lease_void_ = true;  // it may be voted for in spite of leases, also after this has been given up
        if (peer.match == node.log.last_index()) {
            node.send(message_to(to, message_kind::timeout_now));
        } else {
            send_append(node, to, peer, true);
        }
    }

    // Reads

    /// Whether an entry of this term is committed. Until then a leader does not know how far its predecessors had committed, nor, after
    /// a start, how far it had itself.
    bool knows_commit(state const& node) const { return node.log.term(node.log.committed()) == node.term; }
    void accept_read(state& node, message m) {
        if (!knows_commit(node)) return early_reads_.push_back(std::move(m));
        begin_read(node, std::move(m));
    }
    void begin_read(state& node, message m) {
        membership const& members = node.peers.members();
        bool const is_alone = !members.is_joint() && members.voters.incoming.voters == node_set{node.options.id};
        if (is_alone || (node.options.reads == read_mode::lease && has_lease(node))) {
            return answer_read(node, m.from, {node.log.committed(), std::move(m.context)});
        }
        read_queue_.add(m.from, node.log.committed(), std::move(m.context));
        read_queue_.acknowledge(node.options.id, read_queue_.round());
        broadcast_heartbeat(node, audience::voters);  // A learner's answer confirms nothing.
    }
    void release_early_reads(state& node) {
        if (early_reads_.empty() || !knows_commit(node)) return;
        for (message& m : std::exchange(early_reads_, {})) begin_read(node, std::move(m));
    }
    void answer_confirmed_reads(state& node) {
        for (auto& read : read_queue_.take_confirmed(node.peers.members().voters)) {
            answer_read(node, read.reader, std::move(read.answer));
        }
    }
    void answer_read(state& node, node_id reader, confirmed_read answer) {
        if (reader == nobody || reader == node.options.id) return node.out.answer(std::move(answer));
        hurry_commit_notices(node);
        message m = message_to(reader, message_kind::read_index_reply);
        m.index = answer.index;
        m.context = std::move(answer.context);
        node.send(std::move(m));
    }

    unsigned heartbeat_elapsed_ = 0;       // ticks
    log_index pending_change_ = 0;         // at or above the last membership change that is in the log and not applied
    std::uint64_t uncommitted_bytes_ = 0;  // may be less than there are, never more
    unsigned prompt_commits_ = 0;          // so many more are announced at once
    bool has_proposed_ = false;            // since `send_proposed`
    node_id transferee_ = nobody;
    bool is_lease_void_ = false;  // a transfer was begun
    read_queue read_queue_;
    std::vector<message> early_reads_;  // came before an entry of this term was committed
};

}  // namespace phantomdb::raft
