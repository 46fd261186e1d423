/// @file Defines `probe_tree`, which finds the bounds of a leaf, or of the damaged page on the way to it.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/storage/btree/page_format.hpp>
#include <phantomdb/storage/tree_node.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::storage {

struct probed_page {
    std::uint64_t word = 0;
    std::vector<unsigned> path;  ///< Has the position of the next page in each ancestor, from the root down.
    std::string from, to;        ///< The page covers these keys. An empty `to` means the end of the store.
    std::optional<error> damage;
    bool is_single_page = false;  ///< The parent says that the page is a leaf without external values.
    /// In an intact leaf, this is the nearest key on the requested side, if there is one.
    std::optional<std::string> entry;
};

/// Descends to where `seek(key)` would begin, or without `Forward` to where `seek_before(key)` would. `root` is not 0.
/// `pins` keeps the pages on the way in the cache.
template <bool Forward, class Pages>
probed_page probe_tree(Pages& pages, std::uint64_t root, std::string_view key, typename Pages::holds* pins = nullptr) {
    auto const keys_before = [&](tree_node const& node) -> unsigned {
        return !Forward && key.empty() ? node.count : node.lower_bound(key).index;
    };
    probed_page page;
    page.word = root;
    try {
        typename Pages::visitor visit(&pages);
        tree_node const* node = visit.go(root);
        for (;; node = visit.go(page.word, node->level - 1U)) {
            if (pins != nullptr) pins->add(visit.keep(*node));
            if (node->level == 0) break;
            unsigned const i = Forward ? node->child_index(key) : std::max(keys_before(*node), 1U) - 1;
            if (i > 0) page.from = node->key(i);
            if (i + 1 < node->count) page.to = node->key(i + 1);
            page.path.push_back(i);
            page.word = node->child(i);
            page.is_single_page = node->level == 1 && (node->length(i) & tree_node::outside_flag) == 0;
        }
        unsigned const before = keys_before(*node);
        if (Forward ? before < node->count : before > 0) page.entry.emplace(node->key(Forward ? before : before - 1));
    } catch (error const& failure) {
        if (failure.code != errc::data_corrupted) throw;
        page.damage = failure;
    }
    return page;
}

}  // namespace phantomdb::storage
