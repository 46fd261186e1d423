/// @file Defines `basic_snapshot`, a reference to one version of a `versioned_tree`.
#pragma once

#include <phantomdb/storage/btree/tree_cursor.hpp>
#include <phantomdb/storage/btree/tree_inventory.hpp>
#include <phantomdb/storage/ordered_store.hpp>
#include <phantomdb/storage/version_ref.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// The state of a tree between two publications.
template <class Pages>
struct tree_version : version_header {
    /// Replaced by a later version, and kept because this one, made since `birth`, is the newest that sees it.
    struct kept_piece {
        tree_piece piece;
        std::uint64_t birth, until;
    };

    Pages* pages = nullptr;
    std::uint64_t root = 0;  ///< the word of the root; 0: no keys
    std::uint64_t number = 0;
    std::uint64_t keys = 0;
    std::vector<kept_piece> kept;               ///< the writer's
    std::shared_ptr<tree_inventory> inventory;  ///< A tree in memory has none.

    bool has_lost_keys() const { return inventory != nullptr && !inventory->lost.empty(); }
};

/// Models `store_snapshot`. Taken, copied and dropped by any thread.
template <class Pages>
class basic_snapshot {
public:
    using version_type = tree_version<Pages>;

    basic_snapshot() = default;
    /// `reference` is to a `version_type`.
    explicit basic_snapshot(version_ref reference) : reference_(std::move(reference)) {}
    /// Hands the reference over to the caller.
    version_ref release() && { return std::move(reference_); }

    explicit operator bool() const { return version() != nullptr; }
    lsn_type lsn() const { return version()->lsn; }
    std::uint64_t size() const { return version()->keys; }
    basic_cursor<Pages> cursor() const {
        return basic_cursor<Pages>(version()->pages, version()->root, version()->number);
    }
    version_type const* version() const { return static_cast<version_type const*>(reference_.get()); }

    /// O(log n).
    std::optional<stored_value> get(std::string_view key) const {
        if constexpr (has_directory) {
            if (version()->pages->directory() != nullptr) return find_hashed(key);
        }
        return find(version()->pages, version()->root, key);
    }

    /// `get` for many keys at once: the reads of all of them are in flight together, so that each costs a fraction.
    void get_many(std::span<std::string_view const> keys, std::span<std::optional<stored_value>> out) const {
        for (std::size_t begin = 0; begin < keys.size(); begin += together) {
            std::size_t const n = std::min(together, keys.size() - begin);
            if constexpr (has_directory) {
                if (version()->pages->directory() != nullptr) {
                    find_hashed_together(keys.subspan(begin, n), out.subspan(begin, n));
                    continue;
                }
            }
            find_together(keys.subspan(begin, n), out.subspan(begin, n));
        }
    }

    /// Keys in [from, to), exactly up to 2 billion. O(log n) steps over the slots of a node.
    std::uint64_t count(std::string_view from, std::string_view to) const {
        std::uint64_t const end = to.empty() ? version()->keys : rank(to);
        std::uint64_t const begin = from.empty() ? 0 : rank(from);
        return end > begin ? end - begin : 0;
    }

    /// What the tree below `root` has under `key`.
    static std::optional<stored_value> find(Pages* pages, std::uint64_t root, std::string_view key) {
        if (root == 0) return std::nullopt;
        typename Pages::visitor visit(pages);
        tree_node const* at = visit.go(root);
        while (at->level > 0) {
            at = visit.go(at->child(at->child_index(key)), at->level - 1u);
            at->prefetch();
        }
        unsigned const i = at->find_from(at->prefetch_record(key), key);
        if (i == at->count) return std::nullopt;
        return entry(pages, visit, *at, i);
    }

private:
    static constexpr std::size_t together = 16;
    static constexpr bool has_directory = requires(Pages const& pages) { pages.directory(); };

    // ---- by way of a `hash_directory` ----

    std::optional<stored_value> find_hashed(std::string_view key) const {
        {
            typename Pages::visitor visit(version()->pages);
            std::optional<stored_value> found;
            if (find_at(visit, version()->pages->directory()->find(key, version()->number), key, found)) return found;
        }
        return find_and_note(key);
    }

    /// Waits for the cells of all keys together, and then for all that they mean.
    void find_hashed_together(std::span<std::string_view const> keys,
                              std::span<std::optional<stored_value>> out) const {
        auto const& directory = *version()->pages->directory();
        std::uint32_t missing = 0;
        {
            std::array<decltype(directory.find({}, 0)), together> known;
            typename Pages::visitor visit(version()->pages);
            for (std::string_view const key : keys) directory.ask(key);
            for (std::size_t i = 0; i < keys.size(); ++i) known[i] = directory.find(keys[i], version()->number);
            for (std::size_t i = 0; i < keys.size(); ++i) {
                if (!find_at(visit, known[i], keys[i], out[i])) missing |= 1u << i;
            }
        }
        for (std::size_t i = 0; missing >> i != 0; ++i) {
            if ((missing >> i & 1) != 0) out[i] = find_and_note(keys[i]);
        }
    }

    /// Looks for `key` where it may be. False: the tree has to be asked.
    template <class Place>
    bool find_at(typename Pages::visitor& visit, Place const& known, std::string_view key,
                 std::optional<stored_value>& out) const {
        tree_node const* const leaf = known.page == 0 ? nullptr : visit.at_hand(known.page);
        if (leaf == nullptr) return false;
        unsigned i = known.slot;
        if (i >= leaf->count || !equal_bytes(leaf->key(i), key)) {
            tree_node::found const at = leaf->lower_bound(key);
            if (!at.exact) {
                out.reset();
                return at.index > 0 && at.index < leaf->count;  // between neighbours in one leaf there is no other key
            }
            i = at.index;
            version()->pages->directory()->note(key, version()->number, known.page, *leaf, i);
        }
        out.emplace(entry(version()->pages, visit, *leaf, i));
        return true;
    }

    /// Looks for `key` in the tree, and notes where it is.
    std::optional<stored_value> find_and_note(std::string_view key) const {
        if (version()->root == 0) return std::nullopt;
        typename Pages::visitor visit(version()->pages);
        std::uint64_t word = version()->root;
        tree_node const* at = visit.go(word);
        while (at->level > 0) {
            word = at->child(at->child_index(key));
            at = visit.go(word, at->level - 1u);
            at->prefetch();
        }
        unsigned const i = at->find_from(at->prefetch_record(key), key);
        if (i == at->count) return std::nullopt;
        {
            typename Pages::visitor const inside(version()->pages);  // `visit` is in no epoch where it had to read
            version()->pages->directory()->note(key, version()->number, static_cast<std::uint32_t>(word), *at, i);
        }
        return entry(version()->pages, visit, *at, i);
    }

    /// Entry i of a leaf that `visit` keeps in place.
    static stored_value entry(Pages* pages, typename Pages::visitor& visit, tree_node const& leaf, unsigned i) {
        typename Pages::hold hold = visit.keep(leaf);
        std::string_view value = leaf.payload(i);
        lsn_type const lsn = leaf.word(i);
        if (leaf.is_outside(i)) [[unlikely]]
            value = pages->value(value, hold);
        if constexpr (requires { stored_value{value, lsn, std::move(hold)}; }) {
            return {value, lsn, std::move(hold)};
        } else {
            return {value, lsn, {}};
        }
    }

    void find_together(std::span<std::string_view const> keys, std::span<std::optional<stored_value>> out) const {
        std::array<tree_node const*, together> at;
        std::array<std::uint64_t, together> word;
        std::array<unsigned, together> slot;
        Pages* const pages = version()->pages;
        std::size_t const n = keys.size();
        if (version()->root == 0) {
            std::fill_n(out.begin(), n, std::nullopt);
            return;
        }
        typename Pages::holds holds;
        typename Pages::visitor visit(pages);
        tree_node const* const root = visit.go(version()->root);
        unsigned level = root->level;
        at.fill(root);
        while (level > 0) {  // all leaves are equally deep
            --level;
            tree_node::prefetch_records<together>({at.data(), n}, keys, {slot.data(), n});
            for (std::size_t i = 0; i < n; ++i) {
                word[i] = at[i]->child(at[i]->child_index(keys[i], slot[i]));
                pages->prefetch_header(word[i]);
            }
            visit.go_all({word.data(), n}, level, {at.data(), n}, holds);
        }
        tree_node::prefetch_records<together>({at.data(), n}, keys, {slot.data(), n});
        for (std::size_t i = 0; i < n; ++i) {
            unsigned const found = at[i]->find_from(slot[i], keys[i]);
            out[i].reset();
            if (found != at[i]->count) out[i] = entry(pages, visit, *at[i], found);
        }
    }

    /// A key on a damaged page gets the rank of the first one there.
    std::uint64_t rank(std::string_view key) const {
        if (version()->root == 0) return 0;
        typename Pages::visitor visit(version()->pages);
        std::uint64_t below = 0;
        avoids_damage([&] {
            tree_node const* at = visit.go(version()->root);
            while (at->level > 0) {
                unsigned const i = at->child_index(key);
                for (unsigned left = 0; left < i; ++left) below += at->keys_below(left);
                at = visit.go(at->child(i), at->level - 1u);
            }
            below += at->lower_bound(key).index;
        });
        return below;
    }

    version_ref reference_;
};

}  // namespace phantomdb::storage
