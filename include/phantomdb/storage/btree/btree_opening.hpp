/// @file Reads the space map and the inventory of a B+tree's file, and rebuilds a map that cannot be used.
#pragma once

#include <phantomdb/storage/btree/btree_root.hpp>
#include <phantomdb/storage/btree/btree_verifier.hpp>

#include <cstdint>
#include <optional>
#include <utility>

namespace phantomdb::storage {

struct opened_map : stored_map {
    bool is_rebuilt = false;
    bool has_leaked_pages = false;  ///< This replaces the inventory's flag if the map was rebuilt.
};

/// Rebuilding reads the whole file. Throws `data_corrupted` if the list of detached subtrees is lost with the map.
inline opened_map open_map(page_file& file, std::uint32_t page_bytes, btree_root const& root) {
    opened_map map;
    auto const read = [&] { static_cast<stored_map&>(map) = root.read_map(file, page_bytes); };
    if (root.has_detached_pages) {
        read();
        return map;
    }
    bool const is_intact = avoids_damage(read);
    if (is_intact && (!map.inventory || !map.inventory->has_leaked_pages)) return map;
    verification const silently;
    std::optional<page_bits> used = btree_verifier(file, page_bytes, root, silently).find_used_pages();
    map.is_rebuilt = true;
    map.has_leaked_pages = !used;
    if (used) map.used = *std::move(used);
    else if (!is_intact) map.used.set(0, root.pages);
    return map;
}

}  // namespace phantomdb::storage
