/// @file Defines the rewrite `push_conditions`, which takes conditions to where their rows come from.
///
/// `select * from (select customer, sum(total) from orders group by customer) t where customer = 5` groups all orders, and keeps one group. Below
/// the grouping the same condition finds the orders of one customer, by an index where there is one. Conditions pass joins, projects, orders, locks and
/// set operations; groups, windows and DISTINCT where they ask about the keys alone. They stop at a LIMIT.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

#include <algorithm>

namespace phantomdb::plan {

class condition_pusher : protected query_editor {
public:
    using query_editor::query_editor;

    constexpr void run() {
        most_expressions_ = q.expressions.size() * 4 + 1000 + room_for_branches();
        rewrite_each_query([&](node top, bool) { return push(top, {}); });
    }

protected:
    /// A condition is copied for both sides of each set operation, and once more in each branch. A table with children has many.
    constexpr std::size_t room_for_branches() const {
        constexpr std::size_t most = std::size_t{1} << 21;
        std::size_t operations = 0, size = 0;
        for (relation const& r : q.relations) operations += r.kind == relation_kind::set_operation;
        if (operations == 0) return 0;
        for (relation const& r : q.relations) {
            if (r.kind != relation_kind::filter && r.kind != relation_kind::join) continue;
            for (node c : list(r.expressions)) size += size_of(view(), c);
        }
        return std::min(most, 3 * (operations + 1) * size);
    }

    /// The relation with `conditions` applied to its rows.
    constexpr node push(node number, nodes conditions) {
        check_cancelled();
        relation const r = rel(number);
        if (r.kind == relation_kind::filter) {
            nodes all = list(r.expressions);  // first: they may guard those from above
            append(all, conditions);
            return push(r.left, std::move(all));
        }
        if (r.kind == relation_kind::common || r.left == none) return filtered(number, conditions);
        if (r.kind == relation_kind::join) return push_into_join(number, conditions);
        if (r.kind == relation_kind::lock_rows) return push_below_locks(number, conditions);
        nodes left, right, staying, left_columns, right_columns;
        if (r.kind == relation_kind::set_operation && !conditions.empty()) {
            left_columns = columns(result_source(view(), r.left));
            right_columns = columns(result_source(view(), r.right));
        }
        for (node c : conditions) {
            // What stays may keep rows from a later condition for which it fails.
            if (!passes(r, c) || (!staying.empty() && !cannot_fail(view(), c))) {
                staying.push_back(c);
            } else if (r.kind == relation_kind::set_operation) {
                left.push_back(copied(c, r.source, left_columns));
                right.push_back(copied(c, r.source, right_columns));
            } else {
                bool const computes = r.kind == relation_kind::project || r.kind == relation_kind::aggregate;
                left.push_back(computes ? copied(c, r.source, list(r.expressions)) : c);
            }
        }
        rel(number).left = push(r.left, left);
        if (r.right != none) rel(number).right = push(r.right, right);
        return filtered(number, staying);
    }

    /// The conditions decide which rows are locked. They also stay above, because a lock may return a newer version of its row.
    constexpr node push_below_locks(node number, nodes const& conditions) {
        node lowest = number;
        while (rel(rel(lowest).left).kind == relation_kind::lock_rows) lowest = rel(lowest).left;
        nodes below;
        bool is_guarded = false;
        for (node c : conditions) {
            if (passes(rel(number), c) && (!is_guarded || cannot_fail(view(), c))) below.push_back(copied(c));
            else is_guarded = true;
        }
        node const input = push(rel(lowest).left, below);
        rel(lowest).left = input;
        return filtered(number, conditions);
    }

    constexpr node push_into_join(node number, nodes const& conditions) {
        relation const r = rel(number);
        source_set const left_sources = visible(view(), r.left), right_sources = visible(view(), r.right);
        nodes left, right, on, staying;
        auto const place = [&](node c, bool may_go_left, bool may_go_right, nodes& otherwise) {
            source_set const used = uses(view(), c);
            bool const is_left = used.touches(left_sources), is_right = used.touches(right_sources);
            bool const moves = is_left != is_right && (is_left ? may_go_left : may_go_right) && is_movable(view(), c);
            (!moves ? otherwise : is_left ? left : right).push_back(c);
        };
        bool const is_inner = r.join == join_kind::inner;
        bool const keeps_left = r.join == join_kind::left_outer, keeps_right = r.join == join_kind::right_outer;
        for (node c : list(r.expressions)) place(c, is_inner || keeps_right, is_inner || keeps_left, on);
        for (node c : conditions) place(c, is_inner || keeps_left, is_inner || keeps_right, staying);
        rel(number).expressions = q.add_list(on);
        rel(number).left = push(r.left, left);
        rel(number).right = push(r.right, right);
        return filtered(number, staying);
    }

    constexpr bool passes(relation const& r, node condition) const {
        if (!is_movable(view(), condition) && !(leads_to_lock(r) && has_constant_subqueries(condition))) return false;
        if (uses(view(), condition).empty()) return false;
        switch (r.kind) {
            case relation_kind::sort:
            case relation_kind::lock_rows: return true;
            case relation_kind::project: return has_definitions(r, condition);
            case relation_kind::aggregate:
                return r.expressions.count != 0 && has_definitions(r, condition) && treats_equals_alike(condition);
            case relation_kind::window:
                return !uses(view(), condition).has(r.source) && treats_equals_alike(condition) &&
                       asks_keys(list(r.partition), visible(view(), r.left), condition);
            case relation_kind::distinct:
                return treats_equals_alike(condition) &&
                       (r.expressions.count == 0 || asks_keys(list(r.expressions), visible(view(), r.left), condition));
            case relation_kind::set_operation:
                if (q.expressions.size() > most_expressions_) return false;
                // The other side of INTERSECT and EXCEPT may remove the rows for which it fails.
                return r.set == query::set_kind::union_ ? r.all || treats_equals_alike(condition)
                                                        : cannot_fail(view(), condition);
            default: return false;
        }
    }

    /// Whether only sorts, projects and filters lie between `r` and a lock below it.
    constexpr bool leads_to_lock(relation const& r) const {
        if (r.kind == relation_kind::lock_rows) return true;
        bool const keeps_rows =
            r.kind == relation_kind::sort || r.kind == relation_kind::project || r.kind == relation_kind::filter;
        return keeps_rows && leads_to_lock(view().relations[r.left]);
    }

    /// Whether an expression would be movable but for scalar subqueries that have one value for the whole statement. A copy shares
    /// these until `compact` separates them.
    constexpr bool has_constant_subqueries(node number) const {
        query_view const ir = view();
        expression const& e = ir.expressions[number];
        if (is_volatile(ir, number)) return false;
        if (e.relation != none) {
            return e.kind == expression_kind::scalar_subquery && uses_of_relation(view(), e.relation).empty() &&
                   !has_effects(view(), e.relation);
        }
        return holds_for_all(arguments(number), [&](node part) { return has_constant_subqueries(part); });
    }

    /// Whether the columns of `r` in a condition can be computed below it, and there is room for that.
    constexpr bool has_definitions(relation const& r, node condition) const {
        bool has_all = true;
        std::size_t size = q.expressions.size();
        column_walk(view(), [&](node e) {
            if (!has_all || expr(e).source != r.source) return;
            node const definition =
                expr(e).column < r.expressions.count ? q.lists[r.expressions.first + expr(e).column] : none;
            has_all = definition != none && is_movable(view(), definition) &&
                      expr(definition).type.id == expr(e).type.id &&
                      (size += size_of(view(), definition)) <= most_expressions_;
        }).from_expression(condition);
        return has_all;
    }

    /// Whether a condition cannot split a group, as `x::text = '1.0'` would that of 1.0 and 1.00.
    constexpr bool treats_equals_alike(node condition) const {
        bool is_exact = true;
        column_walk(view(), [&](node e) {
            type_id const type = expr(e).type.id;
            is_exact = is_exact && (physical_of(type) == physical::integer || seekable(type, type_id::text) ||
                                    type == type_id::uuid);
        }).from_expression(condition);
        return is_exact || cannot_fail(view(), condition);
    }

    /// Whether an expression reads `sources` through `keys` alone.
    constexpr bool asks_keys(nodes const& keys, source_set const& sources, node number) const {
        if (holds_for_any(keys, [&](node key) { return same_expression(view(), key, number); })) return true;
        if (expr(number).kind == expression_kind::column) return !sources.has(expr(number).source);
        return holds_for_all(arguments(number), [&](node part) { return asks_keys(keys, sources, part); });
    }

    std::size_t most_expressions_ = 0;
};

}  // namespace phantomdb::plan
