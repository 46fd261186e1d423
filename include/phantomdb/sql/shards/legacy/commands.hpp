/// @file Defines what the functions of sql/shards/commands.hpp do for legacy shards. Private to the library.
#pragma once

#include <phantomdb/cluster/shards/legacy/map_editor.hpp>
#include <phantomdb/cluster/shards/legacy/verdicts.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <string>

namespace phantomdb::sql {

inline bool is_legacy_shard(name_context& session, std::uint64_t number) {
    return session.shared.replicated->legacy_shards().map()->find(number) != nullptr;
}

inline error unconverted_shards() {
    return error(errc::object_not_in_prerequisite_state, "the shards of an earlier release have not been converted yet")
        .with_hint("Upgrade all nodes, and wait until phantom.goals shows that the goal groups is met.");
}

inline void reset_lost_legacy_shard(session_context& session, std::uint64_t number) {
    if (session.modes.read_only) throw session.refuse_writing("cannot change a cluster in a read-only transaction");
    cluster::legacy_map_editor(*session.transaction()).reset_lost(number, session.shared.replica->id());
}

/// Throws `object_not_in_prerequisite_state` if the node runs and has legacy shards, or has the only replica of one and
/// that loss is not accepted.
inline void require_spare_legacy_replicas(session_context& session, raft::node_id number, bool accepts_loss) {
    if (session.shared.replicated->legacy_shards().map()->empty()) return;
    cluster::legacy_map_editor const editor(*session.transaction());
    cluster::group_picture const root = session.shared.replica->status().picture;
    std::string const name = "node " + std::to_string(number);
    auto const is_leaving = [&](raft::node_id holder) { return cluster::number_of(holder) == number; };
    auto const is_running = [&](raft::node_id holder) {
        return is_leaving(holder) && root.find(holder) != nullptr && root.find(holder)->is_heard;
    };
    std::string const held = cluster::shards_where(editor.map(), [&](cluster::placed_shard const& shard) {
        return !shard.is_everywhere && std::ranges::any_of(shard.holders, is_running);
    });
    if (!held.empty()) throw unconverted_shards().with_detail("The running " + name + " has " + held + '.');
    std::string const alone = cluster::shards_where(editor.map(), [&](cluster::placed_shard const& shard) {
        auto const stays = [&](raft::node_id holder) { return !is_leaving(holder) && root.find(holder) != nullptr; };
        return !shard.is_everywhere && std::ranges::any_of(shard.holders, is_leaving) &&
               std::ranges::none_of(shard.holders, stays);
    });
    if (accepts_loss || alone.empty()) return;
    throw error(errc::object_not_in_prerequisite_state, name + " has the only copy of " + alone)
        .with_hint("Start it. If it is gone for good, phantom.remove_node(" + std::to_string(number) +
                   ", true) accepts the loss of these rows.");
}

}  // namespace phantomdb::sql
