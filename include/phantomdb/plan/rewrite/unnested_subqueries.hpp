/// @file Defines the rewrite `unnest_subqueries`, which makes joins of subqueries, outer ones first.
///
/// 1. Where only filters and joins lie between a subquery and its conditions on outer columns, these move up: EXISTS and IN become semi joins,
///    NOT EXISTS an anti join, a LATERAL join an ordinary one (plan/rewrite/semi_joins.hpp).
/// 2. Any other correlated subquery becomes a domain join (plan/rewrite/domain_joins.hpp), and its expression a column of that.
/// 3. With a subquery in its ON, `a LEFT JOIN b ON c` is taken as `a LEFT JOIN LATERAL (b WHERE c)`, to which the above applies.
/// 4. In the ON of a full join, a subquery in a key is joined to the key's side. Others move above it (plan/rewrite/split_full_joins.hpp).
///    Any other join whose ON is such keys alone is treated alike.
///
/// A subquery that runs for each row can be the cheaper way, where an index leads to its rows. So the caller says which ones are joined.
#pragma once

#include <phantomdb/plan/recheck.hpp>
#include <phantomdb/plan/rewrite/domain_joins.hpp>
#include <phantomdb/plan/rewrite/semi_joins.hpp>
#include <phantomdb/plan/rewrite/split_full_joins.hpp>

#include <map>
#include <set>
#include <vector>

namespace phantomdb::plan {

/// Which subqueries become joins; they are named by their relations.
struct unnesting_choice {
    bool joins = false;
    std::set<node> exceptions{};
};

class subquery_unnester : semi_join_maker {
public:
    subquery_unnester(query::query_builder& query, unnesting_choice const& choice)
        : semi_join_maker(query, {}), choice_(choice) {
        joins_locking_subqueries = true;
    }

    /// Returns the subqueries about which the choice was asked.
    std::set<node> run() {
        q.root = visit(q.root, {.is_positional = true});
        return candidates_;
    }

private:
    struct surroundings {
        bool is_positional = false;
        bool is_repeated = false;  ///< runs for each row of something
        bool may_stop = true;      ///< its reader may not ask for all rows: a LIMIT, an EXISTS, a client
    };

    bool is_chosen(node subquery) {
        candidates_.insert(subquery);
        return choice_.joins != choice_.exceptions.contains(subquery);
    }

    node visit(node number, surroundings around) {
        check_cancelled();
        relation const r = rel(number);
        if (r.kind == relation_kind::common) {
            auto const [body, is_new] = bodies_.try_emplace(r.left);
            if (is_new) body->second = visit(r.left, {.is_positional = true, .may_stop = false});
            rel(number).left = body->second;
            return number;
        }
        around.is_positional = has_positional_inputs(r, around.is_positional);
        around.may_stop = may_stop_inputs(r, around.may_stop);
        if (r.kind == relation_kind::join && !around.is_positional) {
            if (r.join == join_kind::full_outer || has_subquery_keys_only(r)) return visit_by_sides(number, around);
            if (node const join = unnest_outer_condition(r, around); join != none) return join;
        }
        if (r.left != none) rel(number).left = visit(r.left, around);
        if (r.kind == relation_kind::join) return visit_join(number, around);
        if (r.kind == relation_kind::filter && !around.is_positional)
            return with_conditions(rel(number).left, list(r.expressions), around);
        if (r.right != none) {
            rel(number).right =
                visit(r.right, {true, around.is_repeated || r.kind == relation_kind::recursive, around.may_stop});
        }
        if (query::has_recheck(r)) return visit_change(number, around);
        nodes per_row = list(r.expressions);
        append(per_row, list(r.aggregates));
        append(per_row, list(r.partition));
        for (auto const& key : view().keys(r.sort)) per_row.push_back(key.expression);
        node input = around.is_positional ? none : rel(number).left;
        for (node e : per_row) visit_expression(e, input, {}, around);
        if (input != none) rel(number).left = input;
        return number;
    }

    /// A subquery that has become a join is not computed again for a newer version of its row, so what it reads must not change.
    node visit_change(node number, surroundings around) {
        relation const r = rel(number);
        nodes fixed = list(query::recheck_fixed_columns(r));
        for (node e : list(r.expressions)) {
            nodes columns;
            for (node subquery : subqueries_over(e, source_set(r.target)))
                append_columns_read(view(), subquery, source_set(r.target), columns);
            for (node& column : columns) column = copied(column);
            node input = rel(number).left;
            visit_expression(e, input, {}, around);
            if (std::exchange(rel(number).left, input) != input) append(fixed, columns);
        }
        query::recheck_fixed_columns(rel(number)) = q.add_list(fixed);
        return number;
    }

    node visit_join(node number, surroundings around) {
        relation const r = rel(number);
        nodes on = list(r.expressions), above;
        if (r.join == join_kind::inner && !around.is_positional) {
            for (node c : std::exchange(on, {})) (has_subquery(view(), c) ? above : on).push_back(c);
        }
        node no_input = none;
        for (node c : on) visit_expression(c, no_input, {}, around);
        rel(number).expressions = q.add_list(on);
        if (r.lateral) number = unnest_lateral(number, around);
        bool const is_repeated = around.is_repeated || (rel(number).lateral && rel(number).detail == none);
        rel(number).right = visit(rel(number).right, {around.is_positional, is_repeated, around.may_stop});
        return with_conditions(number, above, around);
    }

    /// People count on the order in which a function's rows follow their left row.
    bool has_function(node number) const {
        return has_relation(view(), number, [](relation const& r) { return r.kind == relation_kind::function_scan; });
    }

    /// The subqueries in a condition that use columns of `sources`, outer ones last.
    nodes subqueries_over(node condition, source_set const& sources) const {
        nodes subqueries;
        auto const note = [&](node e) {
            if (expr(e).relation != none && uses_of_relation(view(), expr(e).relation).touches(sources))
                subqueries.push_back(e);
        };
        deep_walk(view(), [](relation const&) {}, note).from_expression(condition);
        return subqueries;
    }

    /// The operands of `left value = right value` in this order; nothing for another conjunct.
    nodes keys_of(node conjunct, relation const& join) const {
        if (comparison_of(view(), expr(conjunct)) != comparison::equal) return {};
        source_set const left = visible(view(), join.left), right = visible(view(), join.right);
        nodes keys = arguments(conjunct);
        if (uses(view(), keys[0]).touches(right)) std::swap(keys[0], keys[1]);
        source_set const first = uses(view(), keys[0]), second = uses(view(), keys[1]);
        bool const are_apart =
            first.touches(left) && !first.touches(right) && second.touches(right) && !second.touches(left);
        return are_apart ? keys : nodes();
    }

    /// Above such a join, its subqueries would see every pair of rows.
    bool has_subquery_keys_only(relation const& join) const {
        nodes const on = list(join.expressions);
        auto const is_subquery_key = [&](node c) { return has_subquery(view(), c) && !keys_of(c, join).empty(); };
        return !join.lateral && !on.empty() && std::ranges::all_of(on, is_subquery_key);
    }

    /// Step 4.
    node visit_by_sides(node number, surroundings around) {
        relation r = rel(number);
        nodes kept, taken;
        for (node c : list(r.expressions))
            (has_subquery(view(), c) && keys_of(c, r).empty() ? taken : kept).push_back(c);
        bool splits = false;
        for (node c : taken) {
            for (node e : subqueries_over(c, visible(view(), number)))
                splits = (can_join(number, expr(e), around) && is_chosen(expr(e).relation)) || splits;
        }
        if (splits) return visit(full_join_splitter(q, number).split(kept, taken), around);

        r.left = visit(r.left, around);
        r.right = visit(r.right, around);
        for (node c : list(r.expressions)) {
            node no_input = none;
            if (nodes const keys = keys_of(c, r); keys.empty()) {
                visit_expression(c, no_input, {}, around);
            } else {  // a key is computed for all rows of its side anyway
                visit_expression(keys[0], r.left, {}, around);
                visit_expression(keys[1], r.right, {}, around);
            }
        }
        rel(number) = r;
        return number;
    }

    /// Step 3, with both sides visited; none where it does not apply.
    node unnest_outer_condition(relation r, surroundings around) {
        if (r.join == join_kind::right_outer && !r.lateral) std::swap(r.left, r.right);
        else if (r.join != join_kind::left_outer) return none;
        nodes const on = list(r.expressions);
        source_set sides = visible(view(), r.left);
        sides.add(visible(view(), r.right));
        nodes subqueries;
        for (node c : on) append(subqueries, subqueries_over(c, sides));
        if (subqueries.empty() || (r.lateral && has_function(r.right))) return none;
        node const partners = filtered(r.right, on);
        if (!can_read_ahead(r.left, around) || !can_lift(r.left, partners, around.may_stop) ||
            !is_chosen(expr(subqueries.back()).relation))
            return none;

        node const left = visit(r.left, around);
        if (!uses_of_relation(view(), partners).touches(visible(view(), left)))
            return joined(join_kind::left_outer, left, visit(partners, around), {});
        domain_joiner joiner(q, left, partners);
        auto const rows = joiner.lift(partners);
        node const join = joiner.join(join_kind::left_outer, rows, constant(type_id::boolean, 1));
        rel(join).right = visit(rel(join).right, around);
        return join;
    }

    node unnest_lateral(node number, surroundings around) {
        relation const r = rel(number);
        if (domain_joiner::is_domain(rel(r.left)) || has_function(r.right)) return number;
        if (!can_read_ahead(r.left, around) || !can_lift(r.left, r.right, around.may_stop)) return number;
        // The binder joins the changes in a WITH laterally, so that they run whatever the rest gives.
        source_set const outer = visible(view(), r.left);
        if (!uses_of_relation(view(), r.right).touches(outer) && has_relation(view(), r.left, changes_or_locks))
            return number;
        nodes ties, on = list(r.expressions);
        bool const can_pull = find_ties(r.right, outer, ties);
        if (!(can_pull && (ties.empty() || is_one_table(r.right))) && !is_chosen(r.right)) return number;
        if (can_pull) {
            remove_ties(r.right, outer);
            append(ties, on);
            return joined(r.join, r.left, r.right, ties);
        }
        domain_joiner joiner(q, r.left, r.right);
        auto const rows = joiner.lift(r.right);
        return joiner.join(r.join, rows, constant(type_id::boolean, 1), on);
    }

    /// `input` where the conjuncts hold.
    node with_conditions(node input, nodes const& conjuncts, surroundings around) {
        nodes plain, nested;
        for (node c : conjuncts) (has_subquery(view(), c) ? nested : plain).push_back(c);
        input = filtered(input, plain);
        for (node c : nested) {
            auto const choose = [&](node subquery, nodes const&) { return is_chosen(subquery); };
            if (node const join = as_semi_join(input, c, around.is_repeated, choose); join != none) {
                rel(join).right = visit(rel(join).right, {around.is_positional, around.is_repeated});
                input = join;
                continue;
            }
            visit_expression(c, input, {}, around);
            input = filtered(input, {c});
        }
        return input;
    }

    /// A domain join reads all outer rows first. That must lock no further rows, and must end.
    bool can_read_ahead(node input, surroundings around) const {
        auto const locks = [](relation const& r) { return r.kind == relation_kind::lock_rows; };
        return !has_relation(view(), input, locks) && !(around.may_stop && may_stop_recursion(view(), input, true));
    }

    /// A domain join computes all rows of its subquery. A correlated CTE is left only where it could not be copied.
    bool can_lift(node input, node subquery, bool may_stop) const {
        source_set const outer = visible(view(), input);
        auto const is_correlated_cte = [&](relation const& r) {
            return r.kind == relation_kind::common && uses_of_relation(view(), r.left).touches(outer);
        };
        return !has_effects(view(), subquery) && !may_stop_recursion(view(), subquery, may_stop) &&
               !has_relation(view(), subquery, is_correlated_cte);
    }

    /// EXISTS stops at its first row, a scalar subquery at its second.
    bool can_join(node input, expression const& subquery, surroundings around) const {
        bool const is_exists = subquery.kind == expression_kind::exists;
        return can_read_ahead(input, around) &&
               can_lift(input, subquery.relation, subquery.kind != expression_kind::quantified) &&
               !(is_exists && may_stop_recursion(view(), deciding_rows(subquery.relation), true));
    }

    /// An expression is computed where earlier operands of `parent` leave the result open.
    struct guard {
        node parent;
        std::size_t operand;
    };

    /// Step 2 for the subqueries in an expression over `input`, which grows by their joins. None: they stay.
    void visit_expression(node number, node& input, std::vector<guard> guards, surroundings around) {
        if (!has_subquery(view(), number)) return;
        check_cancelled();
        if (expr(number).filter != none) visit_expression(expr(number).filter, input, guards, around);
        guards.push_back({number, 0});
        for (node operand : arguments(number)) {
            visit_expression(operand, input, guards, around);
            ++guards.back().operand;
        }
        guards.pop_back();
        expression const e = expr(number);
        if (e.relation == none) return;
        source_set const used = uses_of_relation(view(), e.relation);
        nodes conditions;
        bool const joins = input != none && used.touches(visible(view(), input)) && can_join(input, e, around) &&
                           (e.arguments.count == 0 || is_movable(view(), arguments(number)[0])) &&
                           std::ranges::all_of(guards, [&](guard const& g) { return add_conditions(g, conditions); });
        if (joins && is_chosen(e.relation)) {
            input = join_subquery(number, input, combined(expression_kind::logical_and, conditions));
            rel(input).right = visit(rel(input).right, around);
        } else {
            expr(number).relation = visit(e.relation, {e.kind != expression_kind::exists, !used.empty()});
        }
    }

    /// Adds what has to hold for an operand to be computed. Returns false if that cannot be asked a second time.
    bool add_conditions(guard const& g, nodes& into) {
        using enum query::truth_test;
        expression const e = expr(g.parent);
        nodes const operands = arguments(g.parent);
        nodes tests;
        if (e.filter != none) tests.push_back(e.filter);
        for (std::size_t i = 0; i < operands.size(); ++i) {
            bool const is_logical = e.kind == expression_kind::logical_and || e.kind == expression_kind::logical_or;
            if (is_logical &&
                (i < g.operand || (uses(view(), operands[i]).empty() && is_movable(view(), operands[i])))) {
                tests.push_back(
                    tested(e.kind == expression_kind::logical_or ? is_not_true : is_not_false, operands[i]));
            } else if (i < g.operand && e.kind == expression_kind::coalesce) {
                tests.push_back(operation(expression_kind::is_null, {operands[i]}));
            } else if (i < g.operand && e.kind == expression_kind::case_when && i % 2 == 0) {
                tests.push_back(tested(i + 1 == g.operand ? is_true : is_not_true, operands[i]));
            }
        }
        append(into, tests);
        return std::ranges::all_of(tests, [&](node test) { return can_ask_again(test); });
    }

    /// A subquery that depends on no row is computed once, wherever it stands.
    bool can_ask_again(node number) const {
        expression const& e = expr(number);
        if (!has_subquery(view(), number)) return !is_volatile(view(), number);
        if (is_volatile(view(), number)) return false;
        if (e.relation != none && (has_effects(view(), e.relation) || !uses_of_relation(view(), e.relation).empty()))
            return false;
        return std::ranges::all_of(arguments(number), [&](node operand) { return can_ask_again(operand); });
    }

    /// ANY and ALL as a relation of one row and column. One comparison decides, or else one that is null does.
    node verdict_of(expression const& test) {
        node const operand = q.lists[test.arguments.first];
        node const held = compared(test.function, operand, column(result_source(view(), test.relation), 0));
        nodes calls;
        for (auto const outcome :
             {test.flag ? query::truth_test::is_false : query::truth_test::is_true, query::truth_test::is_unknown}) {
            calls.push_back(operation(expression_kind::aggregate, {tested(outcome, copied(held))}));
            expr(calls.back()).aggregate = aggregate_id::bool_or;
        }
        node const counted = with_source(
            {.kind = relation_kind::aggregate, .left = test.relation, .aggregates = q.add_list(calls)}, calls);
        nodes const seen = columns(rel(counted).source);
        return projected(counted, {operation(expression_kind::case_when,
                                             {seen[0], constant(type_id::boolean, !test.flag), seen[1],
                                              null_of({type_id::boolean}), constant(type_id::boolean, test.flag)})});
    }

    node join_subquery(node number, node input, node condition) {
        expression const e = expr(number);
        bool const is_exists = e.kind == expression_kind::exists;
        node const subquery = is_exists                               ? deciding_rows(e.relation)
                              : e.kind == expression_kind::quantified ? verdict_of(e)
                                                                      : e.relation;
        node answer = is_exists ? none : column(result_source(view(), subquery), 0);
        domain_joiner joiner(q, input, subquery);
        auto rows = joiner.lift(subquery);
        if (is_exists) {
            node const numbers = projected(rows.relation, {copied(rows.number)});
            rows = {q.add(relation{.kind = relation_kind::distinct, .left = numbers}), column(rel(numbers).source, 0)};
            answer = operation(e.flag ? expression_kind::is_null : expression_kind::is_not_null, {rows.number});
        }
        expr(number) = expr(answer);
        return joiner.join(join_kind::single, rows, condition);
    }

    unnesting_choice const& choice_;
    std::set<node> candidates_;
    std::map<node, node> bodies_;  ///< of CTEs: before and after
};

}  // namespace phantomdb::plan
