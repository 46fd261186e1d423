/// @file Defines `hash_directory`: where in the leaves of a tree a key is, for keys that begin with a hash.
///
/// A key is the id of an object (four bytes), a hash (eight) and the rest. Each object has a slab of cells; the first bits of the hash
/// choose the cell, one line of memory that says of some eight neighbouring keys:
///
///     leaf     u32 page | u32 since << 32    the leaf they are in; page 0: not known
///     guess    address of the leaf as it was in memory | u16 its first slot that belongs to the cell << 48
///     keys     for each slot from there on   u16 the second half of the hash's first four bytes | u16 offset of the record << 16
///
/// So a get waits for memory twice: for the cell, and for all that it means at once. On the way through the tree it waits for each
/// node and each record. What a cell says of the leaf is always right:
/// 1. The page is a leaf of every version of the tree from `since` on up to the newest one.
/// 2. The writer, before it publishes a version without that leaf, empties the cells of the leaf's keys as of that version.
/// 3. A reader of version v believes a cell whose `since` is not above v. Where it does not help, he goes through the tree and notes
///    the leaf he finds, if the cell's `since` is not above v and stays so: then nothing has happened to the leaves of its keys since
///    v, and this one is the newest version's too. `since` becomes the leaf's birth where that is later; it never goes back, so
///    that no cell changes and then looks the same again.
/// The rest are guesses, compared with the leaf itself before anything depends on them. None of it is in a file.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/pages.hpp>
#include <phantomdb/storage/btree/reader_epochs.hpp>
#include <phantomdb/storage/tree_node.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <new>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// Threads: `ask`, `find` and `note`: any, within an epoch (`reader_epochs`); the rest: the writer.
class hash_directory {
public:
    /// What is known of a key.
    struct place {
        std::uint32_t page = 0;  ///< a leaf of the reader's version that may have it; 0: none is known
        unsigned slot = ~0u;     ///< in which slot it may be
    };

    /// The cells take `most_bytes` for each object, at most.
    explicit hash_directory(std::uint64_t most_bytes)
        : most_cells_(std::bit_floor(std::clamp(most_bytes / sizeof(cell), least_cells, std::uint64_t{1} << 30))) {}

    /// Asks for the cell of `key`, before it is needed.
    void ask(std::string_view key) const {
        beginning const b(key);
        if (slab const* const s = slab_of(b.object)) __builtin_prefetch(&s->at(b.hash));
    }

    /// Where `key` may be for a reader of `version`. Asks for the memory that this means.
    place find(std::string_view key, std::uint64_t version) const {
        beginning const b(key);
        slab const* const s = slab_of(b.object);
        if (s == nullptr) return {};
        cell const& c = s->at(b.hash);
        std::uint64_t const leaf = c.leaf.load(std::memory_order_acquire);
        place made{static_cast<std::uint32_t>(leaf), ~0u};
        if (!s->is_known_to(version, leaf) || made.page == 0) return {};
        std::uint32_t same = 0;
        for (unsigned n = 0; n < keys_of_cell; ++n) {
            std::uint32_t const differs = (c.keys[n].load(std::memory_order_relaxed) ^ b.half()) & 0xffffu;
            same |= static_cast<std::uint32_t>(differs == 0) << n;
        }
        if (same == 0) return made;
        auto const n = static_cast<unsigned>(std::countr_zero(same));
        std::uint64_t const guess = c.guess.load(std::memory_order_relaxed);
        made.slot = static_cast<unsigned>(guess >> 48) + n;
        // The guess may be stale or zero, so these addresses are computed as integers.
        std::uintptr_t const at = guess & 0xffff'ffff'ffffu;
        std::uintptr_t const record = at + (c.keys[n].load(std::memory_order_relaxed) >> 16);
        __builtin_prefetch(reinterpret_cast<void const*>(at));
        __builtin_prefetch(reinterpret_cast<void const*>(at + sizeof(tree_node) + made.slot * sizeof(tree_node::slot)));
        __builtin_prefetch(reinterpret_cast<void const*>(record));
        __builtin_prefetch(reinterpret_cast<void const*>(record + 64));
        return made;
    }

    /// A reader of `version` has found that slot `i` of `leaf`, its page `page`, has `key`. Where that is news, the leaf's other
    /// cells are told too, while it is at hand.
    void note(std::string_view key, std::uint64_t version, std::uint32_t page, tree_node const& leaf,
              unsigned i) const {
        beginning const b(key);
        slab const* const s = slab_of(b.object);
        if (s == nullptr) return;
        cell& asked = s->at(b.hash);
        bool const is_news = static_cast<std::uint32_t>(asked.leaf.load(std::memory_order_relaxed)) != page;
        if (!s->set(asked, version, page, leaf) || leaf.prefix < sizeof b.object) return;
        halves const half(leaf);
        unsigned const shift = s->shift - 32;
        guess_keys(asked, shift, leaf, half, i);
        for (unsigned from = 0, to = 0; is_news && from < leaf.count; from = to) {
            std::uint32_t const index = half[from] >> shift;
            for (to = from + 1; to < leaf.count && half[to] >> shift == index; ++to) continue;
            cell& other = s->cells[index];
            bool const is_known = static_cast<std::uint32_t>(other.leaf.load(std::memory_order_relaxed)) != 0;
            if (!is_known && s->set(other, version, page, leaf)) guess_keys(other, shift, leaf, half, from);
        }
    }

    /// Makes room for the `keys` keys of `object`, as of `version`, which is the newest one or the one being built.
    void expect(std::uint32_t object, std::uint64_t keys, std::uint64_t version) noexcept {
        std::uint64_t const cells = std::clamp(std::bit_ceil(keys / 8 + 1), least_cells, most_cells_);
        auto& at = slabs_[object % slabs_.size()];
        slab const* const before = at.load(std::memory_order_relaxed);
        // Of two objects in one place, the greater has it.
        if (before != nullptr && before->object != object && before->size() >= cells) return;
        try {
            auto* const made = new slab(object, cells, version);
            leave(at);
            bytes_.fetch_add(made->bytes(), std::memory_order_relaxed);
            at.store(made, std::memory_order_seq_cst);
        } catch (std::bad_alloc const&) {  // reading goes on without
            leave(at);
        }
    }

    /// `leaf`, which readers may know, is in no version from `building` on. The tree has `keys` keys.
    void forget(tree_node const& leaf, std::uint64_t building, std::uint64_t keys) noexcept {
        beginning const first(leaf.key(0));
        beginning const last(leaf.key(leaf.count - 1u));
        if (first.object != last.object) {
            for (unsigned i = 0; i < leaf.count; ++i) {
                beginning const b(leaf.key(i));
                if (slab* const s = slab_of(b.object)) s->empty(b.hash, b.hash, building);
            }
            return;
        }
        slab* const s = slab_of(first.object);
        if (s != nullptr) s->empty(first.hash, last.hash, building);
        // As hashes are spread evenly, one leaf tells how many keys the object has.
        double const share = static_cast<double>(last.hash - first.hash) / 0x1p64;
        double const in_object = std::min(static_cast<double>(keys), leaf.count / std::max(share, 0x1p-64));
        bool const is_small =
            s != nullptr && s->size() < most_cells_ && in_object > 12. * static_cast<double>(s->size());
        if (s == nullptr || is_small || building - s->base > most_versions)
            expect(first.object, static_cast<std::uint64_t>(in_object), building);
    }
    /// The same for all leaves with keys in [from, to); empty `to`: to the end.
    void forget_span(std::string_view from, std::string_view to) noexcept {
        std::uint32_t const first = beginning(from).object;
        beginning const end(to);
        for (auto& at : slabs_) {
            slab const* const s = at.load(std::memory_order_relaxed);
            if (s == nullptr || s->object < first) continue;
            if (to.empty() || s->object < end.object || (s->object == end.object && to.size() > sizeof end.object))
                leave(at);
        }
    }

    /// Any thread.
    std::uint64_t memory_bytes() const { return bytes_.load(std::memory_order_relaxed); }

    hash_directory(hash_directory const&) = delete;
    hash_directory& operator=(hash_directory const&) = delete;
    ~hash_directory() {
        for (auto& at : slabs_) leave(at);
        free_left(~std::uint64_t{0});
    }

private:
    static constexpr unsigned keys_of_cell = 12;
    static constexpr std::uint64_t least_cells = 64;
    static constexpr std::uint64_t most_versions = 0xffff'0000u;  // that `since` can tell apart

    struct alignas(64) cell {
        std::atomic<std::uint64_t> leaf;
        std::atomic<std::uint64_t> guess;
        std::array<std::atomic<std::uint32_t>, keys_of_cell> keys;
    };
    static_assert(sizeof(cell) == 64);

    /// What a key begins with. Rises with the key; what a short one lacks is 0.
    struct beginning {
        std::uint32_t object;
        std::uint64_t hash;

        explicit beginning(std::string_view key) {
            std::array<char, 12> bytes{};
            if (key.size() >= bytes.size()) [[likely]] {
                std::memcpy(bytes.data(), key.data(), bytes.size());
            } else {
                std::copy(key.begin(), key.end(), bytes.begin());
            }
            std::memcpy(&object, bytes.data(), sizeof object);
            std::memcpy(&hash, bytes.data() + sizeof object, sizeof hash);
            object = codec::to_big(object);
            hash = codec::to_big(hash);
        }
        /// The first half of the hash, which the heads of a leaf's slots tell without a look at records.
        std::uint32_t half() const { return static_cast<std::uint32_t>(hash >> 32); }
    };

    struct slab {
        std::uint32_t object;
        unsigned shift;             // 64 - log2 of the number of cells
        std::uint64_t base;         // `since` counts from this version
        std::uint64_t left_at = 0;  // the epoch in which readers could find it last
        slab* next_left = nullptr;
        void* memory;
        cell* cells;  // in `memory`

        slab(std::uint32_t of, std::uint64_t size, std::uint64_t version)
            : object(of),
              shift(64 - static_cast<unsigned>(std::countr_zero(size))),
              base(version),
              // Zeros that the system gives out as they are touched.
              memory(std::calloc(size + 1, sizeof(cell))) {
            if (memory == nullptr) throw std::bad_alloc();
            auto const at = reinterpret_cast<std::uintptr_t>(memory);
            cells = reinterpret_cast<cell*>((at + sizeof(cell) - 1) & ~(sizeof(cell) - 1));
            env::advise_huge_pages(memory, bytes());
        }
        slab(slab const&) = delete;
        slab& operator=(slab const&) = delete;
        ~slab() { std::free(memory); }

        std::uint64_t size() const { return std::uint64_t{1} << (64 - shift); }
        std::uint64_t bytes() const { return size() * sizeof(cell); }
        cell& at(std::uint64_t hash) const { return cells[hash >> shift]; }
        bool is_known_to(std::uint64_t version, std::uint64_t leaf) const {
            return version >= base && leaf >> 32 <= version - base;
        }
        /// A reader of `version` has found a key of `c` in `leaf`. False: that may not be so any more.
        bool set(cell& c, std::uint64_t version, std::uint32_t page, tree_node const& leaf) const {
            std::uint64_t seen = c.leaf.load(std::memory_order_acquire);
            if (!is_known_to(version, seen)) return false;
            std::uint64_t const birth = std::max(leaf.birth, base) - base;
            std::uint64_t const now = page | std::max(seen >> 32, birth) << 32;
            return seen == now || c.leaf.compare_exchange_strong(seen, now, std::memory_order_acq_rel);
        }
        void empty(std::uint64_t first, std::uint64_t last, std::uint64_t building) {
            for (cell *c = &at(first), *const end = &at(last) + 1; c != end; ++c)
                c->leaf.store((building - base) << 32, std::memory_order_release);
        }
    };

    slab* slab_of(std::uint32_t object) const {
        slab* const s = slabs_[object % slabs_.size()].load(std::memory_order_seq_cst);
        return s != nullptr && s->object == object ? s : nullptr;
    }

    /// The first halves of the hashes in a leaf whose keys have the same object, without a look at its records.
    class halves {
    public:
        explicit halves(tree_node const& leaf) : slots_(leaf.slot_array()), known_(8 * std::min(leaf.prefix - 4u, 4u)) {
            std::memcpy(&common_, leaf.prefix_copy + 4, sizeof common_);
            common_ = known_ == 0 ? 0 : codec::to_big(common_) >> (32 - known_) << (32 - known_);
        }
        std::uint32_t operator[](unsigned slot) const {
            return common_ | static_cast<std::uint32_t>(std::uint64_t{slots_[slot].head} >> known_);
        }

    private:
        tree_node::slot const* slots_;
        unsigned known_;  // bits that all have in common, in whole bytes
        std::uint32_t common_;
    };

    /// Notes the slots of `leaf` that belong to `c`, and of too many those around slot `i`.
    static void guess_keys(cell& c, unsigned shift, tree_node const& leaf, halves const& half, unsigned i) {
        std::uint32_t const here = half[i] >> shift;
        unsigned first = i;
        while (first > 0 && i - first < keys_of_cell / 2 && half[first - 1] >> shift == here) --first;
        c.guess.store(reinterpret_cast<std::uintptr_t>(&leaf) | std::uint64_t{first} << 48, std::memory_order_relaxed);
        for (unsigned n = 0; n < keys_of_cell; ++n) {
            unsigned const slot = first + n;
            bool const is_one = slot < leaf.count && half[slot] >> shift == here;
            std::uint32_t const offset = is_one ? leaf.slot_array()[slot].offset : 0;
            c.keys[n].store(is_one ? (half[slot] & 0xffffu) | offset << 16 : 0, std::memory_order_relaxed);
        }
    }

    /// Takes the slab out of its place. It is freed when nobody can be looking at it any more.
    void leave(std::atomic<slab*>& at) noexcept {
        free_left(reader_epochs::oldest());
        slab* const gone = at.exchange(nullptr, std::memory_order_seq_cst);
        if (gone == nullptr) return;
        bytes_.fetch_sub(gone->bytes(), std::memory_order_relaxed);
        gone->left_at = reader_epochs::advance();
        gone->next_left = std::exchange(left_, gone);
    }
    void free_left(std::uint64_t oldest) noexcept {
        for (slab** at = &left_; *at != nullptr;) {
            if ((*at)->left_at < oldest) {
                std::unique_ptr<slab> const free(std::exchange(*at, (*at)->next_left));
            } else {
                at = &(*at)->next_left;
            }
        }
    }

    std::uint64_t const most_cells_;
    std::array<std::atomic<slab*>, 64> slabs_{};
    slab* left_ = nullptr;  // slabs that are in no place any more
    std::atomic<std::uint64_t> bytes_{0};
};

}  // namespace phantomdb::storage
