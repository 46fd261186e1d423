/// @file Defines `join_graph`: a tree of joins and filters as leaves and the conjuncts between them, free of any order.
///
/// The right side of a left, semi or anti join is one **attached** leaf. Such a join treats each left row by itself, so it may happen at any
/// time after the leaves that its condition names have been joined.
#pragma once

#include <phantomdb/plan/conjuncts.hpp>
#include <phantomdb/plan/expression_facts.hpp>

#include <bit>
#include <cstdint>

namespace phantomdb::plan {

using query::join_kind;

/// One bit a leaf.
using leaf_set = std::uint64_t;
constexpr leaf_set only(std::size_t leaf) { return leaf_set{1} << leaf; }
constexpr bool is_within(leaf_set part, leaf_set whole) { return (part & ~whole) == 0; }
constexpr std::size_t first_of(leaf_set leaves) { return static_cast<std::size_t>(std::countr_zero(leaves)); }

struct join_leaf {
    node relation = none;
    join_kind kind = join_kind::inner;  ///< any other: attached
    source_set sources{};
    growing_array<node> filters{};  ///< conjuncts on this leaf alone
    leaf_set required = 0;          ///< attached: what has to be joined before
    leaf_set neighbours = 0;
};

struct join_edge {
    node conjunct = none;
    leaf_set leaves = 0;
    leaf_set owner = 0;  ///< the attached leaf in whose ON it stands, if any
    /// Where it is an equality that can be hashed: its two sides and their leaves.
    node keys[2] = {none, none};
    leaf_set sides[2] = {0, 0};
    /// Where both sides are columns and it has no owner: their numbers in `join_graph::columns`.
    node columns[2] = {none, none};
    leaf_set subquery_side = 0;  ///< the one of `sides` whose key has a subquery

    constexpr bool is_key(leaf_set a, leaf_set b) const {
        return keys[0] != none && ((is_within(sides[0], a) && is_within(sides[1], b)) ||
                                   (is_within(sides[0], b) && is_within(sides[1], a)));
    }
    constexpr node key_of(leaf_set side) const { return keys[is_within(sides[0], side) ? 0 : 1]; }
};

/// Union-find over the numbers below `count`: which columns are known to be equal.
class equal_columns {
public:
    constexpr explicit equal_columns(std::size_t count) : parents_(count, none) {}
    constexpr node root(node column) const {
        while (parents_[column] != none) column = parents_[column];
        return column;
    }
    /// Returns false if they were equal already. The root of `a` stays one.
    constexpr bool unite(node a, node b) {
        if (root(a) == root(b)) return false;
        parents_[root(b)] = root(a);
        return true;
    }

private:
    growing_array<node> parents_;
};

/// Whether a relation is a join that may change places with others.
constexpr bool is_movable_join(relation const& r) {
    return r.kind == relation_kind::join && !r.lateral && r.detail == none && r.join != join_kind::full_outer;
}

class join_graph {
public:
    growing_array<join_leaf> leaves;  ///< at most 64: further joins stay inside of leaves
    growing_array<join_edge> edges;
    growing_array<node> columns;  ///< an expression for each column that edges compare
    source_set sources;

    /// Of the relation `top` under the conjuncts `above`.
    constexpr join_graph(query_view const& query, node top, array_view<node> above) : q(query) {
        gather(top);
        for (node c : above) pool_.push_back({c, 0});
        for (join_leaf const& leaf : leaves) sources.add(leaf.sources);
        // Subqueries come last: they cost most, and what stands beside them may guard them.
        for (bool const subqueries : {false, true}) {
            for (auto const& [conjunct, owner] : pool_) {
                if (has_subquery(q, conjunct) == subqueries) place(conjunct, owner);
            }
        }
        for (std::size_t i = 0; i < leaves.size(); ++i) {
            if (leaves[i].kind == join_kind::inner) continue;
            if (leaves[i].required == 0) leaves[i].required = only(0);
            connect(leaves[i].required | only(i));
        }
    }

    constexpr leaf_set all() const { return ~leaf_set{0} >> (64 - leaves.size()); }
    constexpr leaf_set leaves_of(node number) const {
        source_set const used = uses(q, number);
        leaf_set set = 0;
        for (std::size_t i = 0; i < leaves.size(); ++i) set |= used.touches(leaves[i].sources) ? only(i) : 0;
        return set;
    }
    /// How `set` joins as a right side.
    constexpr join_kind kind_of(leaf_set set) const {
        return (set & (set - 1)) == 0 ? leaves[first_of(set)].kind : join_kind::inner;
    }
    /// Whether an edge is decided by the join of `left`, which is no attached leaf, and `right`.
    constexpr bool is_due(join_edge const& edge, leaf_set left, leaf_set right) const {
        return is_within(edge.leaves, left | right) && !is_within(edge.leaves, left) &&
               (!is_within(edge.leaves, right) || kind_of(right) != join_kind::inner);
    }
    /// Returns the leaves that can be added to `set` one at a time, each by an inner join on an equality.
    constexpr leaf_set reachable_by_keys(leaf_set set) const {
        for (leaf_set before = 0; set != before;) {
            before = set;
            for (join_edge const& edge : edges) {
                if ((edge.leaves & set) == 0 || edge.keys[0] == none || std::popcount(edge.leaves) != 2) continue;
                if (kind_of(edge.sides[0]) == join_kind::inner && kind_of(edge.sides[1]) == join_kind::inner &&
                    edge.owner == 0)
                    set |= edge.leaves;
            }
        }
        return set;
    }

private:
    struct pooled_conjunct {
        node conjunct = none;
        leaf_set owner = 0;
    };

    /// Conditions that stand further below come first: what they keep out, the others need not look at.
    constexpr void gather(node number) {
        relation const& r = q.relations[number];
        leaf_set owner = 0;
        // A volatile condition has to see the rows of its own input, and not those of later joins.
        bool is_fixed = false;
        for (node c : q.list(r.expressions)) is_fixed = is_fixed || (joins_ > 0 && is_volatile(q, c));
        if (r.kind == relation_kind::filter && !is_fixed) {
            gather(r.left);
        } else if (is_movable_join(r) && joins_ < 63 && !is_fixed) {
            ++joins_;
            bool const is_right = r.join == join_kind::right_outer;
            gather(is_right ? r.right : r.left);
            if (r.join == join_kind::inner) gather(r.right);
            else owner = attach(is_right ? r.left : r.right, is_right ? join_kind::left_outer : r.join);
        } else {
            add_leaf(number, join_kind::inner);
            return;
        }
        for (node c : conjuncts_of(q, r.expressions)) pool_.push_back({c, owner});
    }

    /// The policies of a table are its first filters, so that no other predicate sees a row that they hide.
    constexpr void add_leaf(node number, join_kind kind) {
        leaves.push_back({number, kind, visible(q, number)});
        relation const& r = q.relations[number];
        if (query::is_secured_scan(r)) leaves.back().filters = conjuncts_of(q, r.checks);
    }

    constexpr leaf_set attach(node number, join_kind kind) {
        relation const& r = q.relations[number];
        if (r.kind != relation_kind::filter) {
            add_leaf(number, kind);
            return only(leaves.size() - 1);
        }
        leaf_set const leaf = attach(r.left, kind);
        leaves.back().filters.append(conjuncts_of(q, r.expressions));
        return leaf;
    }

    constexpr void place(node conjunct, leaf_set owner) {
        check_cancelled();
        leaf_set used = leaves_of(conjunct) | owner;
        if (used == 0 && is_volatile(q, conjunct)) used = all();
        if (used == 0 && has_subquery(q, conjunct)) used = only(0);
        if (used == 0) {  // it may guard what any leaf computes
            for (join_leaf& leaf : leaves) leaf.filters.push_back(conjunct);
            return;
        }
        if (used == owner || ((used & (used - 1)) == 0 && kind_of(used) == join_kind::inner)) {
            leaves[first_of(used)].filters.push_back(conjunct);
            return;
        }
        if (owner != 0) leaves[first_of(owner)].required |= used & ~owner;
        else connect(used);
        edges.push_back({conjunct, used, owner});
        find_keys(edges.back());
    }

    constexpr void find_keys(join_edge& edge) {
        expression const& e = q.expressions[edge.conjunct];
        if (comparison_of(q, e) != comparison::equal || is_volatile(q, edge.conjunct)) return;
        node const a = q.lists[e.arguments.first], b = q.lists[e.arguments.first + 1];
        edge.sides[0] = leaves_of(a);
        edge.sides[1] = leaves_of(b);
        if (edge.sides[0] == 0 || edge.sides[1] == 0 || (edge.sides[0] & edge.sides[1]) != 0) return;
        if (!hashable(q.expressions[a].type.id, q.expressions[b].type.id)) return;
        edge.keys[0] = a;
        edge.keys[1] = b;
        edge.subquery_side = has_subquery(q, a) ? edge.sides[0] : has_subquery(q, b) ? edge.sides[1] : 0;
        node const x = without_relabels(q, a), y = without_relabels(q, b);
        if (q.expressions[x].kind != expression_kind::column || q.expressions[y].kind != expression_kind::column)
            return;
        if (edge.owner != 0) return;
        edge.columns[0] = column_number(x);
        edge.columns[1] = column_number(y);
    }

    constexpr node column_number(node column) {
        std::size_t i = 0;
        while (i < columns.size() && !same_expression(q, columns[i], column)) ++i;
        if (i == columns.size()) columns.push_back(column);
        return static_cast<node>(i);
    }

    constexpr void connect(leaf_set set) {
        for (leaf_set rest = set; rest != 0; rest &= rest - 1) {
            leaves[first_of(rest)].neighbours |= set & ~only(first_of(rest));
        }
    }

    query_view const& q;
    growing_array<pooled_conjunct> pool_;
    int joins_ = 0;
};

}  // namespace phantomdb::plan
