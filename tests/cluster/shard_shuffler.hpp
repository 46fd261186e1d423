/// @file Defines `shuffle_shards`: random changes of a legacy shard map, for the simulation.
#pragma once

#include <phantomdb/cluster/shards/legacy/map_editor.hpp>

#include "cluster/old_map_editor.hpp"
#include "cluster/surroundings.hpp"

#include <set>

namespace phantomdb::test {

/// Takes the nodes that hold up an image off the map, as today's leader does.
template <class Transaction, class Node>
void release_laggards(surroundings& around, Transaction& transaction, Node const& node,
                      std::set<raft::node_id> const& members) {
    cluster::legacy_map_editor(transaction, mvcc::lock_wait::nowait).release({}, node.laggards(), members);
    if (transaction.has_writes()) around.reach(sight::laggard_dropped);
}

/// Confines the first shard to the nodes that have applied its map. Later fillers never finish.
template <class Editor, class Node>
void confine_first_shard(Editor& editor, Node const& node) {
    if (editor.map().empty() || !editor.map().shards().front().is_everywhere) return;
    auto const reports = node.reports();
    cluster::placed_shard const shard = editor.map().shards().front();
    for (auto const& [filler, fill] : shard.fillers) {
        if (reports.contains(filler) && reports.at(filler).said.has_map) editor.promote(shard.number, filler, fill);
    }
    if (!shard.holders.empty()) editor.confine(shard.number);
}

/// One change by chance. Throws what the editor refuses.
template <class Editor>
void shuffle_shards(surroundings& around, Editor& editor, std::set<raft::node_id> const& members) {
    sim::random_source& random = around.random;
    if (editor.map().empty()) return editor.found(members);
    cluster::placed_shard const shard = editor.map().shards()[random.below(editor.map().shards().size())];
    auto const one_of = [&](auto const& all) {
        return *std::next(all.begin(), static_cast<std::ptrdiff_t>(random.below(all.size())));
    };
    auto const some_table = [&] {
        return static_cast<std::uint32_t>(table::accounts) + static_cast<std::uint32_t>(random.below(5));
    };
    switch (random.below(10)) {
        case 0: return editor.add_filler(shard.number, one_of(members));
        case 1:
        case 2: return shard.fillers.empty() ? void() : editor.remove_copy(shard.number, one_of(shard.fillers).first);
        case 3: return shard.holders.empty() ? void() : editor.remove_copy(shard.number, one_of(shard.holders));
        case 4: return editor.remove_copy(shard.number, one_of(members));
        case 5:
        case 6:
        case 7:
            editor.split(key_of(static_cast<table>(some_table()), random.below(random.chance(1, 2) ? 5 : 200)));
            return around.reach(sight::shard_split);
        case 8: editor.merge_with_next(shard.number); return around.reach(sight::shards_merged);
        default:
            std::uint32_t const child = some_table();
            if (editor.put_beside(child, some_table())) around.reach(sight::table_put_beside);
    }
}

}  // namespace phantomdb::test
