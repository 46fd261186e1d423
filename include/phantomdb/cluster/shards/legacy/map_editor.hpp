/// @file Defines `legacy_map_editor`, which makes the few changes of a `shard_map` that a cluster needs until it has
/// converted. It never adds a replica.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>

namespace phantomdb::cluster {

/// Writes to a `mvcc::transaction`, which has the map locked from here to its end. An editor makes one change.
template <class Transaction>
class legacy_map_editor {
public:
    explicit legacy_map_editor(Transaction& transaction, mvcc::lock_wait wait = mvcc::lock_wait::block)
        : transaction_(transaction) {
        transaction_.lock(map_key(map_record::last_number), mvcc::lock_mode::update, wait);
        map_ = shard_map::read(transaction_.latest_view());
    }

    /// It lacks the editor's own change.
    shard_map const& map() const { return map_; }

    /// The `gone` nodes lose all their replicas. The `late` ones lose those that one of the `sound` nodes has too.
    /// A lost shard also drops the replicas that are being added.
    void release(std::set<raft::node_id> const& gone, std::set<raft::node_id> const& late,
                 std::set<raft::node_id> const& sound) {
        for (placed_shard shard : map_.shards()) {
            bool const has_spare = shard.is_everywhere || std::ranges::any_of(shard.holders, [&](raft::node_id node) {
                                       return sound.contains(node) && !late.contains(node) && !gone.contains(node);
                                   });
            auto const stops_holding = [&](raft::node_id node) {
                return gone.contains(node) || (has_spare && late.contains(node));
            };
            auto const stops_filling = [&](auto const& fill) {
                return gone.contains(fill.first) || late.contains(fill.first) || shard.is_lost();
            };
            std::size_t const released = std::erase_if(shard.holders, stops_holding);
            if (released + std::erase_if(shard.fillers, stops_filling) == 0) continue;
            shard.leaving = raft::nobody;
            write(shard);
        }
    }

    /// Makes a shard whose replicas are all lost an empty one on `node`. Throws `object_not_in_prerequisite_state` for
    /// any other shard.
    void reset_lost(std::uint64_t number, raft::node_id node) {
        placed_shard const* const lost = map_.find(number);
        if (lost == nullptr || !lost->is_lost())
            throw error(errc::object_not_in_prerequisite_state, "shard " + std::to_string(number) + " is not lost");
        placed_shard shard = *lost;
        // A replica that is being added has some of the rows, and would keep them as the only replica.
        if (shard.fillers.contains(node)) {
            throw error(errc::object_not_in_prerequisite_state, "shard " + std::to_string(number) + " is being copied")
                .with_hint("Try again in a moment.");
        }
        shard.holders = {node};
        write(shard);
    }

    /// From this commit on, every node stores every key. The shards must be empty, or on every node.
    void drop() {
        for (auto const& [key, value] : map_.records()) transaction_.erase(key);
    }

private:
    void write(placed_shard const& shard) {
        transaction_.put(map_key(map_record::shard, shard.from), codec::pack(static_cast<shard_record const&>(shard)));
    }

    Transaction& transaction_;
    shard_map map_;
};

}  // namespace phantomdb::cluster
