/// @file Defines `pricing_planner`: a `planner` that knows rows and nanoseconds of all operators but scans and joins.
#pragma once

#include <phantomdb/plan/costs.hpp>
#include <phantomdb/plan/estimates.hpp>
#include <phantomdb/plan/guided_scan.hpp>
#include <phantomdb/plan/planner.hpp>

namespace phantomdb::plan::detail {

/// The base of `cost_planner`.
class pricing_planner : public planner {
protected:
    constexpr pricing_planner(query_view query, array_view<table_facts> facts, double result_share)
        : planner(query, facts), estimate(query, facts), result_share_(result_share) {
        hurried = result_share < 1;
    }

    struct domain_size {
        node detail = none;
        double rows = 0;
    };

    estimates estimate;
    growing_array<domain_size> domains;  ///< of the domain joins met so far

    constexpr double rows_of(node p) const { return p == none ? 0 : static_cast<double>(at(p).rows); }
    constexpr double cost_of(node p) const { return p == none ? 0 : static_cast<double>(at(p).cost); }
    constexpr double startup_of(node p) const { return p == none ? 0 : static_cast<double>(at(p).startup); }

    constexpr node priced(node p, double rows, double startup, double cost) {
        constexpr double most = 1e18;
        out.nodes[p].rows = static_cast<std::int64_t>(lesser(larger(rows, 1) + 0.5, most));
        out.nodes[p].startup = static_cast<std::int64_t>(lesser(lesser(startup, cost), most));
        out.nodes[p].cost = static_cast<std::int64_t>(lesser(cost, most));
        return p;
    }

    /// Which share of `rows` the operators above will ask for.
    constexpr double wanted_share(double rows) const {
        if (!hurried) return 1;
        if (limiting == none) return result_share_;
        return lesser((limiting == first_row ? 1 : rows_asked(rel(limiting))) / larger(rows, 1), 1);
    }

    /// Includes the BM25 scores and vector distances among the keys, which cost far more than sorting by them.
    constexpr double sort_cost(array_view<query::sort_key> keys, double rows) const {
        double cost = costs::sort(rows, rows * wanted_share(rows));
        for (query::sort_key const& key : keys) {
            expression const& e = q.expressions[key.expression];
            if (e.kind == expression_kind::call && e.function == function_id::bm25_score)
                cost += rows * costs::scored_text;
            if (e.kind == expression_kind::call && is_vector_distance(e.function))
                cost += rows * costs::measured_vector;
        }
        return cost;
    }

    /// Plans a relation of which all rows are wanted, in no order.
    constexpr node plan_whole(node number, growing_array<node> const& conjuncts) {
        auto const order = std::exchange(wanted_order, {});
        bool const hurry = std::exchange(hurried, false);
        node const planned = plan_relation(number, conjuncts);
        wanted_order = order;
        hurried = hurry;
        return planned;
    }

    /// What the subqueries in an expression cost for `rows` rows.
    constexpr double subquery_cost(node number, double rows) {
        expression const& e = q.expressions[number];
        double cost = 0;
        for_each_operand(q, e, [&](node operand) { cost += subquery_cost(operand, rows); });
        if (e.relation == none) return cost;
        bool const tests = e.kind == expression_kind::exists;
        auto const order = std::exchange(wanted_order, {});
        bool const hurry = std::exchange(hurried, tests);
        node const limit = std::exchange(limiting, first_row);
        node const p = plan_subquery(e.relation);
        wanted_order = order;
        hurried = hurry;
        limiting = limit;
        // A test that finds nothing reads everything, and some do.
        double const share = tests ? larger(lesser(first_batch / rows_of(p), 1), 0.1) : 1;
        double const run = costs::subquery_run + startup_of(p) + (cost_of(p) - startup_of(p)) * share;
        return cost + run * (uses_of_relation(q, e.relation).empty() ? 1 : rows);
    }

    constexpr node add(plan_node p) override {
        double const input = rows_of(p.left);
        double rows = input, startup = startup_of(p.left), cost = cost_of(p.left) + cost_of(p.right);
        if (p.kind == operator_kind::filter) {
            for (node c : growing_array<node>(out.view().list(p.filter))) {
                cost += rows * costs::condition + subquery_cost(c, rows);
                rows = larger(rows * estimate.share(c), 1);
            }
            if (at(p.left).kind == operator_kind::common)
                rows = input * estimate.share_of_common_table(at(p.left).relation, out.view().list(p.filter));
            return priced(out.add(p), rows, startup, cost);
        }
        relation const& r = rel(p.relation);
        for_each_expression(q, query::without_recheck(r), [&](node e) {
            if (r.kind != relation_kind::limit) cost += input * costs::condition + subquery_cost(e, larger(input, 1));
        });
        switch (r.kind) {
            case relation_kind::values: rows = r.width == 0 ? 1 : r.expressions.count / r.width; break;
            case relation_kind::function_scan: rows = r.detail > 0 ? r.detail : 100; break;
            case relation_kind::working:
                rows = 100;
                for (domain_size const& domain : domains) rows = domain.detail == r.detail ? domain.rows : rows;
                break;
            case relation_kind::common:
                rows = static_cast<double>(p.rows);
                if (!paid_.again(r)) startup = cost = cost_of(plan_subquery(r.left));
                break;
            case relation_kind::aggregate:
                rows = lesser(input, estimate.distinct_together(q.list(r.expressions)));
                if (r.expressions.count != 0) cost += input * costs::grouped_row * costs::cache_penalty(rows);
                startup = cost += rows * costs::hashed_row;
                break;
            case relation_kind::distinct: {
                bool const by_all = r.expressions.count == 0;
                if (!by_all || rel(r.left).kind == relation_kind::project) {
                    rows = lesser(input, estimate.distinct_together(q.list((by_all ? rel(r.left) : r).expressions)));
                }
                cost += input * costs::grouped_row;
                break;
            }
            case relation_kind::set_operation:
                if (r.set == query::set_kind::union_) rows += rows_of(p.right);
                if (r.set != query::set_kind::union_) startup += cost_of(p.right);
                if (!r.all || r.set != query::set_kind::union_) cost += (input + rows_of(p.right)) * costs::grouped_row;
                break;
            case relation_kind::recursive:
                rows += assumed_rounds * rows_of(p.right);
                cost += (assumed_rounds - 1) * cost_of(p.right);
                break;
            case relation_kind::window: startup = cost += costs::sort(input, input) + input * costs::hashed_row; break;
            case relation_kind::sort:
                cost += sort_cost(q.keys(r.sort), input);
                if (candidate_scan(q, out.view(), p) != none) cost = startup + (cost - startup) * wanted_share(input);
                startup = cost;
                break;
            case relation_kind::limit:
                if (r.limit != none) rows = lesser(input, rows_asked(r));
                cost = startup + (cost - startup) * lesser(larger(rows, first_batch) / input, 1);
                if (literal_count(q, r.limit) >= 0) rows = lesser(rows, static_cast<double>(literal_count(q, r.limit)));
                break;
            default: break;
        }
        if (p.left == none) cost += rows * costs::scanned_row;
        if (r.source != none) estimate.note_rows(r.source, larger(rows, 1));
        return priced(out.add(p), rows, startup, cost);
    }

private:
    static constexpr node first_row = -2;  ///< in place of a limit relation: EXISTS
    static constexpr double assumed_rounds = 10, assumed_count = 50;
    static constexpr double first_batch = 4;  ///< rows that a scan reads even if one is wanted

    /// LIMIT and OFFSET together.
    constexpr double rows_asked(relation const& limit) const {
        double rows = 0;
        for (node count : {limit.limit, limit.offset}) {
            if (count == none) continue;
            rows += literal_count(q, count) >= 0 ? static_cast<double>(literal_count(q, count)) : assumed_count;
        }
        return rows;
    }

    double result_share_;
    common_tables_seen paid_;
};

}  // namespace phantomdb::plan::detail
