/// @file Defines `core_options`, how a node behaves, and what a core says of its calls: `outcome`, `warning`.
#pragma once

#include <phantomdb/raft/ids.hpp>
#include <phantomdb/raft/read_only.hpp>

#include <cstddef>
#include <cstdint>

namespace phantomdb::raft {

/// How a node behaves. The same on all nodes of a group, but for `id`.
struct core_options {
    node_id id = nobody;

    unsigned election_ticks = 10;  ///< a follower that hears nothing for this long, up to twice as long, campaigns
    unsigned heartbeat_ticks = 1;  ///< below `election_ticks`, a tenth of it at best

    bool pre_vote = true;  ///< asks whether it would win before it starts a term, so that who returns disturbs nobody
    /// A leader that no quorum answers for `election_ticks` steps down; a follower that hears its leader ignores candidates.
    bool check_quorum = true;
    bool step_down_on_removal = true;  ///< a leader that is no voter any more stops leading
    read_mode reads = read_mode::quorum;
    bool forward_proposals = true;  ///< a follower hands proposals on to the leader, or else refuses them
    /// A leader turns a change that cannot follow the membership as applied into an empty command. Off only where something above
    /// serializes changes.
    bool validate_membership_changes = true;

    /// Storing and applying are acknowledged by `persisted` and `applied`, and may lag behind; entries are applied once they
    /// are stored here. Else each `ready` is finished by `advance`.
    bool asynchronous_writes = false;

    /// What is proposed between two `ready` goes to a peer in one message, and is acknowledged by one.
    bool batch_appends = false;
    /// A new commit index gets no message of its own: it goes along with the next entries or heartbeat, or when the host calls
    /// `announce_commit`. Not so while members change, or others read.
    bool defer_commit_notices = false;

    std::uint64_t max_message_bytes = 1 << 20;       ///< of entries in one message, beyond the first
    std::uint64_t max_applying_bytes = 64u << 20;    ///< of entries handed out and not applied yet, beyond the first
    std::uint64_t max_uncommitted_bytes = no_limit;  ///< of a leader's payloads; further proposals are refused
    std::size_t max_inflight_messages = 256;         ///< with entries, to one peer
    std::uint64_t max_inflight_bytes = no_limit;     ///< at least `max_message_bytes`
};

/// What became of a call.
enum class outcome : std::uint8_t {
    done,
    dropped,         ///< a proposal: nobody leads, or the leader cannot take it now; try again later or elsewhere
    unknown_sender,  ///< a reply of a node that is no member
};

/// What a node noticed that should not happen often. Counted, for whoever watches.
enum class warning : std::uint8_t {
    cannot_be_leader,        ///< asked to campaign, and is no voter or waits for an image
    change_not_applied,      ///< asked to campaign, and has yet to apply a membership change
    quorum_inactive,         ///< stepped down
    too_much_uncommitted,    ///< refused a proposal
    image_without_us,        ///< an image came for a group this node is no member of
    cannot_forget_by_lease,  ///< asked to forget its leader, on whose lease reads rely
};
inline constexpr std::size_t warnings = 6;

}  // namespace phantomdb::raft
