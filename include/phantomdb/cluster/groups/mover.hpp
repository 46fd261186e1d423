/// @file Defines `shard_mover`, which changes the map and moves the rows whose owner changes with it.
///
/// 1. It marks the shards as moving, and claims their old and new groups (move_fence.hpp).
/// 2. It copies the rows, and then their changes, while transactions go on in the old groups (move_copier.hpp).
/// 3. The *hand-over* locks out the writers, copies the rest, and commits the new map in all these groups and the root.
/// 4. Each group erases the rows that it does not own, whether the move has succeeded or not.
///
/// It has no threads, clocks or sockets of its own. docs/internals/rebalancing.md describes it.
#pragma once

#include <phantomdb/cluster/groups/map_change.hpp>
#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/groups/node.hpp>

#include <cstdint>
#include <functional>
#include <set>
#include <utility>

namespace phantomdb::cluster {

class move_copier;

/// One thread uses it, on any node of a cluster that has groups. Its members wait. Movers that run at the same time may
/// make each other fail, but lose no row.
class shard_mover {
public:
    /// It is called between the steps, with the bytes that the move has copied. What it throws ends the move.
    using progress_listener = std::function<void(std::uint64_t copied_bytes)>;

    explicit shard_mover(group_node& node, move_limits limits = {}, progress_listener on_progress = {})
        : node_(node), limits_(limits), on_progress_(std::move(on_progress)) {}

    /// Returns a change of the newest map that changes nothing yet.
    map_change begin_change() const;
    /// Throws `move_conflict`, `lock_not_available` if writers keep their locks, and the errors of commits. The map then
    /// has the whole change or none of it, and `recover` may have work to do.
    void apply(map_change change);
    /// Removes the marks and the copies that failed moves have left. It makes a move that is under way fail.
    void recover();

private:
    move_fence new_fence();
    void mark(std::set<std::uint64_t> const& shards, bool is_moving) const;
    void wait_until(std::chrono::milliseconds time) const;
    void copy_and_hand_over(map_change const& change, std::set<std::uint64_t> const& shards, move_fence& fence,
                            move_copier& copier);
    /// Waits for the transactions that write the shards now, and blocks no others. Returns how long that took.
    std::chrono::milliseconds await_open_writers(map_change const& change, std::set<std::uint64_t> const& shards) const;
    void lock_out_writers(move_transaction& transaction, map_change const& change,
                          std::set<std::uint64_t> const& shards, std::chrono::milliseconds patience) const;
    void hand_over(map_change const& change, std::set<std::uint64_t> const& shards, move_fence const& fence,
                   move_copier& copier, std::chrono::milliseconds patience) const;

    group_node& node_;
    move_limits const limits_;
    progress_listener const on_progress_;
    std::uint64_t copied_bytes_ = 0;
};

}  // namespace phantomdb::cluster
