/// @file Defines the requests of kind `changes`, which the mover and its planner send to the leader of a group.
#pragma once

#include <phantomdb/cluster/groups/change_watch.hpp>
#include <phantomdb/cluster/groups/load_meter.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/codec/archive.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// The numbers never change. After each kind: the fields that it uses, and its reply.
enum class move_request_kind : std::uint8_t {
    watch,         ///< `ranges`; the ID of the watch
    changes,       ///< `id` and `round`; an optional `watched_changes`
    last_changes,  ///< the same, after all commits so far, including prepared ones
    unwatch,       ///< `id`; true
    row_locks,     ///< `ranges`, and an epoch as `id`; whether a key there may be locked
    load,          ///< nothing; `group_load`
    size,          ///< `ranges`, and as `id` the size above which middle keys are wanted; `ranges_size`
    holders,       ///< the keys of locks, as the starts of `ranges`; the set of the transactions that hold them
};

struct move_request {
    move_request_kind kind = move_request_kind::watch;
    std::uint64_t id = 0, round = 0;
    std::vector<key_range> ranges{};

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & kind & id & round & ranges;
    }
};

/// A leader has served these since it was last asked.
struct group_load {
    sampled_operations commits, reads;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & commits & reads;
    }
};

/// These are estimates of the keys and values, before an engine compresses or pads them.
struct ranges_size {
    std::uint64_t bytes = 0;
    std::vector<std::string> middle_keys;  ///< These are keys of the largest range, the most central first.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & bytes & middle_keys;
    }
};

std::string serve_move_request(group_node& node, group_replica& replica, move_request const& request,
                               mvcc::interrupt const* cancel);

/// Throws as `group_node::ask`.
template <class Reply>
Reply ask_leader(group_node& node, group_id group, move_request const& request,
                 std::optional<std::chrono::milliseconds> patience = {}) {
    // The root group serves no requests while it is the only group.
    if (!node.is_active()) return codec::unpack<Reply>(serve_move_request(node, node.root(), request, nullptr));
    return codec::unpack<Reply>(node.ask(group, group_request_kind::changes, codec::pack(request), nullptr, patience));
}

}  // namespace phantomdb::cluster
