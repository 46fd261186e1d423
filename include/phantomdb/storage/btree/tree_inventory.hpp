/// @file Defines `tree_inventory`, which limits the effects of a damaged page. docs/internals/damage.md has the design.
#pragma once

#include <phantomdb/storage/btree/object_set.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/storage/span_set.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// An unreadable page that a writer has taken out of the tree. It stays allocated, with all pages below it.
struct detached_subtree {
    std::uint64_t word = 0;
    bool is_single_page = false;  ///< The page is a leaf without external values.
    bool is_outdated = false;     ///< Some of its keys may have been deleted, so it can never be attached again.
    std::string cause;            ///< This is the message of the failed read.
    key_range_list ranges;        ///< The subtree may hold live keys only in these ranges.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & word & is_single_page & is_outdated & cause & ranges;
    }
};

/// Each version of a tree in a file has one, which is immutable once it is published. Checkpoints store it.
struct tree_inventory {
    object_set objects;  ///< No other object has keys in the tree or in a detached subtree.
    std::vector<detached_subtree> detached;
    bool has_leaked_pages = false;  ///< An unreadable page was freed, but the pages below it are unknown.
    /// This is the union of the ranges of `detached`. In place of an LSN, each span has a position in that list.
    span_set lost;

    /// Must be called after each change of the ranges.
    void update_lost() {
        std::vector<erased_span> spans;
        for (std::size_t i = 0; i < detached.size(); ++i) {
            for (auto const& [from, to] : detached[i].ranges) spans.push_back({from, to, i});
        }
        lost = span_set::of(std::move(spans));
    }

    /// A subtree that was detached later may have newer values for the same keys, so it must return first.
    bool can_attach(std::size_t position) const {
        for (auto const& [from, to] : detached[position].ranges) {
            span_set const parts = lost.within(from, to);
            for (erased_span const& part : parts.spans()) {
                if (part.lsn != position) return false;
            }
        }
        return !detached[position].is_outdated;
    }

    damaged_range damage_of(erased_span const& span) const {
        return {span.from, span.to, error(errc::data_corrupted, detached[span.lsn].cause).with_hint(repair_hint)};
    }

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & objects & detached & has_leaked_pages;
    }
};

}  // namespace phantomdb::storage
