/// @file Defines `condition_deriver`, which adds the predicates without subqueries that IN and EXISTS imply.
///
/// `id in (select 2)` implies `id = 2`, and so does `id in (select k from t where k = 2)`. Such a predicate can pass the lock of a view,
/// which a subquery cannot. PostgreSQL derives the same ones when it turns the subquery into a join, so both lock the same rows.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

#include <cstddef>

namespace phantomdb::plan {

class condition_deriver : query_editor {
public:
    using query_editor::query_editor;

    void run() {
        for (node number = 0; number < relation_count(); ++number) {
            if (rel(number).kind != relation_kind::filter) continue;
            nodes conjuncts;
            for (node const c : list(rel(number).expressions)) {
                if (expr(c).relation != none && !expr(c).flag && !has_effects(view(), expr(c).relation))
                    add_implied(c, conjuncts);
                conjuncts.push_back(c);
            }
            rel(number).expressions = q.add_list(conjuncts);
        }
    }

private:
    void add_implied(node test, nodes& into) {
        expression const e = expr(test);
        bool const is_in = e.kind == expression_kind::quantified && e.arguments.count == 1;
        if (!is_in && e.kind != expression_kind::exists) return;
        node input = e.relation, selected = none;
        if (rel(input).kind == relation_kind::project) {
            if (rel(input).expressions.count == 1) selected = list(rel(input).expressions)[0];
            input = rel(input).left;
        }
        nodes predicates;
        if (rel(input).kind == relation_kind::filter) {
            predicates = list(rel(input).expressions);
            input = rel(input).left;
        }
        if (rel(input).kind == relation_kind::nothing) {
            for (node const c : predicates) {
                if (!is_movable(view(), c)) return;
                into.push_back(copied(c));
            }
            if (is_in && selected != none) add_comparison(e.function, arguments(test)[0], selected, into);
            return;
        }
        if (is_in && selected != none) add_constants(e.function, arguments(test)[0], selected, predicates, into);
        source_set const inner = visible(view(), input);
        for (node const c : predicates) {
            if (expr(c).kind != expression_kind::call || expr(c).arguments.count != 2) continue;
            nodes const sides = arguments(c);
            for (std::size_t side = 0; side < 2; ++side) {
                source_set const used = uses(view(), sides[side]);
                if (!used.empty() && !used.touches(inner))
                    add_constants(expr(c).function, sides[side], sides[1 - side], predicates, into);
            }
        }
    }

    /// Given `outer = inner`, adds `outer = constant` for each predicate `inner = constant`.
    void add_constants(function_id equals, node outer, node inner, nodes const& predicates, nodes& into) {
        if (signature_of(equals).name != "=" || expr(outer).type.id != expr(inner).type.id) return;
        for (node const c : predicates) {
            if (expr(c).kind != expression_kind::call || expr(c).function != equals) continue;
            nodes const sides = arguments(c);
            for (std::size_t side = 0; side < 2; ++side) {
                if (same_expression(view(), sides[side], inner) && uses(view(), sides[1 - side]).empty())
                    add_comparison(equals, outer, sides[1 - side], into);
            }
        }
    }

    void add_comparison(function_id function, node left, node right, nodes& into) {
        if (!is_movable(view(), left) || !is_movable(view(), right)) return;
        node const left_copy = copied(left), right_copy = copied(right);
        into.push_back(compared(function, left_copy, right_copy));
    }
};

}  // namespace phantomdb::plan
