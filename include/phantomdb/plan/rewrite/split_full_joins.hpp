/// @file Defines `full_join_splitter`, which takes conjuncts out of the ON of a full join, so that their subqueries can become joins.
///
/// A step of `unnest_subqueries`. Each side is read once.
///
/// 1. The rows of each side are numbered, and the sides are joined by the other conjuncts.
/// 2. A project computes for each pair whether the conjuncts hold: whether it is a **match**.
/// 3. The pairs of each left row are ranked, matches first, and so are those of each right row. A row whose first pair is no match has none.
/// 4. Each pair is taken twice. One copy gives the match or the left row without a partner, the other the right row without a partner.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

#include <map>
#include <set>
#include <utility>

namespace phantomdb::plan {

/// For one join.
class full_join_splitter : query_editor {
public:
    full_join_splitter(query::query_builder& query, node join)
        : query_editor(query, {}), join_(rel(join)), left_sources_(visible(view(), join_.left)) {
        std::set<node> inside;
        column_walk(view(), [&](node e) { inside.insert(e); }).from_relation(join);
        source_set const sides = visible(view(), join);
        for (node e = 0; e < static_cast<node>(q.expressions.size()); ++e) {
            if (expr(e).kind == expression_kind::column && sides.has(expr(e).source) && !inside.contains(e))
                readers_[{expr(e).source, expr(e).column}].push_back(e);
        }
    }

    /// The relation that takes the place of the join, whose ON is `kept` and `taken`. What read the join's columns reads those of the result.
    node split(nodes const& kept, nodes const& taken) {
        node const left = ranked(join_.left), right = ranked(join_.right);
        nodes tests{present(rank_of(left)), present(rank_of(right))};
        for (node c : taken) tests.push_back(tested(query::truth_test::is_true, c));
        nodes values{combined(expression_kind::logical_and, tests), rank_of(left), rank_of(right)};
        for (auto const& [name, readers] : readers_) values.push_back(copied(readers[0]));
        node const pairs = projected(joined(join_kind::full_outer, left, right, kept), values);
        pairs_ = rel(pairs).source;

        node const by_left = ranked(pairs, left_row), by_right = ranked(by_left, right_row);
        nodes const truths{constant(type_id::boolean, 1), constant(type_id::boolean, 0)};
        node const copies =
            with_source({.kind = relation_kind::values, .width = 1, .expressions = q.add_list(truths)}, {truths[0]});
        copies_ = rel(copies).source;
        node const gives_row =
            operation(expression_kind::case_when, {column(pairs_, is_match), is_left_copy(), is_left_copy(),
                                                   is_first(by_left, left_row), is_first(by_right, right_row)});
        return with_padding(filtered(joined(join_kind::inner, by_right, copies, {}), {gives_row}));
    }

private:
    /// The columns of the pairs; those that are read above the join follow.
    static constexpr node is_match = 0, left_row = 1, right_row = 2, first_read = 3;

    /// Numbers all rows, or the pairs of each `row`.
    node ranked(node input, node row = none) {
        node const call = operation(expression_kind::window_call, {}, {type_id::int8});
        expr(call).window = query::window_function::row_number;
        relation window{.kind = relation_kind::window, .left = input, .expressions = q.add_list({call})};
        if (row != none) {
            query::sort_key const matches_first[] = {{column(pairs_, is_match), true, true}};
            window.sort = q.add_keys({matches_first, 1});
            window.partition = q.add_list({column(pairs_, row)});
        }
        return with_source(window, {call}, "place");
    }
    node rank_of(node window) { return column(rel(window).source, 0); }
    node present(node e) { return operation(expression_kind::is_not_null, {e}); }
    node is_left_copy() { return column(copies_, 0); }
    node is_first(node window, node row) {
        return combined(expression_kind::logical_and,
                        {present(column(pairs_, row)),
                         compared(function_id::int8_eq, rank_of(window), constant(type_id::int8, 1))});
    }

    /// The columns that are read above, null for the side that a row does not show.
    node with_padding(node rows) {
        nodes values;
        for (auto const& [name, readers] : readers_) {
            node const value = column(pairs_, first_read + static_cast<node>(values.size()));
            node const is_shown =
                left_sources_.has(name.first)
                    ? is_left_copy()
                    : combined(expression_kind::logical_or,
                               {column(pairs_, is_match), operation(expression_kind::logical_not, {is_left_copy()})});
            sql_type const type = expr(value).type;
            values.push_back(operation(expression_kind::case_when, {is_shown, value, null_of(type)}, type));
        }
        node const result = projected(rows, values);
        node ordinal = 0;
        for (auto const& [name, readers] : readers_) {
            for (node e : readers) expr(e).source = rel(result).source, expr(e).column = ordinal;
            ++ordinal;
        }
        return result;
    }

    relation const join_;
    source_set const left_sources_;
    std::map<std::pair<node, node>, nodes>
        readers_;                        ///< by source and column: the expressions above the join that read it
    node pairs_ = none, copies_ = none;  ///< sources
};

}  // namespace phantomdb::plan
