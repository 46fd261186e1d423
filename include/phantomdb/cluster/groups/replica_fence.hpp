/// @file Defines how a replica keeps out of a Raft group that has been rebuilt without it, and how the survivor of a
/// rebuild becomes the only voter. Nothing here has a clock or a lock of its own.
#pragma once

#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/raft/membership.hpp>
#include <phantomdb/raft/message.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>

namespace phantomdb::cluster {

/// Decides which Raft messages a replica takes. `group_role` owns the fence, and its calls must not overlap.
///
/// Replicas that are only cut off may still have a majority, and cannot hear of a rebuild. A replica therefore takes
/// replies, which it needs to lead, only under a *lease*. It renews the lease by reading the root group, or by hearing
/// from all other replicas. A rebuild ends both ways, because the survivor stops answering.
class replica_fence {
public:
    using clock = std::chrono::steady_clock;

    static clock::duration lease_length(clock::duration election_timeout) {
        return std::max<clock::duration>(std::chrono::seconds(10), 20 * election_timeout);
    }

    /// The root group had no later rebuild of the group at `current_at`.
    void follow(std::optional<rebuild_record> const& rebuild, clock::time_point current_at) {
        rebuild_ = rebuild;
        root_read_at_ = current_at;
    }
    void set_peers(std::set<raft::node_id> const& peers) {
        std::erase_if(heard_at_, [&](auto const& entry) { return !peers.contains(entry.first); });
        for (raft::node_id const peer : peers) heard_at_.try_emplace(peer, clock::time_point::min());
    }

    std::optional<rebuild_record> const& rebuild() const { return rebuild_; }
    bool is_fenced(raft::node_id id) const { return rebuild_ && rebuild_->fences(id); }

    /// Notes that the sender, which is not fenced, was heard at `now`.
    bool admits(raft::message const& message, clock::time_point now, clock::duration election_timeout) {
        if (auto const peer = heard_at_.find(message.from); peer != heard_at_.end()) peer->second = now;
        clock::time_point const oldest = now - lease_length(election_timeout);
        if (!raft::is_reply(message.kind) || root_read_at_ > oldest) return true;
        return !heard_at_.empty() &&
               std::ranges::all_of(heard_at_, [&](auto const& peer) { return peer.second > oldest; });
    }

private:
    std::optional<rebuild_record> rebuild_;
    clock::time_point root_read_at_ = clock::time_point::min();
    std::map<raft::node_id, clock::time_point> heard_at_;
};

/// Returns the next message that the survivor must take, or nothing once it is the only voter. The messages are those
/// that a leader in the rebuild's term would send: they commit the whole log, and then remove one voter at a time. Raft
/// stores and applies them as usual, so a crash between two of them is harmless.
template <class Core>
std::optional<raft::message> next_forced_append(Core const& core, raft::log_index applied,
                                                rebuild_record const& rebuild) {
    if (rebuild.stage != rebuild_stage::forcing || rebuild.survivor != core.id() || core.term() > rebuild.term)
        return std::nullopt;
    raft::entry_id const last = core.log().last();
    raft::message append = raft::message_to(core.id(), raft::message_kind::append);
    append.from = raft::node_id{1} << 32;  // No replica has this Raft ID, because no node has the number 0.
    append.term = rebuild.term;
    append.log_term = last.term;
    append.index = append.commit = last.index;
    if (core.term() < rebuild.term || applied < last.index) return append;

    PHANTOMDB_ASSERT(!core.members().is_joint());  // These groups change one member at a time.
    raft::member_change change{raft::change_kind::add_voter, core.id()};
    if (core.members().voters.contains(core.id())) {
        raft::node_set others = core.members().voters.incoming.voters;
        others.erase(core.id());
        if (others.empty()) return std::nullopt;
        change = {raft::change_kind::remove, *others.begin()};
    }
    raft::entry& entry = append.entries.emplace_back();
    entry.term = rebuild.term;
    entry.index = ++append.commit;
    entry.kind = raft::entry_kind::member_change;
    entry.data = raft::encode(raft::membership_change{raft::transition::automatic, {change}, {}});
    return append;
}

}  // namespace phantomdb::cluster
