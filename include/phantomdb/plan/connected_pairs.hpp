/// @file Defines `connected_pairs`: all ways to join two connected parts of a graph (DPccp: Moerkotte and Neumann, VLDB 2006).
#pragma once

#include <phantomdb/plan/join_graph.hpp>

namespace phantomdb::plan {

/// Lists each pair of disjoint, connected sets of vertices with an edge between them once, after all pairs that make up either set.
class connected_pairs {
public:
    struct pair {
        leaf_set first = 0, second = 0;
    };
    growing_array<pair> pairs;

    /// `neighbours`: of each vertex. Gives up after `budget` pairs, in time proportional to these.
    constexpr connected_pairs(array_view<leaf_set> neighbours, std::size_t budget)
        : neighbours_(neighbours), budget_(budget) {
        for (std::size_t i = neighbours.size(); i-- > 0 && is_complete();) {
            visit(0, only(i));
            grow(0, only(i), up_to(i));
        }
    }

    constexpr bool is_complete() const { return pairs.size() <= budget_ && first_sets_ <= budget_ + 64; }

private:
    static constexpr leaf_set up_to(std::size_t vertex) { return only(vertex) | (only(vertex) - 1); }

    constexpr leaf_set around(leaf_set set, leaf_set excluded) const {
        leaf_set all = 0;
        for (leaf_set rest = set; rest != 0; rest &= rest - 1) all |= neighbours_[first_of(rest)];
        return all & ~set & ~excluded;
    }

    /// `set` is a partner of `first`; or, without a `first`, partners are looked for.
    constexpr void visit(leaf_set first, leaf_set set) {
        if (first != 0) return pairs.push_back({first, set});
        ++first_sets_;
        leaf_set const excluded = set | up_to(first_of(set)), next = around(set, excluded);
        for (leaf_set rest = next; rest != 0; rest &= rest - 1) {
            std::size_t const start = first_of(rest);
            visit(set, only(start));
            grow(set, only(start), excluded | (next & up_to(start)));
        }
    }

    /// Visits all connected supersets of `set` that avoid `excluded`.
    constexpr void grow(leaf_set first, leaf_set set, leaf_set excluded) {
        leaf_set const next = around(set, excluded);
        // (part - next) & next counts through the subsets of next.
        for (leaf_set part = -next & next; part != 0 && is_complete(); part = (part - next) & next) {
            visit(first, set | part);
        }
        for (leaf_set part = -next & next; part != 0 && is_complete(); part = (part - next) & next) {
            grow(first, set | part, excluded | next);
        }
    }

    array_view<leaf_set> neighbours_;
    std::size_t budget_, first_sets_ = 0;
};

}  // namespace phantomdb::plan
