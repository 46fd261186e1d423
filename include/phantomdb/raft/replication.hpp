/// @file Defines how a leader's log gets to a follower: what the one sends, what the other answers, and what the answer tells.
///
///     leader                                         follower
///     next_message ── append: what follows (term, index) ──▶ accept_entries
///     hear_acknowledgement ◀── agrees up to index ──────────┤
///     hear_refusal ◀── may agree at (term, hint) ───────────┘
///
/// 1. The leader guesses where the logs agree, and sends what follows there.
/// 2. A follower that has another entry there, or none, says where they may agree instead. Terms only grow along a log, so both
///    skip at once whatever is of terms that the other log cannot have there.
/// 3. Once a message was taken, the rest follows without waiting for answers (`progress.hpp`).
///
/// These are functions of a log and of what the leader knows of the other one. Who leads, and whether the message is of this term, is
/// decided before (`core.hpp`).
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/raft/message.hpp>
#include <phantomdb/raft/progress.hpp>
#include <phantomdb/raft/raft_log.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace phantomdb::raft {

/// A probe carries no more than this.
inline constexpr std::uint64_t max_probe_bytes = std::uint64_t{2} << 20;

/// Asks whether `node` has all that is gone from `log`. It may, whatever `peer` says: its acknowledgements can be lost. A refusal changes nothing.
template <log_view LogView>
message boundary_probe(raft_log<LogView> const& log, node_id node, progress& peer) {
    peer.paused = true;
    message m = message_to(node, message_kind::append);
    m.index = log.first_index() - 1;
    m.log_term = *log.term(m.index);
    m.commit = log.committed();
    return m;
}

/// An image for `node`, because what it seems to need is gone from `log`. While there is none that it could take, a probe: the host
/// may be unable to make one before this very node has caught up.
template <log_view LogView>
std::optional<message> image_message(raft_log<LogView> const& log, node_id node, progress& peer) {
    if (!peer.recently_active) return std::nullopt;  // an image is large: not to who may be gone
    image_ref image = log.image();
    // One from before the peer was a member would be refused: a newer one comes.
    if (image == nullptr || !image->members.contains(node)) return boundary_probe(log, node, peer);
    PHANTOMDB_ASSERT(image->id.index > 0);
    peer.become_image(image->id.index);
    message m = message_to(node, message_kind::image);
    m.image = std::move(image);
    return m;
}

/// What `node` lacks of `log`, as far as flow control lets it, in about `max_bytes`; without entries only where `even_empty`.
/// Nothing where there is nothing to send now. `peer` takes it for sent.
template <log_view LogView>
std::optional<message> next_message(raft_log<LogView> const& log, node_id node, progress& peer, std::uint64_t max_bytes,
                                    bool even_empty) {
    if (peer.is_paused()) return std::nullopt;
    log_index const previous = peer.next - 1;
    std::optional<term_number> const previous_term = log.term(previous);
    if (!previous_term) return image_message(log, node, peer);
    std::vector<entry> entries;
    // With a full window an empty message still goes out now and then: should all in the window be lost, its answer tells.
    if (peer.state != progress_state::replicate || !peer.flight.is_full()) {
        auto found = log.entries(peer.next, log.last_index() + 1, max_bytes);
        if (!found) return image_message(log, node, peer);
        entries = std::move(*found);
        // Where the logs agree is a guess yet, and asked again with every heartbeat: not with an entry that takes longer than that.
        if (peer.state == progress_state::probe && size_of(entries) > max_probe_bytes) entries.clear();
    }
    if (entries.empty() && !even_empty) return std::nullopt;
    peer.sent_entries(entries.size(), payload_size_of(entries));
    peer.sent_commit(log.committed());
    message m = message_to(node, message_kind::append);
    m.log_term = *previous_term;
    m.index = previous;
    m.commit = log.committed();
    m.entries = std::move(entries);
    return m;
}

/// Takes what a leader sent into a follower's `log`, if it fits. The answer.
template <log_view LogView>
message accept_entries(raft_log<LogView>& log, message const& append) {
    message reply = message_to(append.from, message_kind::append_reply);
    if (append.index < log.committed()) {
        reply.index = log.committed();
    } else if (auto const last = log.try_append({append.log_term, append.index}, append.entries, append.commit)) {
        reply.index = *last;
    } else {
        // Where might the logs agree? Not where this one has a later term than the leader's had at that point, for terms only
        // grow along a log: all of these are skipped at once.
        entry_id const hint = log.may_agree_at(std::min(append.index, log.last_index()), append.log_term);
        reply.index = append.index;
        reply.rejected = true;
        reply.hint = hint.index;
        reply.log_term = hint.term;
    }
    return reply;
}

/// A follower agrees with `log` up to `index`: from now on it gets entries without being waited for. False where that is no news.
template <log_view LogView>
bool hear_acknowledgement(raft_log<LogView> const& log, progress& peer, log_index index) {
    // This is how a node answers a message of an older term. It says nothing of its log, and must not set `next` back to the beginning.
    if (index == 0 && peer.next > 1) return false;
    bool const is_news = peer.acknowledge(index);
    if (!is_news && !(peer.match == index && peer.state == progress_state::probe)) return false;
    switch (peer.state) {
        case progress_state::probe: peer.become_replicate(); break;
        case progress_state::image:
            // Whichever image it has got, and from whom: what counts is that the log goes on from there.
            if (peer.match + 1 < log.first_index()) break;
            peer.become_probe();
            peer.become_replicate();
            break;
        case progress_state::replicate: peer.flight.free_up_to(index); break;
    }
    return true;
}

/// A follower has refused what was sent: the next guess is where the logs may agree. False where that is an old refusal.
template <log_view LogView>
bool hear_refusal(raft_log<LogView> const& log, progress& peer, message const& reply) {
    // The mirror of what the follower did to find its hint: where this log has later terms, they cannot agree.
    log_index const hint = reply.log_term > 0 ? log.may_agree_at(reply.hint, reply.log_term).index : reply.hint;
    if (!peer.reject(reply.index, hint)) return false;
    if (peer.state == progress_state::replicate) peer.become_probe();
    return true;
}

}  // namespace phantomdb::raft
