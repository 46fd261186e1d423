/// @file Defines `presorted_planner`, which lets a LIMIT stop sorts and groupings early. Only run-time plans use it.
///
/// 1. The input of a LIMIT is planned as usual. If its first row comes late, it is planned a second time.
/// 2. That plan passes the first keys of a sort, or a key of a grouping, down through projections, DISTINCT and GROUP BY,
///    and asks an index for their order.
/// 3. Sorts and aggregates above that index get the presorted keys as `left_keys`, and return rows whenever these change.
/// 4. The plan that returns the wanted rows sooner stays.
///
/// Without a LIMIT, an aggregate is presorted only if it has many groups, and its scan has their order anyway.
#pragma once

#include <phantomdb/plan/cost_planner.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::plan::detail {

class presorted_planner final : public cost_planner {
public:
    using cost_planner::cost_planner;

private:
    using key_list = array_view<query::sort_key>;

    static constexpr double noticeable_ns = 20'000;
    static constexpr std::size_t max_keys = 8;

    /// Such an aggregate keeps its estimated cost, so this choice changes no other part of the plan.
    node add(plan_node p) override {
        constexpr double many_groups = 20'000;
        node const added = cost_planner::add(p);
        if (p.kind != operator_kind::aggregate || p.left_keys.count != 0 || rows_of(added) < many_groups) return added;
        array_view<node> const keys = q.list(rel(p.relation).expressions);
        plan_node const& scan = at(at(p.left).kind == operator_kind::filter ? at(p.left).left : p.left);
        if (keys.size() == 1 && scan.kind == operator_kind::table_scan &&
            !tables[rel(scan.relation).table].is_partitioned && comes_ordered(p.left, {query::sort_key{keys[0]}}))
            out.nodes[added].left_keys = out.add_list(growing_array<node>(keys));
        return added;
    }

    node plan_limited(node input) override {
        node const usual = plan_relation(input, {});
        if (!hurried || is_second_plan_ || startup_of(usual) < noticeable_ns || reads_common_table(input)) return usual;
        is_second_plan_ = true;  // Otherwise each nested LIMIT would double the planning time.
        node const presorted = plan_in_order(input, {});
        is_second_plan_ = false;
        if (presorted == none) return usual;
        return cost_until_limit(presorted) * uneven_spread < cost_until_limit(usual) ? presorted : usual;
    }

    double cost_until_limit(node p) const {
        return startup_of(p) + (cost_of(p) - startup_of(p)) * wanted_share(rows_of(p));
    }

    /// Only the first plan of a CTE is charged for it, so the two costs could not be compared.
    bool reads_common_table(node number) const {
        bool reads = false;
        for_each_relation(q, number, [&](relation const& r) { reads = reads || r.kind == relation_kind::common; });
        return reads;
    }

    /// Returns a plan whose rows come from an index in the order of `keys`, or none. Without keys, the topmost sort or
    /// grouping chooses them.
    node plan_in_order(node number, key_list keys) {
        if (stack_left() < std::size_t{128} << 10) return none;
        relation const& r = rel(number);
        switch (r.kind) {
            case relation_kind::table:
            case relation_kind::join: return scan_in_order(number, keys);
            case relation_kind::filter: {
                if (is_filtered_block(number)) return scan_in_order(number, keys);
                node const input = plan_in_order(r.left, keys);
                return input == none ? none : filtered(input, conjuncts_of(q, r.expressions));
            }
            case relation_kind::project: {
                auto const inner = keys_below(r, keys);
                return inner ? placed_over(number, plan_in_order(r.left, *inner)) : none;
            }
            case relation_kind::distinct: return placed_over(number, plan_in_order(r.left, keys));
            // A lock may return a newer version of a row, which is out of order.
            case relation_kind::lock_rows: return keys.empty() ? placed_over(number, plan_in_order(r.left, {})) : none;
            case relation_kind::sort: return keys.empty() ? sort_incrementally(number) : none;
            case relation_kind::aggregate: return group_in_order(number, keys);
            default: return none;
        }
    }

    bool is_filtered_block(node number) const {
        while (rel(number).kind == relation_kind::filter) number = rel(number).left;
        return rel(number).kind == relation_kind::table || rel(number).kind == relation_kind::join;
    }

    /// Translates columns of a projection or of a grouping's keys to the expressions that compute them.
    std::optional<growing_array<query::sort_key>> keys_below(relation const& r, key_list keys) const {
        growing_array<query::sort_key> inner(keys);
        for (query::sort_key& key : inner) {
            expression const& e = q.expressions[without_relabels(q, key.expression)];
            if (e.kind != expression_kind::column || e.source != r.source || e.column >= r.expressions.count)
                return std::nullopt;
            key.expression = q.list(r.expressions)[e.column];
        }
        return inner;
    }

    node sort_incrementally(node number) {
        key_list const keys = q.keys(rel(number).sort);
        for (std::size_t count = std::min(keys.size(), max_keys); count > 0; --count) {
            node const input = plan_in_order(rel(number).left, keys.first(count));
            if (input == none) continue;
            return count == keys.size() ? input : over_presorted(operator_kind::sort, number, input, keys.first(count));
        }
        return none;
    }

    node group_in_order(node number, key_list keys) {
        relation const& r = rel(number);
        auto const group_by = [&](key_list inner) {
            node const input = plan_in_order(r.left, inner);
            return input == none ? none : over_presorted(operator_kind::aggregate, number, input, inner);
        };
        if (!keys.empty()) {
            auto const inner = keys_below(r, keys);
            return inner ? group_by(*inner) : none;
        }
        array_view<node> const group_keys = q.list(r.expressions);
        for (node const key : group_keys.first(std::min(group_keys.size(), max_keys))) {
            if (node const p = group_by({query::sort_key{key}}); p != none) return p;
        }
        return none;
    }

    node scan_in_order(node number, key_list keys) {
        if (keys.empty() || !may_have_order(number, keys)) return none;
        key_list const outer_order = std::exchange(wanted_order, keys);
        node const p = plan_relation(number, {});
        wanted_order = outer_order;
        // A key that is in order both ways is fixed by an equality, and never changes.
        growing_array<query::sort_key> reversed(keys);
        for (query::sort_key& key : reversed) key = {key.expression, !key.descending, !key.nulls_first};
        return comes_ordered(p, keys) && !comes_ordered(p, reversed) ? p : none;
    }

    /// Whether one table has all keys in its indexes. This test saves most second searches for a join order.
    bool may_have_order(node number, key_list keys) const {
        bool is_possible = false;
        for_each_relation(q, number, [&](relation const& r) {
            auto const is_key = [&](query::sort_key const& key) { return is_indexed(r, key.expression); };
            is_possible = is_possible || (r.kind == relation_kind::table && holds_for_all(keys, is_key));
        });
        return is_possible;
    }

    bool is_indexed(relation const& table, node key) const {
        node const column = key_column(q, key, table.source, tables[table.table].expressions);
        return holds_for_any(tables[table.table].indexes, [&](index_facts const& index) {
            if (!index.search_keys.empty()) return q.expressions[key].kind == expression_kind::call;
            return std::ranges::count(index.columns, column) != 0;
        });
    }

    node placed_over(node number, node input) {
        return input == none ? none : add({.kind = kind_of(rel(number).kind), .relation = number, .left = input});
    }

    /// The first row comes after the first run of equal keys.
    node over_presorted(operator_kind kind, node number, node input, key_list keys) {
        growing_array<node> expressions;
        for (query::sort_key const& key : keys) expressions.push_back(key.expression);
        node const p = add({.kind = kind, .relation = number, .left = input, .left_keys = out.add_list(expressions)});
        double const runs = larger(lesser(estimate.distinct_together(expressions), rows_of(input)), 1);
        return priced(p, rows_of(p), startup_of(input) + (cost_of(p) - startup_of(input)) / runs, cost_of(p));
    }

    bool is_second_plan_ = false;
};

}  // namespace phantomdb::plan::detail
