/// @file Defines the rewrite `spread_constants`: what is said of a column is said of the columns that equal it.
///
/// From `a.k = b.k and a.k between 1 and 9` follows the range of `b.k`, also where `b` is the optional side of a left join. From
/// `a.k = b.k and b.k = c.k` follows `a.k = c.k`, so that `a` and `c` may be joined first.
#pragma once

#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/join_graph.hpp>
#include <phantomdb/plan/rewrite/query_editor.hpp>
#include <phantomdb/query/function_resolution.hpp>

namespace phantomdb::plan {

class constant_spreader : query_editor {
public:
    using query_editor::query_editor;

    constexpr void run() {
        rewrite_each_query([&](node top, bool) { return spread(top); });
    }

private:
    /// Each pair of equal columns gets a condition, so classes are kept small.
    static constexpr std::size_t largest_class = 10, most_conjuncts = 200, largest_test = 100;

    /// Conjuncts that hold for all rows of a tree of joins and filters, and its left joins.
    struct block {
        nodes conjuncts, left_joins;
    };
    /// A comparison of a column with constants.
    struct constant_test {
        node conjunct, source, column;
    };

    constexpr node spread(node number) {
        block parts;
        gather(number, parts);
        if (parts.conjuncts.empty() || parts.conjuncts.size() > most_conjuncts) return number;
        source_set const sources = visible(view(), number);
        growing_array<constant_test> tests = tests_in(parts.conjuncts, sources);
        nodes added = implied(parts.conjuncts, sources, tests);
        for (constant_test const& test : tests_in(added, sources)) tests.push_back(test);
        for (node join : parts.left_joins) {
            nodes conditions = list(rel(join).expressions);
            source_set const optional = visible(view(), rel(join).right);
            for (node c : nodes(conditions)) {
                nodes sides = equal_sides(c, sources);
                if (sides.empty() || optional.has(expr(sides[0]).source) == optional.has(expr(sides[1]).source))
                    continue;
                if (optional.has(expr(sides[0]).source)) std::swap(sides[0], sides[1]);
                carry_over(tests, sides[0], sides[1], conditions);
            }
            rel(join).expressions = q.add_list(conditions);
        }
        return filtered(number, added);
    }

    constexpr void gather(node number, block& into) {
        check_cancelled();
        relation const r = rel(number);
        bool const is_join = r.kind == relation_kind::join;
        if (r.kind == relation_kind::filter || (is_join && r.join == join_kind::inner)) {
            gather(r.left, into);
            if (is_join) gather(r.right, into);
            append(into.conjuncts, list(r.expressions));
        } else if (is_join && r.join == join_kind::left_outer) {
            gather(r.left, into);
            into.left_joins.push_back(number);
            rel(number).right = spread(r.right);
        } else if (r.kind != relation_kind::common) {
            if (r.left != none) rel(number).left = spread(r.left);
            if (r.right != none) rel(number).right = spread(r.right);
        }
    }

    /// The columns of `a.x = b.y`, where either can stand for the other in comparisons; else nothing.
    constexpr nodes equal_sides(node conjunct, source_set const& sources) const {
        if (!is_join_condition(view(), conjunct) || !uses(view(), conjunct).within(sources)) return {};
        nodes sides = arguments(conjunct);
        for (node& side : sides) side = without_relabels(view(), side);
        expression const &a = expr(sides[0]), &b = expr(sides[1]);
        bool const is_alike = a.type.id == b.type.id || (is_integer(a.type.id) && is_integer(b.type.id));
        if (!is_alike || (a.source == b.source && a.column == b.column)) sides.clear();
        return sides;
    }

    constexpr growing_array<constant_test> tests_in(nodes const& conjuncts, source_set const& sources) const {
        growing_array<constant_test> tests;
        for (node c : conjuncts) {
            if (size_of(view(), c) > largest_test || !cannot_fail(view(), c)) continue;
            source_set const used = uses(view(), c);
            for (node source = 0; source < static_cast<node>(q.sources.size()); ++source) {
                if (!used.has(source) || !sources.has(source)) continue;
                // Columns of outer rows are left alone: each use of them ties a subquery more tightly.
                if (auto const one = as_comparison(view(), c, source, used)) tests.push_back({c, source, one->column});
                else if (auto const any = as_alternatives(view(), c, source, used))
                    tests.push_back({c, source, any->column});
            }
        }
        return tests;
    }

    constexpr nodes implied(nodes const& conjuncts, source_set const& sources,
                            growing_array<constant_test> const& tests) {
        nodes members, added;
        equal_columns equal(2 * conjuncts.size());
        nodes written;  // pairs of places in `members`
        auto const pair_of = [&](node a, node b) { return a * static_cast<node>(2 * conjuncts.size()) + b; };
        for (node c : conjuncts) {
            nodes sides = equal_sides(c, sources);
            if (sides.empty()) continue;
            for (node& side : sides) {
                node place = 0;
                while (place < static_cast<node>(members.size()) && !same_expression(view(), members[place], side))
                    ++place;
                if (place == static_cast<node>(members.size())) members.push_back(side);
                side = place;
            }
            equal.unite(sides[0], sides[1]);
            written.append({pair_of(sides[0], sides[1]), pair_of(sides[1], sides[0])});
        }
        growing_array<nodes> classes(members.size());
        for (node i = 0; i < static_cast<node>(members.size()); ++i) classes[equal.root(i)].push_back(i);
        for (nodes const& same : classes) {
            if (same.size() > largest_class) continue;
            for (node a : same) {
                for (node b : same) {
                    if (a == b) continue;
                    carry_over(tests, members[a], members[b], added);
                    if (a < b && !contains(written, pair_of(a, b))) add_equality(members[a], members[b], added);
                }
            }
        }
        return added;
    }

    constexpr void add_equality(node a, node b, nodes& into) {
        if (expr(a).type.id == type_id::varchar) {  // This type uses the operators of text.
            a = operation(expression_kind::cast, {a}, {type_id::text});
            b = operation(expression_kind::cast, {b}, {type_id::text});
        }
        auto const equals = query::find_operator("=", expr(a).type.id, expr(b).type.id);
        if (equals) into.push_back(compared(equals.id, a, b));
    }

    /// Says of the column `to` what the tests say of the column `from`.
    constexpr void carry_over(growing_array<constant_test> const& tests, node from, node to, nodes& into) {
        // A test may cast a smallint to integer, which would fail for a large bigint.
        if (expr(from).type.id == type_id::int2 && expr(to).type.id == type_id::int8) return;
        for (constant_test const& test : tests) {
            if (test.source != expr(from).source || test.column != expr(from).column) continue;
            into.push_back(copied(test.conjunct, test.source, nodes(static_cast<std::size_t>(test.column) + 1, to)));
        }
    }
};

}  // namespace phantomdb::plan
