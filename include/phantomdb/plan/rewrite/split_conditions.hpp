/// @file Defines the rewrite `split_conditions`, which gets conjuncts out of ORs.
///
/// 1. What all sides have in common is taken out: `(j and a) or (j and b)` is `j and (a or b)`.
/// 2. What an OR over several tables demands of one of them is added: `(a.x = 1 and b.y = 2) or (a.x = 3 and b.y = 4)` implies
///    `a.x = 1 or a.x = 3`, which keeps rows out of the join.
/// 3. The same for the first column of an index: `(x, y) in ((1, 2), (3, 4))` implies a list of values of `x`.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/rewrite/query_editor.hpp>

namespace phantomdb::plan {

class condition_splitter : query_editor {
public:
    using query_editor::query_editor;

    constexpr void run() {
        for (node r = 0; r < relation_count(); ++r) {
            if (rel(r).kind != relation_kind::filter && rel(r).kind != relation_kind::join) continue;
            nodes written, conjuncts;
            for (node c : list(rel(r).expressions)) flatten(expression_kind::logical_and, c, written);
            for (node c : written) {
                if (expr(c).kind == expression_kind::logical_or) split(c, conjuncts);
                else conjuncts.push_back(c);
            }
            rel(r).expressions = q.add_list(conjuncts);
        }
    }

private:
    /// Adds the OR of the chosen parts of all sides. Returns false if a side has none.
    /// Clang can evaluate a member template only if its definition precedes its uses.
    template <class Choose>
    constexpr bool add_parts(growing_array<nodes> const& sides, nodes& into, Choose is_chosen) {
        nodes alternatives;
        for (nodes parts : sides) {
            check_cancelled();
            parts.erase_if([&](node part) { return !is_chosen(part); });
            if (parts.empty()) return false;
            alternatives.push_back(combined(expression_kind::logical_and, parts));
        }
        into.push_back(combined(expression_kind::logical_or, alternatives));
        return true;
    }

public:
    /// Appends conjuncts that together are equivalent to the OR `condition`.
    constexpr void split(node condition, nodes& into) {
        nodes written;
        flatten(expression_kind::logical_or, condition, written);
        growing_array<nodes> sides;
        for (node side : written) flatten(expression_kind::logical_and, side, sides.emplace_back());
        for (node part : nodes(sides[0])) {
            check_cancelled();
            auto const is_same = [&](node other) { return same_expression(view(), part, other); };
            auto const has_it = [&](nodes const& side) { return holds_for_any(side, is_same); };
            if (!cannot_fail(view(), part) || !holds_for_all(sides, has_it)) continue;
            into.push_back(part);
            for (nodes& side : sides) side.erase_if(is_same);
        }
        if (!add_parts(sides, into, [](node) { return true; })) return;  // a side that demands nothing more holds
        if (holds_for_all(sides, [](nodes const& side) { return side.size() == 1; })) return;

        source_set const used = uses(view(), into.back());
        for (node source = 0; source < static_cast<node>(q.sources.size()); ++source) {
            if (!used.has(source)) continue;
            source_set const own(source);
            if (used.within(own)) return add_index_list(sides, source, into);
            // The rest of its side may keep rows from a part for which it fails.
            bool const is_implied = add_parts(sides, into, [&](node part) {
                source_set const here = uses(view(), part);
                return !here.empty() && here.within(own) && cannot_fail(view(), part);
            });
            // The join drops rows of the largest table sooner than a long condition would.
            constexpr std::size_t long_condition = 30;
            if (is_implied && size_of(view(), into.back()) > long_condition && is_largest(source, used)) {
                into.pop_back();
                add_index_list(sides, source, into);
            }
        }
    }

private:
    constexpr bool is_largest(node source, source_set const& among) const {
        double own = 0, others = 0;
        for (relation const& r : q.relations) {
            if (r.kind == relation_kind::table && among.has(r.source))
                (r.source == source ? own : others) += tables[r.table].rows;
        }
        return own > others;
    }

    constexpr void add_index_list(growing_array<nodes> const& sides, node source, nodes& into) {
        node const home = q.sources[source].relation;
        if (home == none || rel(home).kind != relation_kind::table) return;
        for (index_facts const& index : tables[rel(home).table].indexes) {
            auto const fixes_first = [&](node part) {
                auto const test = as_comparison(view(), part, source, source_set(source));
                return test && test->op == comparison::equal && test->column == index.columns[0] &&
                       uses(view(), test->bound).empty();
            };
            if (!index.columns.empty() && add_parts(sides, into, fixes_first)) return;
        }
    }
};

}  // namespace phantomdb::plan
