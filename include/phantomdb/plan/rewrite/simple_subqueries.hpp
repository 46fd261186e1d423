/// @file Defines the form of the rewrite `unnest_subqueries` that runs inside the compiler.
///
/// SQL plans a query with each subquery joined and not joined, which would take a compiler too long. Here one test
/// decides: a correlated subquery stays if an index leads to its rows.
///
/// 1. EXISTS, NOT EXISTS and IN in a filter become semi and anti joins.
/// 2. A scalar aggregate that is tied to the outer row by equalities is computed for all values in one pass:
///    `x < (select avg(y) from t where t.k = k)` becomes a left join with `select k, avg(y) from t group by k`.
///    If the outer values come from a filtered table, only the rows with a partner in a copy of that table are grouped.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/rewrite/semi_joins.hpp>

namespace phantomdb::plan {

class simple_subquery_unnester : semi_join_maker {
public:
    using semi_join_maker::semi_join_maker;

    constexpr void run() { q.root = visit(q.root, true, false); }

private:
    /// `is_limited`: a limit is right above, so only a few rows may need their subquery.
    constexpr node visit(node number, bool is_positional, bool is_repeated, bool is_limited = false) {
        relation const r = rel(number);
        if (r.kind == relation_kind::common) {
            if (!bodies_.again(r)) visit(r.left, true, false);  // A positional relation keeps its number.
            return number;
        }
        bool const inputs = has_positional_inputs(r, is_positional);
        node input = r.left == none ? none : visit(r.left, inputs, is_repeated, r.kind == relation_kind::limit);
        if (r.kind == relation_kind::filter && !inputs) return with_conditions(input, list(r.expressions), is_repeated);
        if (r.right != none) {
            node const right = visit(r.right, inputs, is_repeated || r.kind == relation_kind::recursive);
            rel(number).right = right;
        }
        rel(number).left = input;
        bool const can_join = r.kind == relation_kind::project && !is_repeated && !is_limited &&
                              rel(input).kind != relation_kind::lock_rows;
        // A join keeps no order, so it goes below a sort.
        node const above = can_join && rel(input).kind == relation_kind::sort ? input : number;
        node rows = can_join ? rel(above).left : none;
        for (node const e : list(r.expressions)) visit_expression(e, rows);
        if (can_join) rel(above).left = rows;
        return number;
    }

    constexpr node with_conditions(node input, nodes const& conjuncts, bool is_repeated) {
        nodes plain, nested;
        for (node const c : conjuncts) (has_subquery(view(), c) ? nested : plain).push_back(c);
        input = filtered(input, plain);
        auto const is_chosen = [&](node, nodes const& ties) { return !has_index_for(ties); };
        for (node const c : nested) {
            if (node const join = as_semi_join(input, c, is_repeated, is_chosen); join != none) {
                node const right = visit(rel(join).right, false, is_repeated);
                rel(join).right = right;
                input = join;
                continue;
            }
            node no_input = none;
            visit_expression(c, is_repeated ? no_input : input);
            input = filtered(input, {c});
        }
        return input;
    }

    /// `input` grows by the joins of step 2. If it is none, all subqueries stay.
    constexpr void visit_expression(node number, node& input) {
        for (node const operand : arguments(number)) visit_expression(operand, input);
        expression const e = expr(number);
        if (e.relation == none) return;
        bool const is_scalar = e.kind == expression_kind::scalar_subquery && !query::is_nested_result(e);
        if (is_scalar && input != none && join_groups(number, input)) return;
        node const subquery = visit(e.relation, true, !uses_of_relation(view(), e.relation).empty());
        expr(number).relation = subquery;
    }

    /// Whether one of the ties of a subquery compares the first column of one of its indexes.
    constexpr bool has_index_for(nodes const& ties) const {
        return holds_for_any(ties, [&](node tie) {
            if (comparison_of(view(), expr(tie)) != comparison::equal) return false;
            nodes const sides = arguments(tie);
            node const a = without_relabels(view(), sides[0]), b = without_relabels(view(), sides[1]);
            bool const is_first_inner = expr(a).source > expr(b).source;  // Sources are numbered from the outside in.
            return leads_index(is_first_inner ? a : b);
        });
    }
    constexpr bool leads_index(node number) const {
        expression const& e = expr(number);
        node const home = e.kind == expression_kind::column ? q.sources[e.source].relation : none;
        if (home == none || rel(home).kind != relation_kind::table) return false;
        if (tables[rel(home).table].is_columnar) return false;  // Its lookups are slow, so the costs decide.
        return holds_for_any(tables[rel(home).table].indexes,
                             [&](index_facts const& index) { return !index.partial && index.columns[0] == e.column; });
    }

    /// Whether an aggregate can be computed for groups that the query does not ask for, and has a known result for no rows.
    constexpr bool is_safe_aggregate(node call) const {
        expression const& e = expr(call);
        std::string_view const name = signature_of(e.aggregate).name;
        bool const adds = (name == "sum" || name == "avg") && (is_integer(e.type.id) || e.type.id == type_id::numeric);
        return (adds || name == "min" || name == "max" || name == "count") && cannot_fail(view(), call);
    }

    /// Step 2. Returns false if it does not apply.
    constexpr bool join_groups(node number, node& input) {
        relation const project = rel(expr(number).relation);
        if (project.kind != relation_kind::project) return false;
        relation const groups = rel(project.left);
        if (groups.kind != relation_kind::aggregate || groups.expressions.count != 0) return false;
        source_set const outer = visible(view(), input), inner = visible(view(), groups.left);
        node const value = q.lists[project.expressions.first];
        nodes const calls = list(groups.aggregates);
        nodes ties, inner_keys, outer_keys;
        auto const is_safe_call = [&](node call) {
            return is_safe_aggregate(call) && uses(view(), call).within(inner);
        };
        if (!is_movable(view(), value) || !holds_for_all(calls, is_safe_call) || !find_ties(groups.left, outer, ties) ||
            ties.empty() || has_index_for(ties) || !has_safe_predicates(groups.left)) {
            return false;
        }
        for (node const tie : ties) {
            if (comparison_of(view(), expr(tie)) != comparison::equal) return false;
            nodes sides = arguments(tie);
            if (!uses(view(), sides[0]).within(inner)) std::swap(sides[0], sides[1]);
            if (!uses(view(), sides[0]).within(inner) || uses(view(), sides[1]).touches(inner)) return false;
            if (expr(sides[0]).type.id != expr(sides[1]).type.id && !is_integer(expr(sides[0]).type.id)) return false;
            inner_keys.push_back(sides[0]);
            outer_keys.push_back(sides[1]);
        }
        remove_ties(groups.left, outer);
        node const rows = with_wanted_keys(groups.left, input, ties, outer_keys);
        nodes outputs = inner_keys, conditions, results;
        append(outputs, calls);
        node const grouped = with_source({.kind = relation_kind::aggregate,
                                          .left = rows,
                                          .expressions = q.add_list(inner_keys),
                                          .aggregates = groups.aggregates},
                                         outputs);
        nodes const read = columns(rel(grouped).source);
        for (std::size_t i = 0; i < ties.size(); ++i) {
            nodes const sides = arguments(ties[i]);
            bool const is_inner_first = sides[0] == inner_keys[i];
            conditions.push_back(compared(expr(ties[i]).function, is_inner_first ? read[i] : outer_keys[i],
                                          is_inner_first ? outer_keys[i] : read[i]));
        }
        for (std::size_t i = 0; i < calls.size(); ++i) {
            node result = read[ties.size() + i];
            if (signature_of(expr(calls[i]).aggregate).name == "count")
                result = operation(expression_kind::coalesce, {result, constant(type_id::int8, 0)}, {type_id::int8});
            results.push_back(result);
        }
        node const replacement = copied(value, groups.source, results);
        expr(number) = expr(replacement);
        input = joined(join_kind::left_outer, input, grouped, conditions);
        return true;
    }

    struct table_copy {
        node relation = none, source = none;
        bool is_restricted = false;
    };

    /// Returns a semi join of `rows` with a copy of the table in `outer` that has all `keys`, or `rows` if that would drop none.
    constexpr node with_wanted_keys(node rows, node outer, nodes ties, nodes const& keys) {
        node const source = expr(keys[0]).source;
        auto const is_its_column = [&](node key) {
            return expr(key).kind == expression_kind::column && expr(key).source == source;
        };
        if (!holds_for_all(keys, is_its_column)) return rows;
        table_copy const wanted = restricted_copy(outer, source);
        if (!wanted.is_restricted) return rows;
        for (node& tie : ties) tie = copied(tie, source, columns(wanted.source));
        return joined(join_kind::semi, rows, wanted.relation, ties);
    }

    /// Copies the table `source` below `number`, with the predicates and semi joins on the way that read no other table.
    /// The copy has every row that reaches `number`. It has no relation if the table is absent or on a nullable side.
    constexpr table_copy restricted_copy(node number, node source) {
        relation const r = rel(number);
        if (r.kind == relation_kind::table && r.source == source && r.checks.count == 0) {
            node const copy = q.add(r);
            q.sources.push_back({q.sources[source].columns, q.sources[source].name, copy});
            rel(copy).source = static_cast<node>(q.sources.size() - 1);
            return {copy, rel(copy).source};
        }
        bool const is_join =
            r.kind == relation_kind::join && r.join != join_kind::right_outer && r.join != join_kind::full_outer;
        if (r.kind != relation_kind::filter && !is_join) return {};
        table_copy result = restricted_copy(r.left, source);
        if (result.relation == none && is_join && r.join == join_kind::inner) result = restricted_copy(r.right, source);
        if (result.relation == none || (is_join && r.join != join_kind::inner && r.join != join_kind::semi))
            return result;
        source_set readable(source);
        table_copy partners;
        node partner_source = none;
        if (is_join && r.join == join_kind::semi) {
            nodes ignored;
            partner_source = rel(below_filters(r.right, ignored)).source;
            partners = restricted_copy(r.right, partner_source);
            if (!partners.is_restricted) return result;
            readable.add(partner_source);
        }
        nodes conditions;
        for (node const c : list(r.expressions)) {
            if (!is_movable(view(), c) || !(cannot_fail(view(), c) || is_plain_like(c)) ||
                !uses(view(), c).within(readable))
                continue;
            conditions.push_back(copied(c, source, columns(result.source)));
            if (partner_source != none)
                conditions.back() = copied(conditions.back(), partner_source, columns(partners.source));
        }
        if (conditions.empty()) return result;
        node const restricted = partner_source == none
                                    ? filtered(result.relation, conditions)
                                    : joined(join_kind::semi, result.relation, partners.relation, conditions);
        return {restricted, result.source, true};
    }

    /// LIKE fails only for a pattern that ends with its escape character.
    constexpr bool is_plain_like(node number) const {
        if (expr(number).kind != expression_kind::call || signature_of(expr(number).function).name != "~~")
            return false;
        nodes const sides = arguments(number);
        return cannot_fail(view(), sides[0]) && expr(sides[1]).kind == expression_kind::literal &&
               !text_argument(view(), expr(number), 1).ends_with('\\');
    }

    /// Whether a relation is a tree of joins and filters over tables, none of whose predicates can fail.
    constexpr bool has_safe_predicates(node number) const {
        relation const& r = rel(number);
        if (r.kind == relation_kind::table) return true;
        if (r.kind != relation_kind::filter && r.kind != relation_kind::join) return false;
        return holds_for_all(list(r.expressions), [&](node c) { return cannot_fail(view(), c); }) &&
               has_safe_predicates(r.left) && (r.right == none || has_safe_predicates(r.right));
    }

    common_tables_seen bodies_;
};

}  // namespace phantomdb::plan
