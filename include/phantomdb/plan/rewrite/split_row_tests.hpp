/// @file Defines `row_test_splitter`, which makes `(a, b) IN (subquery)` fit for a hash join where null and false differ, as under NOT.
///
/// A step before `unnest_subqueries`. The subquery's rows become a CTE, and the test is
///
///     false    if there are no rows
///     true     if EXISTS an equal row: this can become a join
///     null     if EXISTS a row that differs in no known field. Only a row with a null is compared with all rows of the other side
///     false    otherwise
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

#include <set>

namespace phantomdb::plan {

class row_test_splitter : query_editor {
public:
    using query_editor::query_editor;

    void run() {
        nodes conjuncts;  // an IN among them becomes a semi join as it is
        for (relation const& r : q.relations) {
            if (r.kind != relation_kind::filter && r.kind != relation_kind::join) continue;
            for (node c : list(r.expressions)) flatten(expression_kind::logical_and, c, conjuncts);
        }
        std::set<node> const conditions(conjuncts.begin(), conjuncts.end());
        for (node e = 0, count = static_cast<node>(q.expressions.size()); e < count; ++e) {
            if (is_row_membership(view(), expr(e)) && !conditions.contains(e)) split(e);
        }
    }

private:
    void split(node test) {
        relation const comparisons = rel(expr(test).relation);
        if (comparisons.kind != relation_kind::project || has_effects(view(), expr(test).relation) ||
            uses_of_relation(view(), expr(test).relation).empty() ||
            !uses_of_relation(view(), comparisons.left).empty())
            return;
        nodes equalities, sought, fields;
        flatten(expression_kind::logical_and, list(comparisons.expressions)[0], equalities);
        source_set const inner = visible(view(), comparisons.left);
        for (node c : equalities) {
            if (comparison_of(view(), expr(c)) != comparison::equal || !is_movable(view(), c)) return;
            sought.push_back(arguments(c)[0]);
            fields.push_back(arguments(c)[1]);
            if (uses(view(), sought.back()).touches(inner) || !uses(view(), fields.back()).within(inner)) return;
        }
        node const all_rows = projected(comparisons.left, fields), checked = use_of(all_rows);
        node const rows_with_nulls =
            projected(filtered(checked, {has_null(columns(rel(checked).source))}), columns(rel(checked).source));
        auto const has_row = [&](node body, bool is_equal) {
            node const rows = use_of(body);
            nodes parts;
            for (node c : equalities) {
                node const place = static_cast<node>(parts.size());
                parts.push_back(compared(expr(c).function, copied(sought[place]), column(rel(rows).source, place)));
            }
            if (!is_equal)
                parts = {operation(expression_kind::is_null, {combined(expression_kind::logical_and, parts)})};
            return exists(filtered(rows, parts));
        };
        auto const truth = [&](bool value) { return constant(type_id::boolean, value); };
        node const is_unknown = operation(
            expression_kind::case_when, {has_null(sought), has_row(all_rows, false), has_row(rows_with_nulls, false)});
        node const answer =
            operation(expression_kind::case_when,
                      {operation(expression_kind::logical_not, {exists(use_of(all_rows))}), truth(false),
                       has_row(all_rows, true), truth(true), is_unknown, null_of({type_id::boolean}), truth(false)});
        expr(test) = expr(answer);
    }

    node use_of(node body) {
        return with_source({.kind = relation_kind::common, .left = body}, columns(rel(body).source), "candidates");
    }
    node exists(node rows) {
        return q.add(expression{.kind = expression_kind::exists, .type = {type_id::boolean}, .relation = rows});
    }
    node has_null(nodes const& values) {
        nodes tests;
        for (node e : values) tests.push_back(operation(expression_kind::is_null, {copied(e)}));
        return combined(expression_kind::logical_or, tests);
    }
};

}  // namespace phantomdb::plan
