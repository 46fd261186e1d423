/// @file Defines what `balance` is told of shards and nodes, and the steps that it answers with.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/cluster/shards/shard_map.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace phantomdb::cluster {

/// From best to worst.
enum class node_state : std::uint8_t {
    ready,    ///< heard, and has nearly all of the log
    slow,     ///< behind, or missed for a moment: it keeps what it has, and gets nothing new
    silent,   ///< its copies still count, its fills are given up
    overdue,  ///< silent for too long, or in the way of a node that joins: it loses the copies that others have too
    gone,     ///< will never return with its rows
};

struct node_picture {
    raft::node_id node = raft::nobody;
    place where{};
    node_state state = node_state::ready;
    bool is_draining = false;
    std::set<std::uint64_t> fills_done{};

    friend bool operator==(node_picture const&, node_picture const&) = default;
};

struct shard_picture : shard_record {
    std::optional<std::uint64_t> bytes{};  ///< nothing: not known
    bool can_split = true;                 ///< false: its rows have one home
};

struct balance_picture {
    std::vector<node_picture> nodes;    ///< every node on the map, and every member
    std::vector<shard_picture> shards;  ///< by rising homes
    placement_goals goals;
};

/// Named after what `map_editor` does for it.
struct balance_step {
    enum class kind : std::uint8_t {
        found,
        confine,
        add_filler,
        begin_move,
        promote,
        remove_copy,
        split,
        merge_with_next
    };

    kind what = kind::found;
    std::uint64_t shard = 0;
    raft::node_id node = raft::nobody;  ///< whose copy is added, promoted or removed
    raft::node_id from = raft::nobody;  ///< of a move

    friend bool operator==(balance_step const&, balance_step const&) = default;
};

}  // namespace phantomdb::cluster
