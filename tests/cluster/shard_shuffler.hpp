/// @file Defines `shuffle_shards`: changes of the map that no steward would make so often, for the simulation.
#pragma once

#include <phantomdb/cluster/shards/map_editor.hpp>
#include <phantomdb/cluster/shards/shard_node.hpp>

#include "cluster/surroundings.hpp"

#include <set>

namespace phantomdb::test {

/// What keeps a group going: fills that are done count, and nodes that hold up an image leave the map.
template <class Editor, class Node>
void settle_shards(surroundings& around, Editor& editor, Node const& node) {
    auto const reports = node.reports();
    for (cluster::placed_shard const& shard : std::vector(editor.map().shards())) {
        for (auto const& [filler, fill] : shard.fillers) {
            bool const is_done = reports.contains(filler) && reports.at(filler).said.fills_done.contains(fill);
            if (!is_done && around.made != blunder::promotes_unfinished_fills) continue;
            editor.promote(shard.number, filler, fill);
            if (!shard.is_everywhere) around.reach(sight::shard_moved);
        }
        if (shard.is_everywhere && !shard.holders.empty()) editor.confine(shard.number);
        for (raft::node_id const laggard : node.laggards()) {
            auto const& now = *editor.map().find(shard.number);
            if (!now.fillers.contains(laggard) && (!now.holders.contains(laggard) || now.holders.size() == 1)) continue;
            editor.remove_copy(shard.number, laggard);
            around.reach(sight::laggard_dropped);
        }
    }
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
        case 0:
        case 1: return editor.add_filler(shard.number, one_of(members));
        case 2:
        case 3:
        case 4: return shard.holders.empty() ? void() : editor.remove_copy(shard.number, one_of(shard.holders));
        case 5: return editor.remove_copy(shard.number, one_of(members));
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
