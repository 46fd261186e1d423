/// @file Defines `semi_join_maker`, which turns EXISTS and IN into semi joins, and NOT EXISTS into an anti join.
///
/// That is possible where only filters and joins lie between a subquery and its predicates on outer columns. These
/// predicates are called its ties.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

namespace phantomdb::plan {

/// The base of the rewrites that unnest subqueries, for SQL and for typed queries.
class semi_join_maker : public query_editor {
public:
    using query_editor::query_editor;

protected:
    bool joins_locking_subqueries = false;

    /// Whether a subquery is an uncorrelated `… LIMIT … FOR UPDATE`. A join runs it once too, and can look its rows up.
    constexpr bool locks_first_rows(node number) const {
        if (!uses_of_relation(view(), number).empty()) return false;
        bool is_limited = false;
        for (;; number = rel(number).left) {
            relation_kind const kind = rel(number).kind;
            if (kind == relation_kind::limit) is_limited = true;
            else if (kind != relation_kind::project && kind != relation_kind::common)
                return is_limited && kind == relation_kind::lock_rows;
        }
    }

    constexpr bool is_one_table(node number) const {
        nodes conditions;
        return rel(below_filters(number, conditions)).kind == relation_kind::table;
    }

    static constexpr bool holds_for_all_rows(relation const& r) {
        return r.kind == relation_kind::filter || (r.kind == relation_kind::join && r.join == join_kind::inner);
    }

    /// Collects the conjuncts that use `outer`. Returns false if anything else does, or they cannot move to the top.
    constexpr bool find_ties(node number, source_set const& outer, nodes& ties) const {
        relation const& r = rel(number);
        bool const is_left_join = r.kind == relation_kind::join && r.join == join_kind::left_outer;
        if (!holds_for_all_rows(r) && !is_left_join) return !uses_of_relation(view(), number).touches(outer);
        if (!find_ties(r.left, outer, ties)) return false;
        if (is_left_join ? uses_of_relation(view(), r.right).touches(outer)
                         : r.right != none && !find_ties(r.right, outer, ties)) {
            return false;
        }
        for (node c : list(r.expressions)) {
            if (!uses(view(), c).touches(outer)) continue;
            if (is_left_join || has_subquery(view(), c)) return false;
            ties.push_back(c);
        }
        return true;
    }

    constexpr void remove_ties(node number, source_set const& outer) {
        relation const r = rel(number);
        if (r.kind != relation_kind::filter && r.kind != relation_kind::join) return;
        nodes conjuncts = list(r.expressions);
        conjuncts.erase_if([&](node c) { return uses(view(), c).touches(outer); });
        rel(number).expressions = q.add_list(conjuncts);
        remove_ties(r.left, outer);
        if (r.right != none) remove_ties(r.right, outer);
    }

    /// What decides whether a relation has any row.
    constexpr node deciding_rows(node number) const {
        for (;; number = rel(number).left) {
            relation const& r = rel(number);
            bool const keeps_one =
                r.kind == relation_kind::limit && r.offset == none && literal_count(view(), r.limit) > 0;
            bool const keeps_some =
                r.kind == relation_kind::project || r.kind == relation_kind::sort || r.kind == relation_kind::distinct;
            if (!keeps_one && !keeps_some) return number;
        }
    }

    /// The conjuncts that hold for the rows that `x = any (subquery)` is true of. `rows` is set to what they are conditions on.
    constexpr nodes membership(expression const& test, node& rows) {
        node const operand = q.lists[test.arguments.first];
        rows = test.relation;
        node value = column(result_source(view(), rows), 0);
        while (rel(rows).kind == relation_kind::project && uses(view(), value).has(rel(rows).source)) {
            nodes const definitions = list(rel(rows).expressions);
            auto const is_small = [&](node e) {
                return is_movable(view(), e) && size_of(view(), e) * size_of(view(), value) < 1000;
            };
            if (!holds_for_all(definitions, is_small)) break;
            value = copied(value, rel(rows).source, definitions);
            rows = rel(rows).left;
        }
        bool const is_row = is_row_membership(view(), test);
        nodes conjuncts;
        flatten(expression_kind::logical_and, is_row ? value : compared(test.function, operand, value), conjuncts);
        return conjuncts;
    }

    /// Returns the join that replaces a conjunct over `input`, or none. `is_repeated`: the input runs for each row of
    /// an outer query. `is_chosen(subquery, ties)` decides for a subquery of several tables.
    template <class IsChosen>
    constexpr node as_semi_join(node input, node conjunct, bool is_repeated, IsChosen const& is_chosen) {
        bool is_negated = false;
        for (; expr(conjunct).kind == expression_kind::logical_not; is_negated = !is_negated)
            conjunct = arguments(conjunct)[0];
        expression const e = expr(conjunct);
        bool const is_in = e.kind == expression_kind::quantified && !e.flag && !is_negated &&
                           is_movable(view(), arguments(conjunct)[0]);
        if (!is_in && e.kind != expression_kind::exists) return none;
        if (has_effects(view(), e.relation) && !(is_in && joins_locking_subqueries && locks_first_rows(e.relation)))
            return none;
        // By itself it is computed once a statement, as a join once a run.
        if (is_repeated && uses_of_relation(view(), e.relation).empty()) return none;
        source_set const outer = visible(view(), input);
        node rows = deciding_rows(e.relation);
        nodes tests, ties;
        if (is_in) tests = membership(e, rows);
        if (!find_ties(rows, outer, ties)) return none;
        if (is_in && !ties.empty()) {  // the ties may keep rows away for which the rest fails
            nodes all = tests;
            below_filters(rows, all);
            if (!holds_for_all(all, [&](node c) { return cannot_fail(view(), c); })) return none;
        }
        nodes const correlations = ties;
        append(ties, tests);
        source_set const inner = visible(view(), rows);
        bool const has_key = holds_for_any(ties, [&](node c) {
            return comparison_of(view(), expr(c)) == comparison::equal && uses(view(), c).touches(outer) &&
                   uses(view(), c).touches(inner);
        });
        // One table can be looked up by the join as well.
        if (!has_key || (!is_one_table(rows) && !is_chosen(e.relation, correlations))) return none;
        remove_ties(rows, outer);
        return joined(is_negated != e.flag ? join_kind::anti : join_kind::semi, input, rows, ties);
    }
};

}  // namespace phantomdb::plan
