/// @file Defines `versioned_tree`, a B+tree whose old versions can be kept by holding on to a snapshot.
///
/// 1. Changes go into the version being built, which copies a node when it first changes one (`tree_draft.hpp`).
/// 2. `publish` makes the version being built the current one: from then on its nodes never change.
/// 3. A snapshot is a reference to a published version: taken and dropped from any thread in O(1), read without locks.
/// 4. A node replaced while building version r was visible in the versions [birth, r). It is freed once no live version lies in
///    there; so a long reader keeps alive the nodes it can see, and not what was written and replaced after it
///    (`tree_versions.hpp`).
/// 5. `restore` goes back to an earlier version without copying.
/// 6. Where memory runs out, `put` and `erase` leave the tree as it was, and `publish` leaves the version being built unpublished.
///    What gives back (`restore`, `reclaim`) takes no memory that it could not do without. A span that could not be erased whole,
///    and a page that could not be read, leave the version being built in between: it must be restored.
///
/// Where nodes live is the business of `Pages`: `memory_pages`, or `cached_pages` over a file. A node is known by a word,
/// never 0, that its parent keeps; `Pages::visitor` finds a node by its word and keeps it in place.
///
/// Threads: `snapshot()` and snapshots themselves: any. Everything else: one writer at a time.
/// A snapshot must not outlive its tree.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/storage/btree/memory_pages.hpp>
#include <phantomdb/storage/btree/node_cut.hpp>
#include <phantomdb/storage/btree/tree_cursor.hpp>
#include <phantomdb/storage/btree/tree_draft.hpp>
#include <phantomdb/storage/btree/tree_path.hpp>
#include <phantomdb/storage/btree/tree_snapshot.hpp>
#include <phantomdb/storage/btree/tree_versions.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/tree_node.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <new>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

template <class Pages>
class versioned_tree {
public:
    using version_type = tree_version<Pages>;
    using snapshot_type = basic_snapshot<Pages>;
    using cursor_type = basic_cursor<Pages>;

    /// An empty tree over pages made of `arguments`.
    template <class... Arguments>
    explicit versioned_tree(Arguments&&... arguments) : draft_(std::forward<Arguments>(arguments)...) {
        publish(0);
    }
    versioned_tree(versioned_tree const&) = delete;
    versioned_tree& operator=(versioned_tree const&) = delete;

    Pages& pages() { return draft_.pages(); }
    Pages const& pages() const { return draft_.pages(); }

    /// Becomes the tree that was published as version `number` and stored. Before anything else is done with it.
    void adopt(std::uint64_t root, std::uint64_t number, lsn_type lsn, std::uint64_t keys, tree_inventory inventory) {
        draft_.inventory = std::make_shared<tree_inventory>(std::move(inventory));
        draft_.versions().begin_at(number);
        draft_.root = root;
        draft_.keys = keys;
        publish(lsn);
    }

    /// Sets `key` to `value` in the version being built; `lsn` is kept beside the value. O(log n).
    /// Throws program_limit_exceeded for keys beyond `Pages::longest_key`.
    void put(std::string_view key, std::string_view value, lsn_type lsn) {
        if (key.size() > Pages::longest_key) {
            throw error(errc::program_limit_exceeded, "index row size " + std::to_string(key.size()) +
                                                          " exceeds maximum " + std::to_string(Pages::longest_key))
                .with_hint("Index a hash of the value, or a prefix of it, instead of the value.");
        }
        draft_.reserve_for_change();
        dirty_ = true;
        if (pages().prepare(path_.size())) path_end_ = path_end::unknown;
        if (value.size() <= Pages::inline_value_bytes) {
            if (path_end_ == path_end::last_leaf && append(key, lsn, static_cast<std::uint32_t>(value.size()), value))
                return;
            put_payload(key, lsn, static_cast<std::uint32_t>(value.size()), value);
            return;
        }
        std::array<char, Pages::reference_bytes> reference;
        std::string_view const payload(reference.data(), reference.size());
        pages().make_value(value, draft_.versions().building(), reference.data());
        try {
            put_payload(key, lsn, static_cast<std::uint32_t>(reference.size()) | tree_node::outside_flag, payload);
        } catch (...) {
            pages().release(pages().value_piece(payload));
            throw;
        }
    }

    /// Removes `key` from the version being built; nothing happens where it is absent. O(log n).
    void erase(std::string_view key) {
        // The next key of a batch is often in the same leaf.
        tree_node::found place{};
        if (path_end_ == path_end::leaf_of_last_erase) place = path_.back().at->lower_bound(key);
        if (!place.exact && !contains(key)) return;
        draft_.reserve_for_change();
        dirty_ = true;
        path_end_ = path_end::unknown;
        if (pages().prepare(path_.size()) || !place.exact) place = descend(key)->lower_bound(key);
        tree_node* const leaf = path_.back().at;
        unsigned const i = place.index;
        draft_.give_up_value(*leaf, i);
        leaf->erase(i);
        --draft_.keys;
        path_.add_keys(-1);
        if (leaf->count > 0 && leaf->used() >= Pages::node_bytes / 4) path_end_ = path_end::leaf_of_last_erase;
        else shrink();
    }

    /// Removes the keys in [from, to) from the version being built; empty `to`: to the end. Subtrees within the span go as
    /// a whole: O(their pages), without a look at their keys. Only the pages at both ends must be readable.
    void erase_span(std::string_view from, std::string_view to) {
        if (draft_.root == 0 || (!to.empty() && to <= from)) return;
        cursor_type at(&pages(), draft_.root);
        if (avoids_damage([&] { at.seek(from); }) && !is_below(at, to)) return;
        at = {};
        draft_.reserve_for_change();
        // Where what was born is found by walking through the tree, nothing in it may have been given up when memory runs out.
        if (!pages().knows_born()) reserve_retired(draft_.count_pieces(draft_.root, from, to));
        dirty_ = true;
        path_end_ = path_end::unknown;
        draft_.forget_span(from, to);
        pages().prepare(2 * path_.size());
        tree_node* const root = draft_.own(draft_.root);
        draft_.keys -= prune(*root, from, to);
        settle_root();
        if (draft_.root == 0) return;
        // What is left on both sides of the span may be thin.
        if (avoids_damage([&] { descend(from); })) shrink();
        if (draft_.root != 0 && !to.empty() && avoids_damage([&] { descend(to); })) shrink();
    }

    /// Takes a page out of the tree without reading or freeing it. The arguments are those of its `probed_page`.
    void detach(std::span<unsigned const> path, std::string_view from, std::string_view to) {
        draft_.reserve_for_change();
        dirty_ = true;
        path_end_ = path_end::unknown;
        draft_.forget_span(from, to);
        pages().prepare(path.size());
        if (path.empty()) draft_.root = draft_.keys = 0;
        else detach_below(*draft_.own(draft_.root), path);
        settle_root();
    }
    void free_detached(detached_subtree const& subtree) {
        dirty_ = true;
        draft_.give_up_below(subtree.word, 0, !subtree.is_single_page);
    }

    /// These three describe the version being built. Only an adopted tree has an inventory.
    std::uint64_t root() const { return draft_.root; }
    tree_inventory const& inventory() const { return *draft_.inventory; }
    tree_inventory& edit_inventory() {
        dirty_ = true;
        return draft_.edit_inventory();
    }

    /// Copies the nodes on the way to `key`, and where `value` its value, if that lies outside: nothing changes but where they lie.
    /// O(log n).
    void renew(std::string_view key, bool value) {
        if (draft_.root == 0) return;
        draft_.reserve_for_change();
        dirty_ = true;
        pages().prepare(path_.size());
        tree_node const& leaf = *descend(key);
        tree_node::found const at = leaf.lower_bound(key);
        if (!value || !at.exact || !leaf.is_outside(at.index)) return;
        typename Pages::hold keeps;
        put(key, pages().value(leaf.payload(at.index), keeps), leaf.word(at.index));
    }

    /// What the version being built has under `key`; borrowed until the next change.
    std::optional<stored_value> get(std::string_view key) const {
        return snapshot_type::find(&draft_.pages(), draft_.root, key);
    }
    /// Unlike `get`, this does not read an external value.
    bool contains(std::string_view key) const {
        if (draft_.root == 0) return false;
        typename Pages::visitor visit(&draft_.pages());
        tree_node const* at = visit.go(draft_.root);
        while (at->level > 0) at = visit.go(at->child(at->child_index(key)), at->level - 1u);
        return at->lower_bound(key).exact;
    }
    std::uint64_t size() const { return draft_.keys; }

    /// Makes the version being built the current one, known as `lsn`. Where memory runs out, nothing has changed.
    void publish(lsn_type lsn) {
        draft_.publish(lsn);
        dirty_ = false;
        path_end_ = path_end::unknown;
        reclaim();
    }

    /// Whether anything changed since the last publication.
    bool is_dirty() const { return dirty_; }

    /// The current version. Any thread, lock-free.
    snapshot_type snapshot() const { return draft_.versions().snapshot(); }

    /// Makes the version being built equal to `earlier`, one of this tree's own. Snapshots taken since stay as they are.
    /// O(nodes changed since). Where memory runs out, nothing has changed; where nothing was published since `earlier`, it never does.
    void restore(snapshot_type const& earlier) {
        draft_.go_back(earlier);
        dirty_ = true;
        path_end_ = path_end::unknown;
    }

    /// Undoes what was changed since the last publication. For trees in memory, and pages that know what was born.
    void discard() noexcept {
        if (!dirty_) return;
        restore(snapshot());
        dirty_ = false;
    }

    /// Memory for so many more `retire`.
    void reserve_retired(std::size_t more) { draft_.versions().reserve(more); }

    /// Keeps `piece`, which is in no node, for the versions from `birth` on and before the current one, then frees it.
    void retire(tree_piece const& piece, std::uint64_t birth) { draft_.versions().retire(piece, birth); }

    /// Calls `visit(piece)` with what versions before the current one see and the current one does not.
    template <class Visit>
    void for_each_kept(Visit&& visit) const {
        draft_.versions().for_each_kept(visit);
    }

    /// Frees what nobody sees any more now, instead of at the next publication. What there is no memory to do waits for the next time.
    void reclaim() noexcept { draft_.versions().reclaim(pages()); }

    /// Bytes of nodes and outside values, replaced ones that snapshots still see included.
    std::uint64_t memory_bytes() const { return pages().memory_bytes(); }

private:
    using step = tree_path::step;

    /// Makes `path_` the way to where `key` belongs, and its nodes ones that may be changed. The leaf.
    tree_node* descend(std::string_view key) {
        path_.clear();
        path_end_ = path_end::unknown;
        tree_node* at = draft_.own(draft_.root);
        while (at->level > 0) {
            unsigned const i = at->child_index(key);
            tree_node* const child = draft_.own_child(*at, i);
            path_.push_back({at, i});
            at = child;
        }
        path_.push_back({at, 0});
        return at;
    }

    void put_payload(std::string_view key, lsn_type lsn, std::uint32_t length, std::string_view payload) {
        bool const is_first = draft_.root == 0;
        if (is_first) draft_.root = draft_.make(Pages::first_node_bytes, 0).word;
        try {
            bool replaces = false;
            while (!try_put(key, lsn, length, payload, replaces))
                make_room(key, tree_node::need(key.size(), payload.size()), replaces);
        } catch (...) {
            if (is_first) settle_root();  // no tree has an empty node
            throw;
        }
    }

    /// Puts a key behind all others where the path leads to the last leaf already: rising keys cost no search.
    bool append(std::string_view key, lsn_type lsn, std::uint32_t length, std::string_view payload) {
        tree_node* const leaf = path_.back().at;
        if (leaf->key(leaf->count - 1u) >= key || !leaf->fits(tree_node::need(key.size(), payload.size())))
            return false;
        leaf->insert(leaf->count, key, lsn, length, payload);
        ++draft_.keys;
        path_.add_keys(1);
        return true;
    }

    /// False where there is no room: then nothing has changed, and `replaces` says whether there is an older value in the way.
    bool try_put(std::string_view key, lsn_type lsn, std::uint32_t length, std::string_view payload, bool& replaces) {
        tree_node* const leaf = descend(key);
        tree_node::found const place = leaf->lower_bound(key);
        path_.back().index = place.index;
        std::uint32_t const flag = length & tree_node::outside_flag;
        std::size_t const bytes = tree_node::need(key.size(), payload.size());
        replaces = place.exact;
        if (!leaf->fits(bytes - (place.exact ? std::min(bytes, leaf->weight(place.index)) : 0))) return false;
        if (place.exact) {
            draft_.give_up_value(*leaf, place.index);
            if (leaf->replace(place.index, lsn, length, payload)) {
                if (flag != 0) path_.add_keys(0, flag);
                return true;
            }
            leaf->erase(place.index);
            --draft_.keys;
            path_.add_keys(-1);
        }
        leaf->insert(place.index, key, lsn, length, payload);
        ++draft_.keys;
        path_.add_keys(1, flag);
        path_end_ = place.index + 1u == leaf->count && path_.leads_to_last() ? path_end::last_leaf : path_end::unknown;
        return true;
    }

    // ---- growing ----

    /// After a failed `try_put`: grows or splits the leaf at the end of the path, or a node above it that has to go first.
    void make_room(std::string_view key, std::size_t bytes, bool replaces) {
        std::size_t depth = path_.size() - 1;
        for (;; --depth) {
            tree_node* const node = path_[depth].at;
            if constexpr (Pages::grows) {
                if (node->capacity < Pages::node_bytes || node->count < 4) return grow(depth, bytes);
            }
            unsigned const at = path_[depth].index;
            node_cut const where = node->level == 0 ? cut_leaf(*node, at, key, bytes, replaces) : cut_inner(*node, at);
            if (depth == 0) return split_root(where);
            if (path_[depth - 1].at->fits(tree_node::need(where.separator.size(), 0))) return split(depth, where);
            bytes = tree_node::need(where.separator.size(), 0);
        }
    }

    void grow(std::size_t depth, std::size_t bytes) {
        tree_node* const node = path_[depth].at;
        std::size_t capacity = std::max<std::size_t>(node->capacity * 2, node->used() + bytes);
        if (node->capacity < Pages::node_bytes && capacity > Pages::node_bytes &&
            node->used() + bytes <= Pages::node_bytes) {
            capacity = Pages::node_bytes;
        }
        capacity = std::min<std::size_t>((capacity + 63) & ~std::size_t{63}, 65536);
        PHANTOMDB_ASSERT(capacity >= node->used() + bytes);
        auto const larger = draft_.make(static_cast<std::uint32_t>(capacity), node->level);
        larger.node->take(*node, 0, node->count);
        std::uint64_t replaced = draft_.root;
        if (depth == 0) {
            draft_.root = larger.word;
        } else {
            replaced = path_[depth - 1].at->child(path_[depth - 1].index);
            path_[depth - 1].at->set_child(path_[depth - 1].index, larger.word);
        }
        draft_.give_up_node(replaced, *node);
    }

    void split(std::size_t depth, node_cut const& where) {
        step const parent = path_[depth - 1];
        tree_node* const left = path_[depth].at;
        auto const right = draft_.make(std::max(left->capacity, Pages::node_bytes), left->level);
        right.node->take(*left, where.middle, left->count);
        parent.at->insert(parent.index + 1, where.separator, right.word, right.node->subtree(), {});
        if (where.middle < left->count) left->drop_tail(where.middle);
        left->appended = 0;
        parent.at->set_subtree(parent.index, left->subtree());
    }

    void split_root(node_cut const& where) {
        auto const made = draft_.make(Pages::node_bytes, static_cast<std::uint16_t>(path_[0].at->level + 1));
        PHANTOMDB_ASSERT(made.node->level < max_tree_depth);
        made.node->insert(0, {}, draft_.root, path_[0].at->subtree(), {});
        path_.push_front({made.node, 0});
        draft_.root = made.word;
        if constexpr (Pages::grows) {
            std::size_t const bytes = tree_node::need(where.separator.size(), 0);
            if (!made.node->fits(bytes)) {
                grow(0, bytes);
                path_[0].at = Pages::node(draft_.root);
            }
        }
        split(1, where);
    }

    // ---- shrinking ----

    /// After an erasure at the end of the path: removes empty nodes, joins thin ones with a neighbour, lowers the root.
    void shrink() {
        if constexpr (Pages::grows) {
            try {
                join_thin();
            } catch (std::bad_alloc const&) {  // thin nodes are no fault
            }
        } else {
            join_thin();
        }
    }
    void join_thin() {
        for (std::size_t depth = path_.size() - 1; depth > 0; --depth) {
            tree_node* const node = path_[depth].at;
            step const parent = path_[depth - 1];
            if (node->count == 0) {
                std::uint64_t const word = parent.at->child(parent.index);
                parent.at->erase(parent.index);
                draft_.give_up_node(word, *node);
            } else if (node->used() >= Pages::node_bytes / 4 || parent.at->count < 2) {
                break;
            } else {
                unsigned const left = parent.index + 1u < parent.at->count ? parent.index : parent.index - 1;
                bool is_joined = false;
                avoids_damage([&] { is_joined = join(*parent.at, left); });
                if (!is_joined) break;
            }
        }
        settle_root();
    }

    void settle_root() {
        while (draft_.root != 0) {
            tree_node* root = nullptr;
            if (!avoids_damage([&] { root = draft_.own(draft_.root); })) return;
            if (root->count > 1 || (root->count == 1 && root->level == 0)) return;
            std::uint64_t const below = root->count == 0 ? 0 : root->child(0);
            draft_.give_up_node(draft_.root, *root);
            draft_.root = below;
        }
    }

    /// Moves child i + 1 into child i where both fill three quarters of a page at most.
    bool join(tree_node& parent, unsigned i) {
        typename Pages::hold right_hold;
        tree_node const& right = draft_.stay(parent.child(i + 1), right_hold);
        std::string_view const separator = parent.key(i + 1);
        std::size_t const bytes = right.used() - sizeof(tree_node) + (right.level > 0 ? separator.size() : 0);
        typename Pages::hold left_hold;
        tree_node const& before = draft_.stay(parent.child(i), left_hold);
        if (before.used() + bytes > Pages::node_bytes * 3 / 4 || before.capacity < Pages::node_bytes) return false;
        tree_node* const left = draft_.own_child(parent, i);
        left->take(right, 0, right.count, separator);
        parent.set_subtree(i, left->subtree());
        tree_piece const piece = Pages::piece(parent.child(i + 1), right);
        std::uint64_t const birth = right.birth;
        draft_.forget(right);
        parent.erase(i + 1);
        right_hold = {};
        left_hold = {};
        draft_.give_up(piece, birth);
        return true;
    }

    /// Removes [from, to) below `at`, which is owned. The keys removed.
    std::uint64_t prune(tree_node& at, std::string_view from, std::string_view to) {
        std::uint64_t removed = 0;
        if (at.level == 0) {
            unsigned const begin = at.lower_bound(from).index;
            unsigned const end = to.empty() ? at.count : at.lower_bound(to).index;
            for (unsigned i = end; i > begin; --i) {
                draft_.give_up_value(at, i - 1);
                at.erase(i - 1);
            }
            return end - begin;
        }
        unsigned const first = from.empty() ? 0 : at.child_index(from);
        unsigned last = at.count - 1u;
        if (!to.empty()) last = std::max(at.lower_bound(to).index, 1u) - 1;
        for (unsigned i = last + 1; i-- > first;) {
            std::string_view const lower = i == first ? from : "", upper = i == last ? to : "";
            if (lower.empty() && upper.empty()) {
                removed += at.keys_below(i);
                draft_.give_up_below(at.child(i), at.level - 1u, (at.length(i) & tree_node::outside_flag) != 0);
                at.erase(i);
            } else {
                pages().prepare_more();
                removed += prune(*draft_.own_child(at, i), lower, upper);
                tidy(at, i);
            }
        }
        return removed;
    }

    void detach_below(tree_node& at, std::span<unsigned const> path) {
        if (path.size() > 1) {
            detach_below(*draft_.own_child(at, path.front()), path.subspan(1));
            return tidy(at, path.front());
        }
        draft_.keys -= at.keys_below(path.front());
        at.erase(path.front());
    }

    /// After a change below child i: brings the counts up to date, or removes it where it is empty.
    void tidy(tree_node& at, unsigned i) {
        tree_node* const child = draft_.own_child(at, i);
        if (child->count > 0) return at.set_subtree(i, child->subtree());
        std::uint64_t const word = at.child(i);
        at.erase(i);
        draft_.give_up_node(word, *child);
    }

    tree_draft<Pages> draft_;  // the version being built
    bool dirty_ = false;
    /// Unless it is `unknown`, the draft owns the leaf that `path_` leads to.
    enum class path_end : std::uint8_t { unknown, last_leaf, leaf_of_last_erase } path_end_ = path_end::unknown;
    tree_path path_;
};

}  // namespace phantomdb::storage
