/// @file Defines `domain_joiner`, which turns a correlated relation into one that computes its rows for all outer rows at once.
///
/// After Neumann, "Improving Unnesting of Complex Queries" (BTW 2025). The **domain** is the distinct values of the outer columns, numbered
/// (query/ir.hpp). From the top of the relation down, each operator is made to keep the numbers apart:
///
///     project, DISTINCT, set operation   the number is one more column
///     aggregate                          one more key; without keys, a left join from the domain keeps the empty groups
///     window                             one more partition key
///     LIMIT                              row_number() for each number
///     join                               the sides that use outer columns; their numbers must be equal
///     recursion                          one more column, which each round hands on from the rows of the round before
///
/// What uses no outer column is joined with the domain, and outer columns are read from there.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

namespace phantomdb::plan {

/// For one subquery: `lift` it, then `join` the result to the outer rows.
class domain_joiner : query_editor {
public:
    struct numbered_rows {
        node relation = none;
        node number = none;  ///< an expression; use copies of it
        node domain = none;  ///< a visible source with the outer columns, if there is one
    };

    domain_joiner(query::query_builder& query, node outer_rows, node subquery)
        : query_editor(query, {}),
          outer_rows_(outer_rows),
          outer_(visible(view(), outer_rows)),
          detail_(first_detail + 2 * relation_count()) {
        column_walk(view(), [&](node e) {
            if (outer_.has(expr(e).source) && place_of(e) == static_cast<node>(outer_columns_.size()))
                outer_columns_.push_back(e);
        }).from_relation(subquery);
        for (node& e : outer_columns_) e = copied(e);
    }

    /// Whether a relation is a domain. What `lift` has joined laterally to one cannot be lifted any further.
    static bool is_domain(relation const& r) { return r.kind == relation_kind::working && r.detail >= first_detail; }

    numbered_rows lift(node number) {
        if (!is_correlated(number)) return beside_domain(number);
        relation const r = rel(number);
        switch (r.kind) {
            case relation_kind::filter: return lift_filter(number);
            case relation_kind::sort: return lift_input(number);
            case relation_kind::project: {
                numbered_rows const rows = lift_input(number);
                rel(number).expressions = extended(r.expressions, rows.number);
                return {number, add_number_column(r.source)};
            }
            case relation_kind::distinct: {
                if (r.expressions.count == 0)
                    rel(number).expressions = q.add_list(columns(result_source(view(), r.left)));
                numbered_rows const rows = lift_input(number);
                rel(number).expressions = extended(rel(number).expressions, rows.number);
                return rows;
            }
            case relation_kind::window: {
                if (uses_outer(r.window_frame.start_offset) || uses_outer(r.window_frame.end_offset)) break;
                numbered_rows const rows = lift_input(number);
                rel(number).partition = extended(r.partition, rows.number);
                return rows;
            }
            case relation_kind::set_operation:
                rel(number).left = lift_set_side(r.left);
                rel(number).right = lift_set_side(r.right);
                return {number, add_number_column(r.source)};
            case relation_kind::aggregate: return lift_aggregate(number);
            case relation_kind::limit:
                if (!is_plain_count(r.limit) || !is_plain_count(r.offset)) break;
                if (r.with_ties && (r.offset != none || rel(r.left).kind != relation_kind::sort)) break;
                return lift_limit(r);
            case relation_kind::join: return lift_join(number);
            case relation_kind::recursive: {
                // Outer columns in the recursive part would have each round read the whole domain.
                if (is_correlated(r.right) || !reads_once(r.right, r.detail) || !can_hand_on(r.right, r.detail)) break;
                rel(number).left = lift_set_side(r.left);
                nodes values = columns(result_source(view(), r.right));
                values.push_back(hand_on(r.right, r.detail));
                node const round = projected(r.right, values);
                rel(number).right = round;
                return {number, add_number_column(r.source)};
            }
            default: break;
        }
        // Functions, VALUES and other recursions run once for each row of the domain.
        numbered_rows const rows = beside_domain(number);
        rel(rows.relation).lateral = true;
        redirection(rows.domain).from_relation(number);
        return rows;
    }

    /// The outer rows with their `rows`. Those for which `guard` does not hold have none.
    node join(join_kind kind, numbered_rows const& rows, node guard, nodes conditions = {}) {
        nodes keys{guard};
        append(keys, outer_columns_);
        node const result = with_source({.kind = relation_kind::join,
                                         .join = kind,
                                         .lateral = true,
                                         .left = outer_rows_,
                                         .right = rows.relation,
                                         .detail = detail_,
                                         .partition = q.add_list(keys)},
                                        {rows.number}, "outer");
        conditions.push_back(same_number(column(rel(result).source, 0), rows.number));
        std::rotate(conditions.begin(), conditions.end() - 1, conditions.end());
        rel(result).expressions = q.add_list(conditions);
        return result;
    }

private:
    static constexpr node first_detail = 1 << 20;  ///< above those of recursions

    bool is_correlated(node number) const { return uses_of_relation(view(), number).touches(outer_); }
    bool uses_outer(node e) const { return e != none && uses(view(), e).touches(outer_); }
    bool is_plain_count(node e) const {
        return e == none || (literal_count(view(), e) >= 0 && literal_count(view(), e) < INT64_MAX / 2);
    }
    node place_of(node e) const {
        auto const is_same = [&](node c) {
            return expr(c).source == expr(e).source && expr(c).column == expr(e).column;
        };
        return static_cast<node>(std::ranges::find_if(outer_columns_, is_same) - outer_columns_.begin());
    }
    node same_number(node a, node b) { return compared(function_id::int8_eq, copied(a), copied(b)); }
    query::slice extended(query::slice expressions, node more) {
        nodes all = list(expressions);
        all.push_back(copied(more));
        return q.add_list(all);
    }

    node add_number_column(node source) {
        growing_array<query::column> all(view().columns_of(source));
        all.push_back({{type_id::int8}, true, q.add_text("number")});
        q.sources[source].columns = {static_cast<node>(q.columns.size()), static_cast<node>(all.size())};
        q.columns.append(all);
        return column(source, static_cast<node>(all.size() - 1));
    }

    numbered_rows read_domain() {
        node const rows = with_source({.kind = relation_kind::working, .detail = detail_}, outer_columns_, "domain");
        return {rows, add_number_column(rel(rows).source), rel(rows).source};
    }
    numbered_rows beside_domain(node number) {
        numbered_rows rows = read_domain();
        rows.relation = joined(join_kind::inner, rows.relation, number, {});
        return rows;
    }
    void require_domain(numbered_rows& rows) {
        if (rows.domain != none) return;
        numbered_rows const domain = read_domain();
        rows.relation =
            joined(join_kind::inner, rows.relation, domain.relation, {same_number(rows.number, domain.number)});
        rows.domain = domain.domain;
    }

    struct redirect_column {
        domain_joiner const* joiner;
        node domain;
        void operator()(node e) const {
            if (!joiner->outer_.has(joiner->expr(e).source)) return;
            joiner->expr(e).column = joiner->place_of(e);
            joiner->expr(e).source = domain;
        }
    };
    /// A walk that makes outer columns those of `domain`.
    decltype(column_walk(query_view(), redirect_column())) redirection(node domain) const {
        return column_walk(view(), redirect_column{this, domain});
    }

    /// Has the expressions of a relation read outer columns from `input`.
    void redirect(node number, numbered_rows& input) {
        nodes correlated;
        for_each_expression(view(), rel(number), [&](node e) {
            if (uses_outer(e)) correlated.push_back(e);
        });
        if (!correlated.empty()) require_domain(input);
        for (node e : correlated) redirection(input.domain).from_expression(e);
    }

    numbered_rows lift_input(node number) {
        numbered_rows rows = lift(rel(number).left);
        redirect(number, rows);
        rel(number).left = std::exchange(rows.relation, number);
        return rows;
    }

    /// A condition that can fail is tied to the domain, so that it sees only rows that some outer row asks for.
    numbered_rows lift_filter(node number) {
        nodes ignored;
        bool const is_over_join = rel(below_filters(number, ignored)).kind == relation_kind::join;
        numbered_rows const rows = lift_input(number);
        nodes conditions = list(rel(number).expressions);
        bool has_tie = false;
        for (node& c : conditions) {
            bool const is_tie = rows.domain != none && uses(view(), c).has(rows.domain);
            // The first tie may be a hash key, which is computed for all rows. So may a join's condition.
            bool const sees_all_rows = is_tie ? !std::exchange(has_tie, true) : is_over_join;
            if (sees_all_rows || cannot_fail(view(), c) || has_subquery(view(), c)) continue;
            c = operation(expression_kind::logical_or, {operation(expression_kind::is_null, {copied(rows.number)}), c});
        }
        rel(number).expressions = q.add_list(conditions);
        return rows;
    }

    node lift_set_side(node side) {
        nodes values = columns(result_source(view(), side));
        numbered_rows const rows = lift(side);
        values.push_back(copied(rows.number));
        return projected(rows.relation, values);
    }

    /// Each copy of a CTE over the working rows of `recursion` reads them again.
    bool reads_once(node number, node recursion) const {
        int reads = 0;
        auto const count = [&](relation const& r) {
            reads += r.kind == relation_kind::working && r.detail == recursion;
        };
        deep_walk(view(), count, [](node) {}).from_relation(number);
        return reads == 1;
    }

    /// Whether only projects, filters and joins lie between a relation and the working rows of `recursion`.
    bool can_hand_on(node number, node recursion) const {
        relation const& r = rel(number);
        if (r.kind == relation_kind::working) return r.detail == recursion;
        if (r.kind == relation_kind::join) return can_hand_on(r.left, recursion) || can_hand_on(r.right, recursion);
        return (r.kind == relation_kind::project || r.kind == relation_kind::filter) && can_hand_on(r.left, recursion);
    }

    /// Gives the working rows a number, and returns it as it is read above the relation.
    node hand_on(node number, node recursion) {
        relation const r = rel(number);
        if (r.kind == relation_kind::working) return add_number_column(r.source);
        node const below = hand_on(can_hand_on(r.left, recursion) ? r.left : r.right, recursion);
        if (r.kind != relation_kind::project) return below;
        rel(number).expressions = extended(r.expressions, below);
        return add_number_column(r.source);
    }

    /// The aggregate becomes a project over a new one, so that its columns keep their numbers.
    numbered_rows lift_aggregate(node number) {
        node const input_number = lift_input(number).number;
        relation grouping = rel(number);
        node const source = grouping.source, keys = grouping.expressions.count;
        grouping.expressions = extended(grouping.expressions, input_number);
        nodes like = list(grouping.expressions);
        nodes const calls = list(grouping.aggregates);
        append(like, calls);
        node groups = with_source(grouping, like);
        nodes values = columns(rel(groups).source);
        std::rotate(values.begin() + keys, values.begin() + keys + 1, values.end());
        if (keys == 0) {
            numbered_rows const domain = read_domain();
            groups =
                joined(join_kind::left_outer, domain.relation, groups, {same_number(domain.number, values.back())});
            values.back() = domain.number;
            for (std::size_t i = 0; i < calls.size(); ++i) {
                if (!signature_of(expr(calls[i]).aggregate).name.ends_with("count")) continue;
                values[i] =
                    operation(expression_kind::coalesce, {values[i], constant(type_id::int8, 0)}, {type_id::int8});
            }
        }
        rel(number) = relation{
            .kind = relation_kind::project, .source = source, .left = groups, .expressions = q.add_list(values)};
        return {number, add_number_column(source)};
    }

    /// Windows keep the order of their input among equal keys.
    numbered_rows lift_limit(relation const& limit) {
        bool const is_sorted = rel(limit.left).kind == relation_kind::sort;
        numbered_rows rows = is_sorted ? lift_input(limit.left) : lift(limit.left);
        node const call = operation(expression_kind::window_call, {}, {type_id::int8});
        expr(call).window = limit.with_ties ? query::window_function::rank : query::window_function::row_number;
        node const window = with_source({.kind = relation_kind::window,
                                         .left = is_sorted ? rel(limit.left).left : rows.relation,
                                         .expressions = q.add_list({call}),
                                         .sort = is_sorted ? rel(limit.left).sort : query::slice{},
                                         .partition = extended({}, rows.number)},
                                        {call}, "place");
        auto const bound = [&](function_id function, std::int64_t count) {
            node const place = column(rel(window).source, 0);
            return compared(function, place, constant(type_id::int8, count));
        };
        std::int64_t const skipped = std::max<std::int64_t>(literal_count(view(), limit.offset), 0);
        nodes bounds;
        if (skipped > 0) bounds.push_back(bound(function_id::int8_gt, skipped));
        if (limit.limit != none)
            bounds.push_back(bound(function_id::int8_le, skipped + literal_count(view(), limit.limit)));
        // A limit without a count keeps conditions above from looking at rows that are cut off.
        rows.relation = q.add(relation{.kind = relation_kind::limit, .left = filtered(window, bounds)});
        return rows;
    }

    numbered_rows lift_join(node number) {
        relation r = rel(number);
        r.lateral = r.lateral && uses_of_relation(view(), r.right).touches(visible(view(), r.left));
        if (r.join == join_kind::right_outer || (r.join == join_kind::inner && !r.lateral && !is_correlated(r.left))) {
            std::swap(r.left, r.right);
            if (r.join == join_kind::right_outer) r.join = join_kind::left_outer;
        }
        numbered_rows rows = lift(r.left);
        redirect(number, rows);
        if (r.lateral && is_correlated(r.right)) {
            require_domain(rows);
            redirection(rows.domain).from_relation(r.right);
        }
        r.left = std::exchange(rows.relation, number);
        if (r.join == join_kind::full_outer || is_correlated(r.right)) {
            numbered_rows const right = lift(r.right);
            r.right = right.relation;
            r.expressions = extended(r.expressions, same_number(rows.number, right.number));
            if (r.join == join_kind::full_outer) {
                rows = {number, operation(expression_kind::coalesce, {rows.number, right.number}, {type_id::int8})};
            }
        }
        rel(number) = r;
        return rows;
    }

    node outer_rows_;
    source_set outer_;
    node detail_;
    nodes outer_columns_;
};

}  // namespace phantomdb::plan
