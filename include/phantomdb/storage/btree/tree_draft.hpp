/// @file Defines `tree_draft`, the version of a tree that is being built: what of its nodes is new, and what it gives up.
///
/// 1. Every node says in which version it was born. Whoever changes one has to own it first: one that was born in the draft is
///    changed in place; any other is copied, and its ancestors, which are owned already, name the copy (copy on write).
/// 2. What is replaced or dropped is given up: freed at once where it was born in the draft, as no version can have seen it; else
///    kept for the versions that see it (`tree_versions.hpp`).
/// 3. `go_back` makes the draft equal to an earlier version without copying: what was born after that is given up, what was replaced
///    since is taken back.
#pragma once

#include <phantomdb/storage/btree/memory_pages.hpp>
#include <phantomdb/storage/btree/tree_cursor.hpp>
#include <phantomdb/storage/btree/tree_snapshot.hpp>
#include <phantomdb/storage/btree/tree_versions.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/tree_node.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// Has the pages of a tree and its versions. For the writer, but for `pages` and `versions`, which say themselves who may call them.
///
/// Errors are those of the pages: bad_alloc, and where they are in a file data_corrupted and io_error for what has to be read. What
/// gives up takes memory only as far as none was reserved: by `reserve_for_change`, or `versions().reserve`.
template <class Pages>
class tree_draft {
public:
    /// An empty tree over pages made of `arguments`.
    template <class... Arguments>
    explicit tree_draft(Arguments&&... arguments) : pages_(std::forward<Arguments>(arguments)...) {}
    tree_draft(tree_draft const&) = delete;
    tree_draft& operator=(tree_draft const&) = delete;
    ~tree_draft() {
        if (root != 0) pages_.release_tree(root);
        versions_.release_all(pages_);
    }

    std::uint64_t root = 0;  ///< the word of the root; 0: no keys
    std::uint64_t keys = 0;
    std::shared_ptr<tree_inventory> inventory;

    /// Copies the inventory if a published version shares it.
    tree_inventory& edit_inventory() {
        if (inventory.use_count() > 1) inventory = std::make_shared<tree_inventory>(*inventory);
        return *inventory;
    }

    Pages& pages() const { return pages_; }
    tree_versions<Pages>& versions() { return versions_; }
    tree_versions<Pages> const& versions() const { return versions_; }

    /// Makes the draft the current version, known as `lsn`, and begins the next one, which is equal. Where memory runs out, nothing has
    /// changed.
    void publish(lsn_type lsn) { versions_.publish(pages_, root, keys, lsn, inventory); }

    /// Makes the draft equal to `earlier`, one of this tree's own. O(nodes changed since). Where memory runs out, nothing has changed;
    /// where nothing was published since `earlier`, it never does.
    void go_back(basic_snapshot<Pages> const& earlier) {
        std::uint64_t const kept = earlier.version()->number;
        if (kept + 1 == building() && pages_.knows_born()) {
            pages_.release_born();
        } else if (root != 0) {
            if (kept + 1 != building()) versions_.reserve(count_since(root, kept));
            give_up_since(root, kept);
        }
        versions_.take_back(kept);
        root = earlier.version()->root;
        keys = earlier.version()->keys;
        if (inventory != nullptr) inventory = earlier.version()->inventory;
    }

    /// Memory for what one change gives up: nodes on the path, their neighbours, and a value. Where earlier versions are empty it
    /// gives up nothing that they see.
    void reserve_for_change() {
        if (versions_.is_only_empty()) return;
        versions_.reserve(3 * max_tree_depth + 8);
    }

    // ---- nodes ----

    /// The node that `word` means, to be changed; `word` is another one afterwards where it had to be copied.
    tree_node* own(std::uint64_t& word) {
        typename Pages::owned const owned = pages_.own(word, building());
        if (owned.word != word) {
            word = owned.word;
            forget(*owned.node);
            give_up(owned.replaced, owned.birth);
        }
        return owned.node;
    }
    /// The same for child i of a node that is owned.
    tree_node* own_child(tree_node& parent, unsigned i) {
        std::uint64_t const before = parent.child(i);
        std::uint64_t word = before;
        tree_node* const child = own(word);
        if (word != before) parent.set_child(i, word);
        return child;
    }
    typename Pages::made make(std::uint32_t capacity, std::uint16_t level) {
        return pages_.make(capacity, level, building());
    }

    /// The node, to be read, which `hold` keeps in place.
    tree_node const& stay(std::uint64_t word, typename Pages::hold& hold) {
        typename Pages::visitor visit(&pages_);
        tree_node const* const node = visit.go(word);
        hold = visit.keep(*node);
        return *node;
    }

    /// The draft does not have `node` as readers know it.
    void forget(tree_node const& node) {
        if constexpr (has_directory) {
            if (pages_.directory() != nullptr && node.level == 0 && node.count > 0)
                pages_.directory()->forget(node, building(), keys);
        }
    }
    /// The same for all leaves with keys in [from, to); empty `to`: to the end.
    void forget_span(std::string_view from, std::string_view to) {
        if constexpr (has_directory) {
            if (pages_.directory() != nullptr) pages_.directory()->forget_span(from, to);
        }
    }

    // ---- giving up ----

    /// Frees `piece` now where no version can have seen it, else later.
    void give_up(tree_piece const& piece, std::uint64_t birth) { versions_.give_up(pages_, piece, birth); }
    void give_up_node(std::uint64_t word, tree_node const& node) { give_up(Pages::piece(word, node), node.birth); }
    /// Entry i of a leaf has its value no more, if that is outside.
    void give_up_value(tree_node const& leaf, unsigned i) {
        if (leaf.is_outside(i)) give_up(pages().value_piece(leaf.payload(i)), Pages::value_birth(leaf.payload(i)));
    }

    /// Gives up the node `word` and all below it. Leaves are not read where `values` says that none has a value outside.
    void give_up_below(std::uint64_t word, unsigned level, bool values) {
        if (level == 0 && !values) {
            // As the word tells the birth, it may be older, by 2^32 versions. Nobody may be left who could tell.
            bool const sure = building() - versions_.oldest() < std::uint64_t{1} << 32;
            return give_up(pages_.leaf_piece(word), sure ? pages_.birth(word, building()) : 0);
        }
        typename Pages::hold hold;
        tree_node const* readable = nullptr;
        if (!avoids_damage([&] { readable = &stay(word, hold); })) {
            edit_inventory().has_leaked_pages = true;
            return give_up_below(word, 0, false);
        }
        tree_node const& node = *readable;
        for (unsigned i = 0; i < node.count; ++i) {
            if (node.level == 0) {
                give_up_value(node, i);
            } else {
                give_up_below(node.child(i), node.level - 1u, (node.length(i) & tree_node::outside_flag) != 0);
            }
        }
        give_up_held(word, node, hold);
    }

    /// How much is given up, at most, where the keys in [from, to) go from the tree below `word`.
    std::size_t count_pieces(std::uint64_t word, std::string_view from, std::string_view to) {
        typename Pages::hold hold;
        tree_node const& node = stay(word, hold);
        std::size_t pieces = 1;
        if (node.level == 0) {
            for (unsigned i = 0; i < node.count; ++i) pieces += node.is_outside(i) ? 1 : 0;
            return pieces;
        }
        unsigned const first = from.empty() ? 0 : node.child_index(from);
        unsigned const last = to.empty() ? node.count - 1u : std::max(node.lower_bound(to).index, 1u) - 1;
        for (unsigned i = first; i <= last; ++i)
            pieces += count_pieces(node.child(i), i == first ? from : "", i == last ? to : "");
        return pieces;
    }

private:
    static constexpr bool has_directory = requires(Pages const& pages) { pages.directory(); };

    std::uint64_t building() const { return versions_.building(); }

    /// Lets go of a node before it is given up, which may free it.
    void give_up_held(std::uint64_t word, tree_node const& node, typename Pages::hold& hold) {
        tree_piece const piece = Pages::piece(word, node);
        std::uint64_t const birth = node.birth;
        hold = {};
        give_up(piece, birth);
    }

    /// Gives up what is reachable from `word` and was born after version `kept`.
    void give_up_since(std::uint64_t word, std::uint64_t kept) {
        if (pages_.birth(word, building()) <= kept) return;
        typename Pages::hold hold;
        tree_node const& node = stay(word, hold);
        if (node.birth <= kept) return;
        for (unsigned i = 0; i < node.count; ++i) {
            if (node.level > 0) {
                give_up_since(node.child(i), kept);
            } else if (node.is_outside(i) && Pages::value_birth(node.payload(i)) > kept) {
                give_up_value(node, i);
            }
        }
        give_up_held(word, node, hold);
    }
    /// How much that is, at most.
    std::size_t count_since(std::uint64_t word, std::uint64_t kept) {
        if (pages_.birth(word, building()) <= kept) return 0;
        typename Pages::hold hold;
        tree_node const& node = stay(word, hold);
        if (node.birth <= kept) return 0;
        std::size_t pieces = 1;
        for (unsigned i = 0; i < node.count; ++i) {
            if (node.level > 0) {
                pieces += count_since(node.child(i), kept);
            } else if (node.is_outside(i)) {
                ++pieces;
            }
        }
        return pieces;
    }

    mutable Pages pages_;
    tree_versions<Pages> versions_;
};

}  // namespace phantomdb::storage
