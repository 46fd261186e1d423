/// @file Defines `join_search`, which finds the cheapest tree of joins over a `join_graph`, bushy ones included.
///
/// 1. While there are more connected pairs than the budget allows, the two trees whose join adds least are joined.
/// 2. All pairs of what is left are tried, small sets first, and for each set the best join is kept.
/// 3. Parts that no condition connects are joined as in step 1.
///
/// Each set has two best joins: the cheapest to its last row, and a **driven** one, whose leftmost leaf has the wanted order and which is cheapest
/// for the share of rows that is wanted.
#pragma once

#include <phantomdb/plan/connected_pairs.hpp>
#include <phantomdb/plan/costs.hpp>
#include <phantomdb/plan/join_sizes.hpp>

namespace phantomdb::plan {

enum class join_method : std::uint8_t {
    absent,
    leaf,
    hash,
    mirrored_hash,  ///< the left side is hashed, and the attached leaf looks for its partners there
    loop,
    lookup,
    reverse_lookup,  ///< the distinct keys of a semi join's right side are looked up in the left one
};

struct join_choice {
    join_method method = join_method::absent;
    double startup = 0, cost = 0;
    leaf_set left = 0, right = 0;
    leaf_set bound_by = 0;  ///< lookups: the leaves that give the key
    double risk = 0;        ///< see `join_search::risk_per_row`

    constexpr double cost_of(double share) const { return startup + (cost - startup) * share; }
};

/// A way into a table by the columns of other leaves.
struct lookup_price {
    leaf_set bound_by = 0;
    double cost = 0;  ///< of one lookup
    double visited = 0;
};

struct leaf_prices {
    double rows = 0;
    join_choice cheapest, driven;
    growing_array<lookup_price> lookups;
};

struct join_search_options {
    std::size_t budget = 0;   ///< pairs
    double wanted_share = 1;  ///< of the rows, for driven joins
    bool may_mirror = false;
};

/// Searches when it is made. Borrows its arguments.
class join_search {
public:
    struct entry {
        leaf_set set = 0;
        double rows = 0;
        join_choice cheapest{}, driven{};
        node next = none;  ///< in its bucket
    };

    /// `edge_costs`: of looking at each edge once.
    constexpr join_search(join_graph const& graph, join_sizes const& sizes, array_view<leaf_prices> leaves,
                          array_view<double> edge_costs, join_search_options options)
        : graph_(graph),
          sizes_(sizes),
          leaves_(leaves),
          edge_costs_(edge_costs),
          options_(options),
          buckets_(leaves.size() < 8 ? 31 : options.budget / 4 * 2 + 31, none) {
        for (std::size_t i = 0; i < leaves.size(); ++i) {
            add({only(i), graph.leaves[i].kind == join_kind::inner ? sizes.rows(only(i)) : leaves[i].rows,
                 leaves[i].cheapest, leaves[i].driven});
            trees_.push_back(only(i));
        }
        if (!try_all_pairs()) {
            try_measured_ways();
            do join_best_pair();
            while (!try_all_pairs());
        }
        while (trees_.size() > 1) join_best_pair();
    }

    /// Of all leaves, and of each set that a choice names.
    constexpr entry const& best(leaf_set set) const { return entries_[find(set)]; }

private:
    /// A plan that was measured for one set of constants will run for others. So each row between two joins counts as one more lookup: of
    /// orders that cost about the same, the one with fewer such rows suffers less where they multiply.
    static constexpr double risk_per_row = costs::seek;

    /// What the edges between two sets mean for their join.
    struct meeting {
        bool has_key = false;
        bool only_keys = true;
        double key_share = 1;                    ///< The most selective key keeps this fraction of the pairs.
        double other_share = 1, other_cost = 0;  ///< of the edges that are no keys
        double key_cost = 0;                     ///< of subqueries in keys, for all rows of their side
    };

    constexpr node find(leaf_set set) const {
        node at = buckets_[set % buckets_.size()];
        while (at != none && entries_[at].set != set) at = entries_[at].next;
        return at;
    }
    constexpr node add(entry fresh) {
        node& bucket = buckets_[fresh.set % buckets_.size()];
        fresh.next = bucket;
        entries_.push_back(fresh);
        return bucket = static_cast<node>(entries_.size() - 1);
    }

    constexpr leaf_set neighbours_of(leaf_set set) const {
        leaf_set all = 0;
        for (leaf_set rest = set; rest != 0; rest &= rest - 1) all |= graph_.leaves[first_of(rest)].neighbours;
        return all & ~set;
    }
    constexpr leaf_set leaves_of_trees(leaf_set trees) const {
        leaf_set all = 0;
        for (; trees != 0; trees &= trees - 1) all |= trees_[first_of(trees)];
        return all;
    }
    constexpr void merge_trees(leaf_set set) {
        for (std::size_t i = trees_.size(); i-- > 0;) {
            if (is_within(trees_[i], set)) trees_.erase_at(i);
        }
        trees_.push_back(set);
    }

    /// Returns false, having done nothing, if there are too many.
    constexpr bool try_all_pairs() {
        growing_array<leaf_set> neighbours(trees_.size());
        for (std::size_t i = 0; i < trees_.size(); ++i) {
            leaf_set const around = neighbours_of(trees_[i]);
            for (std::size_t k = 0; k < trees_.size(); ++k) neighbours[i] |= (around & trees_[k]) != 0 ? only(k) : 0;
        }
        connected_pairs const all(neighbours, options_.budget);
        if (!all.is_complete()) return false;
        for (auto const& [first, second] : all.pairs) try_pair(leaves_of_trees(first), leaves_of_trees(second));
        for (leaf_set rest = graph_.all(); rest != 0;) {
            leaf_set part = only(first_of(rest));
            for (leaf_set before = 0; part != before;) {
                before = part;
                leaf_set const reach = part | neighbours_of(part);
                for (leaf_set tree : trees_) part |= (tree & reach) != 0 ? tree : 0;
            }
            if (find(part) != none) merge_trees(part);
            rest &= ~part;
        }
        return true;
    }

    /// Step 1 might miss them.
    constexpr void try_measured_ways() {
        for (join_sizes::correction const& measured : sizes_.corrections()) {
            for (leaf_set rest = measured.set; rest != 0; rest &= rest - 1) {
                leaf_set const last = only(first_of(rest));
                if (last != measured.set) try_pair(measured.set & ~last, last);
            }
        }
    }

    constexpr void join_best_pair() {
        leaf_set chosen = 0;
        double least = 0;
        for (bool const connected : {true, false}) {
            for (std::size_t i = 0; i < trees_.size(); ++i) {
                leaf_set const a = trees_[i], around = neighbours_of(a);
                for (std::size_t k = i + 1; k < trees_.size(); ++k) {
                    leaf_set const b = trees_[k];
                    if (((around & b) != 0) != connected || (find(a | b) == none && !try_pair(a, b))) continue;
                    // Each row of the result will have to meet another tree.
                    double const price = best(a | b).cheapest.cost + best(a | b).rows * costs::seek;
                    if (chosen != 0 && price >= least) continue;
                    chosen = a | b;
                    least = price;
                }
            }
            if (chosen != 0) break;
        }
        merge_trees(chosen);
    }

    /// Returns false if the two cannot be joined.
    constexpr bool try_pair(leaf_set a, leaf_set b) {
        check_cancelled();
        if (graph_.kind_of(a) != join_kind::inner) std::swap(a, b);
        node const left = find(a), right = find(b);
        if (left == none || right == none || graph_.kind_of(a) != join_kind::inner) return false;
        bool const is_attached = graph_.kind_of(b) != join_kind::inner;
        if (is_attached && !is_within(graph_.leaves[first_of(b)].required, a)) return false;
        meeting edges;
        for (std::size_t i = 0; i < graph_.edges.size(); ++i) {
            join_edge const& edge = graph_.edges[i];
            if (!graph_.is_due(edge, a, b)) continue;
            if (edge.is_key(a, b) && (!is_attached || edge.owner != 0)) {
                edges.has_key = true;
                edges.key_share = lesser(edges.key_share, sizes_.share(i));
                if (edge.subquery_side != 0)
                    edges.key_cost += edge_costs_[i] * entries_[is_within(edge.subquery_side, a) ? left : right].rows;
            } else {
                edges.only_keys = false;
                edges.other_share *= sizes_.share(i);
                edges.other_cost += edge_costs_[i];
            }
        }
        if (!edges.has_key && !is_attached && is_risky_product(a, b)) return false;
        node both = find(a | b);
        if (both == none) both = add({a | b, sizes_.rows(a | b)});
        try_methods(entries_[left], entries_[right], edges, entries_[both]);
        if (!is_attached) try_methods(entries_[right], entries_[left], edges, entries_[both]);
        return true;
    }

    /// Returns whether joining two sets that share no key would pair all their rows on the strength of a guess, although
    /// another order joins them by keys. Such sets meet here because a predicate like `a.x < b.x + c.x` names both.
    constexpr bool is_risky_product(leaf_set a, leaf_set b) const {
        return !has_lookup(a, b) && !has_lookup(b, a) && (graph_.reachable_by_keys(a) & b) != 0 &&
               sizes_.is_guessed(a | b);
    }

    constexpr bool has_lookup(leaf_set from, leaf_set into) const {
        return holds_for_any(lookups_of(into), [&](lookup_price const& way) { return is_within(way.bound_by, from); });
    }

    /// Returns how many pairs of an inner join have equal keys, and so reach its other predicates.
    static constexpr double pairs_tested(double all_pairs, double result_rows, meeting const& edges) {
        if (!edges.has_key) return all_pairs;
        // A result of one row may have been rounded up from far less, which the division would magnify.
        double const most = result_rows > 1 ? all_pairs : larger(all_pairs * edges.key_share, 1);
        return lesser(result_rows / larger(edges.other_share, 1e-9), most);
    }

    constexpr void try_methods(entry const& left, entry const& right, meeting const& edges, entry& both) const {
        join_kind const kind = graph_.kind_of(right.set);
        bool const tests = kind == join_kind::semi || kind == join_kind::anti;
        double const pairs = kind != join_kind::inner ? left.rows * sizes_.partners(first_of(right.set))
                                                      : pairs_tested(left.rows * right.rows, both.rows, edges);
        double const pairing = tests && edges.only_keys ? 0 : pairs * (costs::joined_row + edges.other_cost);

        double const risk = right.cheapest.risk + (sizes_.corrections().empty() ? 0 : both.rows * risk_per_row);
        // `before` is spent before the left side starts, `during` as its rows come.
        auto const stream = [&](join_method method, double before, double during, leaf_set bound_by) {
            auto const over = [&](join_choice const& input) {
                return join_choice{method,
                                   input.startup + before,
                                   input.cost + before + during + edges.key_cost,
                                   left.set,
                                   right.set,
                                   bound_by,
                                   input.risk + risk};
            };
            keep(both.cheapest, over(left.cheapest), 1);
            if (left.driven.method != join_method::absent) keep(both.driven, over(left.driven), options_.wanted_share);
        };
        double const penalty = costs::cache_penalty(right.rows);
        stream(edges.has_key ? join_method::hash : join_method::loop,
               right.cheapest.cost + right.rows * costs::hashed_row * penalty,
               left.rows * costs::probed_row * penalty + pairing, 0);
        for (lookup_price const& lookup : lookups_of(right.set)) {
            if (!is_within(lookup.bound_by, left.set)) continue;
            double each = lookup.cost + lookup.visited * costs::joined_row;
            // These keys may have more rows than most. A range or a list is no key: it leaves `pairs` at all pairs.
            if (edges.has_key) each *= larger((pairs / left.rows + 1) / (lookup.visited + 1), 1);
            // The first partner settles a test.
            if (tests && edges.only_keys) each = costs::seek + (each - costs::seek) / larger(pairs / left.rows / 16, 1);
            double const rest = lesser(pairs, left.rows * lookup.visited) * edges.other_cost;
            stream(join_method::lookup, 0, left.rows * each + rest, lookup.bound_by);
        }
        if (kind == join_kind::inner || !edges.has_key || !options_.may_mirror) return;

        double const hashing = (left.rows * (costs::hashed_row + costs::joined_row) + right.rows * costs::probed_row) *
                               costs::cache_penalty(left.rows);
        double const mirrored = left.cheapest.cost + right.cheapest.cost + hashing + pairing + edges.key_cost;
        keep(both.cheapest,
             {join_method::mirrored_hash, mirrored, mirrored, left.set, right.set, 0, left.cheapest.risk + risk}, 1);
        if (kind != join_kind::semi || !edges.only_keys) return;
        for (lookup_price const& lookup : lookups_of(left.set)) {
            if (lookup.bound_by != right.set) continue;
            double const cost = right.cheapest.cost + right.rows * costs::grouped_row +
                                sizes_.keys(first_of(right.set)) * (lookup.cost + lookup.visited * costs::joined_row);
            keep(both.cheapest,
                 {join_method::reverse_lookup, right.cheapest.startup, cost, left.set, right.set, right.set, risk}, 1);
        }
    }

    constexpr array_view<lookup_price> lookups_of(leaf_set set) const {
        if ((set & (set - 1)) != 0) return {};
        return leaves_[first_of(set)].lookups;
    }

    static constexpr void keep(join_choice& best, join_choice const& candidate, double share) {
        if (best.method == join_method::absent ||
            candidate.cost_of(share) + candidate.risk * share < best.cost_of(share) + best.risk * share)
            best = candidate;
    }

    join_graph const& graph_;
    join_sizes const& sizes_;
    array_view<leaf_prices> leaves_;
    array_view<double> edge_costs_;
    join_search_options options_;
    growing_array<node> buckets_;
    growing_array<entry> entries_;
    growing_array<leaf_set> trees_;  ///< disjoint, all leaves together
};

}  // namespace phantomdb::plan
