/// @file Defines `fill_gate`, by which a filler that is stuck lets images pass.
///
/// An image erases the shards of the node that installs it, so none is given out while a node on its map is behind it. But a node can
/// be made a filler just as it falls behind the leader's log. It needs an image then, and a commit that takes it off the map may need its vote.
///
/// Such a node promises to begin its new fills only once it has applied a certain committed position. An image up to there finds
/// nothing to erase. Promises are not stored: a node catches up with the group before each fill, which keeps those of earlier processes.
#pragma once

#include <phantomdb/cluster/shards/shard_map.hpp>

#include <algorithm>
#include <cstdint>

namespace phantomdb::cluster {

/// No fill with a number `above` this one begins before its node has applied `until`. Stays true for ever.
struct fill_promise {
    std::uint64_t above = 0;
    raft::log_index until = 0;

    /// Whether `node`, which has promised this, can take an image that has `map` and stands for `index`.
    bool admits_image(raft::node_id node, shard_map const& map, raft::log_index index) const {
        return until >= index && std::ranges::none_of(map.shards(), [&](placed_shard const& shard) {
                   return shard.holders.contains(node) ||
                          (shard.fillers.contains(node) && shard.fillers.at(node) <= above);
               });
    }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & above & until;
    }
};

/// One for each process of a node. Not thread-safe.
class fill_gate {
public:
    /// `map` is the one that the process starts with. An earlier process may have reported its fills as done.
    fill_gate(raft::node_id self, shard_map const& map) {
        for (placed_shard const& shard : map.shards()) {
            if (shard.fillers.contains(self)) promise_.above = std::max(promise_.above, shard.fillers.at(self));
        }
    }

    fill_promise promise() const { return promise_; }
    /// `committed` is a position that some node has applied.
    void defer_until(raft::log_index committed) { promise_.until = std::max(promise_.until, committed); }
    /// Returns true if `fill` may begin, and counts it as begun. The node must have caught up with the group since the process started.
    bool pass(std::uint64_t fill, raft::log_index applied) {
        if (applied < promise_.until) return false;
        promise_.above = std::max(promise_.above, fill);
        return true;
    }

private:
    fill_promise promise_;
};

}  // namespace phantomdb::cluster
