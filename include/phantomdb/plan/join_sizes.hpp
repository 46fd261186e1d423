/// @file Defines `join_sizes`: how many rows any set of leaves has when it is joined, in whatever order.
///
/// 1. The rows of the leaves are multiplied, and the shares of the edges among them.
/// 2. An equality of columns that other equalities imply counts for nothing.
/// 3. Several equalities between the same two leaves count as one key of several columns.
/// 4. Where a set was measured (plan/join_probe.hpp), that holds. Other sets are taken to be as far off as their largest measured parts, and
///    to be no smaller.
#pragma once

#include <phantomdb/plan/estimates.hpp>
#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/join_graph.hpp>
#include <phantomdb/plan/join_probe.hpp>

namespace phantomdb::plan {

/// Borrows its arguments.
class join_sizes {
public:
    /// `leaf_rows`: of each leaf after its filters.
    constexpr join_sizes(query_view const& query, estimates const& estimate, join_graph const& graph,
                         array_view<double> leaf_rows)
        : q(query), estimate_(estimate), graph_(graph), leaf_rows_(leaf_rows), leaves_(graph.leaves.size()) {
        for (node column : graph.columns) {
            values_.push_back(values_of(column, graph.leaves_of(column)));
            filled_.push_back(1 - estimate.null_share(column));
        }
        for (join_edge const& edge : graph.edges) edges_.push_back(size_of(edge));
        for (std::size_t i = 0; i < leaves_.size(); ++i) leaves_[i] = size_of_leaf(i);
    }

    /// A set that was measured, and the factor by which statistics were off.
    struct correction {
        leaf_set set = 0;
        double factor = 1;
        double rows = 0;
    };
    constexpr array_view<correction> corrections() const { return corrections_; }

    /// `measures`: smaller sets first.
    constexpr void correct(array_view<measured_join> measures) {
        for (measured_join const& measure : measures) {
            double expected = by_statistics(measure.set);
            for (std::size_t i = 0; i < edges_.size(); ++i) {
                join_edge const& edge = graph_.edges[i];
                if (edge.columns[0] == none && is_within(edge.leaves, measure.set))
                    expected /= larger(edges_[i].share, 1e-30);
            }
            double const rows = lesser(larger(expected * nearest(measure.set).factor, measure.least), measure.most);
            corrections_.push_back({measure.set, larger(rows, 1) / expected, rows});
            measured_ |= measure.set;
        }
    }

    constexpr double rows(leaf_set set) const {
        constexpr double doubt = 2;  // a measured way is preferred to one that only looks as good
        correction const part = nearest(set);
        double rows = by_statistics(set) * part.factor;
        if (part.set != (set & measured_)) rows = larger(rows, part.rows) * doubt;
        return lesser(larger(rows, 1), 1e30);
    }

    /// Returns whether the rows of some leaf in `set` do not come directly from the statistics of a table.
    constexpr bool is_guessed(leaf_set set) const {
        for (; set != 0; set &= set - 1) {
            join_leaf const& leaf = graph_.leaves[first_of(set)];
            if (!estimate_.has_statistics_for(leaf.relation, leaf.filters)) return true;
        }
        return false;
    }

    /// Share of pairs that an edge lets through.
    constexpr double share(std::size_t edge) const { return edges_[edge].share; }
    /// Rows of an attached leaf that have the keys of one left row.
    constexpr double partners(std::size_t leaf) const { return leaves_[leaf].partners; }
    /// Distinct keys of an attached leaf.
    constexpr double keys(std::size_t leaf) const { return leaves_[leaf].keys; }

private:
    struct edge_size {
        double share = 1;
        bool is_composite = false;  ///< part of a key of several columns, whose first edge has the whole share
    };
    struct leaf_size {
        double factor = 1;  ///< by which joining it multiplies the rows
        double partners = 0, keys = 0;
    };

    constexpr double by_statistics(leaf_set set) const {
        double rows = 1;
        for (leaf_set rest = set; rest != 0; rest &= rest - 1)
            rows = lesser(rows * leaves_[first_of(rest)].factor, 1e280);
        equal_columns equal(values_.size());
        growing_array<double> values = values_, filled = filled_;
        for (bool const composite : {true, false}) {
            for (std::size_t i = 0; i < edges_.size(); ++i) {
                join_edge const& edge = graph_.edges[i];
                if (edge.owner != 0 || !is_within(edge.leaves, set) || edges_[i].is_composite != composite) continue;
                if (edge.columns[0] == none) {
                    rows *= edges_[i].share;
                    continue;
                }
                node const a = equal.root(edge.columns[0]), b = equal.root(edge.columns[1]);
                if (!equal.unite(a, b)) continue;
                rows *= composite ? edges_[i].share : filled[a] * filled[b] / larger(values[a], values[b]);
                values[a] = lesser(values[a], values[b]);
                filled[a] = 1;
            }
        }
        return lesser(larger(rows, 1e-100), 1e100);
    }

    /// Of the largest measured parts of a set, the one that was underestimated most.
    constexpr correction nearest(leaf_set set) const {
        correction best;
        for (std::size_t i = corrections_.size(); i-- > 0;) {
            correction const& part = corrections_[i];
            if (!is_within(part.set, set)) continue;
            if (std::popcount(part.set) < std::popcount(best.set)) break;
            if (best.set == 0 || part.factor > best.factor) best = part;
        }
        return best;
    }

    /// Distinct values of a key, without those that filters on the key itself leave out.
    constexpr double values_of(node key, leaf_set side) const {
        double const values = estimate_.distinct(key);
        if (values <= 0) return larger(leaf_rows_[first_of(side)], 1);
        expression const& column = q.expressions[without_relabels(q, key)];
        if (column.kind != expression_kind::column) return values;
        growing_array<node> ranges;
        for (node c : graph_.leaves[first_of(side)].filters) {
            if (auto const list = as_alternatives(q, c, column.source, graph_.sources)) {
                if (list->column == column.column) return lesser(values, list->count());
            }
            auto const compared = as_comparison(q, c, column.source, graph_.sources, true);
            if (!compared || compared->column != column.column) continue;
            if (compared->op == comparison::equal) return 1;
            ranges.push_back(c);
        }
        return larger(values * estimate_.share(column.source, ranges), 1);
    }

    constexpr edge_size size_of(join_edge const& edge) const {
        check_cancelled();
        if (edge.keys[0] == none) return {estimate_.share(edge.conjunct)};
        growing_array<node> left, right;
        double product = 1;
        bool is_first = true;
        for (join_edge const& other : graph_.edges) {
            if (other.leaves != edge.leaves || other.owner != edge.owner) continue;
            if (!other.is_key(edge.sides[0], edge.sides[1])) continue;
            if (left.empty() && other.conjunct != edge.conjunct) is_first = false;
            if (!is_first) return {1, true};
            left.push_back(other.key_of(edge.sides[0]));
            right.push_back(other.key_of(edge.sides[1]));
            product /= larger(values_of(left.back(), edge.sides[0]), values_of(right.back(), edge.sides[1]));
        }
        if (left.size() == 1) {
            return {product * (1 - estimate_.null_share(left[0])) * (1 - estimate_.null_share(right[0]))};
        }
        return {larger(product, 1 / larger(estimate_.distinct_together(left), estimate_.distinct_together(right))),
                true};
    }

    constexpr leaf_size size_of_leaf(std::size_t leaf) const {
        double const rows = leaf_rows_[leaf];
        join_kind const kind = graph_.leaves[leaf].kind;
        if (kind == join_kind::inner) return {rows};
        double key_share = 1, other_share = 1;
        growing_array<node> keys;
        for (std::size_t i = 0; i < edges_.size(); ++i) {
            join_edge const& edge = graph_.edges[i];
            if (edge.owner != only(leaf)) continue;
            bool const is_key = edge.is_key(edge.owner, ~edge.owner);
            (is_key ? key_share : other_share) *= edges_[i].share;
            if (is_key) keys.push_back(edge.key_of(edge.owner));
        }
        leaf_size size{1, rows * key_share, lesser(rows, estimate_.distinct_together(keys))};
        double const matched = lesser(lesser(size.keys * key_share, size.partners * other_share), 1);
        if (kind == join_kind::semi) size.factor = matched;
        else if (kind == join_kind::anti) size.factor = larger(1 - matched, 0.1);  // who asks expects some
        else size.factor = size.partners * other_share + 1 - matched;
        return size;
    }

    query_view const& q;
    estimates const& estimate_;
    join_graph const& graph_;
    array_view<double> leaf_rows_;
    growing_array<double> values_, filled_;  ///< by column of the graph: distinct values, share that is not null
    growing_array<edge_size> edges_;
    growing_array<leaf_size> leaves_;
    growing_array<correction> corrections_;
    leaf_set measured_ = 0;
};

}  // namespace phantomdb::plan
