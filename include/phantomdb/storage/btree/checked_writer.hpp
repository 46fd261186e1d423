/// @file Defines `checked_writer`, which applies changes to a tree in a file even if some of its pages are damaged.
///
/// A batch is in the WAL before it reaches the tree, so a failure here would return at every restart. The writer
/// therefore detaches an unreadable page, notes its ranges in the `tree_inventory`, and stores the change next to it.
#pragma once

#include <phantomdb/storage/btree/checked_snapshot.hpp>
#include <phantomdb/storage/btree/tree_probe.hpp>
#include <phantomdb/storage/btree/versioned_tree.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// The tree's writer makes one for each batch. After an exception, it must discard the version being built.
template <class Pages>
class checked_writer {
public:
    /// Without `tracks_objects`, the inventory must contain all objects, and continues to.
    checked_writer(versioned_tree<Pages>& tree, bool tracks_objects) : tree_(tree), tracks_objects_(tracks_objects) {}

    void put(std::string_view key, std::string_view value, lsn_type lsn) {
        change_at(key, [&] { tree_.put(key, value, lsn); });
        // The object is added afterwards, because a page that was just detached cannot have keys of a new object.
        std::uint64_t const id = object_set::id_of(key);
        if (std::exchange(last_object_, id) != id && !tree_.inventory().objects.contains(id))
            tree_.edit_inventory().objects.assign(id, id + 1, true);
    }

    void erase(std::string_view key) {
        change_at(key, [&] { tree_.erase(key); });
        if (!tree_.inventory().lost.empty()) [[unlikely]]
            outdate(key);
    }

    void erase_span(std::string_view from, std::string_view to) {
        if (!to.empty() && to <= from) return;
        typename Pages::holds edges;  // A page can be intact in the cache, and damaged on the disk.
        while (detach<true>(from, &edges) || detach<false>(to, &edges)) {
        }
        tree_.erase_span(from, to);
        if (!tree_.inventory().lost.within(from, to).empty()) erase_lost_keys(from, to);
        std::uint64_t first = object_set::id_of(from);
        if (from != object_set::bound_of(first)) ++first;
        std::uint64_t const end = to.empty() ? object_set::end_id : object_set::id_of(to);
        if (tracks_objects_ && first < end) tree_.edit_inventory().objects.assign(first, end, false);
        last_object_ = object_set::end_id;
    }

    /// Moves the live keys of a detached subtree back into the tree. Throws `data_corrupted` if it is still unreadable.
    void attach_again(std::size_t position) {
        detached_subtree const subtree = tree_.inventory().detached[position];
        PHANTOMDB_ASSERT(tree_.inventory().can_attach(position));
        for (auto const& [from, to] : subtree.ranges) {
            basic_cursor<Pages> cursor(&tree_.pages(), subtree.word);
            for (cursor.seek(from); is_below(cursor, to); cursor.next()) {
                if (!tree_.contains(cursor.key())) tree_.put(cursor.key(), cursor.value(), cursor.lsn());
            }
        }
        tree_.edit_inventory().detached[position].ranges.clear();
        free_empty_subtrees();
    }

    /// Finds the objects of a file that has no inventory. It reads one leaf of each, in the published version.
    /// Returns false if it had to include all IDs in the range of a damaged page.
    bool find_objects() {
        bool is_exact = true;
        checked_snapshot<Pages> const snapshot(tree_.snapshot().release());
        auto cursor = snapshot.cursor();
        object_set& objects = tree_.edit_inventory().objects;
        objects.assign(0, object_set::end_id, false);
        for (std::uint64_t next = 0; next < object_set::end_id;) {
            cursor.seek(object_set::bound_of(next));
            damaged_range const* const damage = cursor.obstacle();
            if (damage == nullptr && !cursor.valid()) break;
            is_exact = is_exact && (damage == nullptr);
            std::uint64_t const first = object_set::id_of(damage != nullptr ? damage->from : cursor.key());
            if (damage == nullptr) next = first + 1;
            else next = damage->to.empty() ? object_set::end_id : object_set::id_of(damage->to) + 1;
            objects.assign(first, next, true);
        }
        return is_exact;
    }

private:
    template <class Change>
    void change_at(std::string_view key, Change const& change) {
        while (!avoids_damage(change)) {
            if (!detach<true>(key)) return change();  // The page was intact when it was read again.
        }
    }

    /// Detaches the page at `key`, or without `Forward` the one before it. Returns false if the page is intact.
    template <bool Forward>
    [[gnu::noinline]] bool detach(std::string_view key, typename Pages::holds* pins = nullptr) {
        if (tree_.root() == 0) return false;
        probed_page const page = probe_tree<Forward>(tree_.pages(), tree_.root(), key, pins);
        if (!page.damage) return false;
        tree_.detach(page.path, page.from, page.to);
        tree_inventory& inventory = tree_.edit_inventory();
        inventory.detached.push_back(
            {page.word, page.is_single_page, false, page.damage->message, inventory.objects.clip(page.from, page.to)});
        free_empty_subtrees();
        return true;
    }

    [[gnu::noinline]] void outdate(std::string_view deleted) {
        auto const overlaps = [&](auto const& range) {
            return range.first <= deleted && (range.second.empty() || deleted < range.second);
        };
        for (std::size_t i = 0; i < tree_.inventory().detached.size(); ++i) {
            detached_subtree const& subtree = tree_.inventory().detached[i];
            if (!subtree.is_outdated && std::ranges::any_of(subtree.ranges, overlaps))
                tree_.edit_inventory().detached[i].is_outdated = true;
        }
    }

    void erase_lost_keys(std::string_view from, std::string_view to) {
        for (detached_subtree& subtree : tree_.edit_inventory().detached) {
            key_range_list rest;
            for (auto const& [first, end] : subtree.ranges) {
                if (first < from) rest.emplace_back(first, end.empty() || from < end ? from : end);
                if (!to.empty() && (end.empty() || to < end)) rest.emplace_back(first < to ? to : first, end);
            }
            subtree.ranges = std::move(rest);
        }
        free_empty_subtrees();
    }

    void free_empty_subtrees() {
        tree_inventory& inventory = tree_.edit_inventory();
        for (detached_subtree const& subtree : inventory.detached) {
            if (subtree.ranges.empty()) tree_.free_detached(subtree);
        }
        std::erase_if(inventory.detached, [](detached_subtree const& subtree) { return subtree.ranges.empty(); });
        inventory.update_lost();
    }

    versioned_tree<Pages>& tree_;
    bool tracks_objects_;
    std::uint64_t last_object_ = object_set::end_id;
};

}  // namespace phantomdb::storage
