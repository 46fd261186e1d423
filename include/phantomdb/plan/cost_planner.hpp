/// @file Defines `make_cheapest_plan`: the planner where tables have statistics. It runs inside the compiler, too.
///
/// 1. Joins and filters become a `join_graph`. Each leaf is planned by itself; for a table, also in the wanted order and as a lookup.
/// 2. `join_search` finds the cheapest tree, and the cheapest one that gives the first rows, or rows in order. Where a `join_probe` then
///    measures joins, it searches once more.
/// 3. The better of the two, with the sort that the first would need, becomes operators.
///
/// Full, lateral and domain joins keep their sides where they are.
#pragma once

#include <phantomdb/plan/cheapest_access.hpp>
#include <phantomdb/plan/join_order.hpp>
#include <phantomdb/plan/operator_prices.hpp>

namespace phantomdb::plan {

struct planner_options {
    std::size_t budget = 200;  ///< pairs that the search over one tree of joins may try
    double wanted_share = 1;   ///< of the result
    bool may_mirror = false;   ///< whoever runs the plan has mirrored hash joins
    join_probe* probe = nullptr;
    bool locks_lazily = false;  ///< the executor locks a row only when it is asked for
};

namespace detail {

class cost_planner : public pricing_planner {
public:
    constexpr cost_planner(query_view query, array_view<table_facts> facts, planner_options options)
        : pricing_planner(query, facts, options.wanted_share), options_(options), coverage_(query) {
        trusts_outer_order = true;
        locks_lazily = options.locks_lazily;
    }

protected:
    /// Wanted rows are rarely spread as evenly over a scan as a driven plan hopes.
    static constexpr double uneven_spread = 2;

private:
    struct leaf_plans {
        node cheapest = none, driven = none;
    };
    struct searched_block {
        join_graph const& graph;
        join_sizes const& sizes;
        join_search const& search;
        array_view<leaf_plans> leaves;
    };

    constexpr node plan_block(node number, growing_array<node> const& above) override {
        join_graph const graph(q, number, above);
        growing_array<leaf_plans> plans;
        growing_array<leaf_prices> prices;
        growing_array<double> leaf_rows, edge_costs;
        for (std::size_t i = 0; i < graph.leaves.size(); ++i) {
            plans.push_back(plans_of(graph, graph.leaves[i]));
            leaf_rows.push_back(rows_of(plans[i].cheapest));
            prices.push_back(
                {leaf_rows[i], as_choice(plans[i].cheapest), as_choice(plans[i].driven), lookups(graph, i)});
        }
        if (plans.size() == 1) {
            return prefers_driven(leaf_rows[0], prices[0].cheapest, prices[0].driven) ? plans[0].driven
                                                                                      : plans[0].cheapest;
        }
        for (join_edge const& edge : graph.edges) edge_costs.push_back(costs::condition + cost_per_row(edge.conjunct));
        join_sizes sizes(q, estimate, graph, leaf_rows);
        // Of three tables, statistics mostly tell which two to join first.
        for (bool may_measure = options_.probe != nullptr && plans.size() > 3;; may_measure = false) {
            double const share = driven_share(sizes.rows(graph.all()));
            join_search const search(graph, sizes, prices, edge_costs, {options_.budget, share, options_.may_mirror});
            auto const& all = search.best(graph.all());
            bool const driven = prefers_driven(all.rows, all.cheapest, all.driven);
            if (may_measure) {
                growing_array<node> scans;
                for (leaf_plans const& one : plans) scans.push_back(with_all_columns(one.cheapest));
                double const cost = driven ? all.driven.cost_of(share) : all.cheapest.cost;
                sizes.correct(options_.probe->measure(q, graph, out.view(), scans, cost));
                if (!sizes.corrections().empty()) continue;
            }
            return build({graph, sizes, search, plans}, graph.all(), driven);
        }
    }

    /// A `join_probe` tests all predicates of a leaf itself, so it needs the columns of those that the index decides.
    constexpr node with_all_columns(node leaf_plan) {
        plan_node copy = at(leaf_plan);
        if (copy.reads_columns()) copy.index = none;
        return std::exchange(copy.is_index_only, false) ? out.add(copy) : leaf_plan;
    }

    constexpr double cost_per_row(node conjunct) { return subquery_cost(conjunct, 1) - subquery_cost(conjunct, 0); }
    constexpr double driven_share(double rows) const { return lesser(wanted_share(rows) * uneven_spread, 1); }

    constexpr bool prefers_driven(double rows, join_choice const& cheapest, join_choice const& driven) const {
        if (driven.method == join_method::absent) return false;
        // A cursor may be read to its end after all, and then should not take many times as long.
        double const sending = rows * costs::seek + (wanted_order.empty() ? 0 : costs::sort(rows, rows));
        if (hurried && limiting == none && driven.cost > 3 * (cheapest.cost + sending)) return false;
        double const other =
            wanted_order.empty() ? cheapest.cost_of(driven_share(rows)) : cheapest.cost + sort_cost(wanted_order, rows);
        return driven.cost_of(driven_share(rows)) < other;
    }

    constexpr join_choice as_choice(node p) const {
        return {p == none ? join_method::absent : join_method::leaf, startup_of(p), cost_of(p)};
    }

    constexpr bool is_below_top_k_sort() const {
        if (!hurried || limiting < 0 || rel(limiting).with_ties || wanted_order.empty()) return false;
        node below = rel(limiting).left;
        while (rel(below).kind == relation_kind::project) below = rel(below).left;
        return rel(below).kind == relation_kind::sort;
    }

    constexpr bool has_vector_distance(node number) const {
        expression const& e = q.expressions[number];
        return (e.kind == expression_kind::call && is_vector_distance(e.function)) ||
               holds_for_any(q.list(e.arguments), [&](node operand) { return has_vector_distance(operand); });
    }

    constexpr void weigh_vector_index(table_facts const& table, leaf_plans const& plans) {
        plan_node const &exact = at(plans.cheapest), &search = at(plans.driven);
        // A typed plan serves tables of all sizes, so it takes the index unless another one has more equalities.
        if (!table.has_run_time_scans && exact.any_of == none && exact.equal.count < search.equal.count)
            priced(plans.driven, rows_of(plans.driven), 0, 1);
        // A scan reads a vector that is stored apart from its row even if the filter rejects the row.
        constexpr double inline_bytes = 2000, read_apart = 2500;
        search_step const order = step_at(out.view().list(search.search), 0);
        auto const type = static_cast<type_id>(order.key_type);
        double const element_bytes = type == type_id::vector ? 4 : type == type_id::halfvec ? 2 : 0;
        double extra = element_bytes * order.key_modifier > inline_bytes ? read_apart : 0;
        // A threshold on the distance makes it measure every row, too.
        if (holds_for_any(out.view().list(exact.filter), [&](node c) { return has_vector_distance(c); }))
            extra += 2 * costs::measured_vector;
        double const read_rows = exact.access == access::full ? estimates::rows_of(table) : rows_of(plans.cheapest);
        priced(plans.cheapest, rows_of(plans.cheapest), startup_of(plans.cheapest),
               cost_of(plans.cheapest) + read_rows * extra);
    }

    constexpr leaf_plans plans_of(join_graph const& graph, join_leaf const& side) {
        relation const& r = rel(side.relation);
        leaf_plans plans;
        if (r.kind != relation_kind::table) {
            plans.cheapest = plan_whole(side.relation, side.filters);
        } else {
            access_paths const paths(q, estimate, tables[r.table], r.source, side.filters, graph.sources, false,
                                     &coverage_);
            plans.cheapest = priced_scan(side.relation, *paths.cheapest());
            bool is_own_order = !wanted_order.empty();
            for (auto const& key : wanted_order)
                is_own_order = is_own_order && uses(q, key.expression).within(side.sources);
            // A vector index serves the first key of a top-k sort, whatever the other keys are.
            bool const is_top_k = is_below_top_k_sort();
            auto const is_vector_index = [](index_facts const& index) { return index.is_vector; };
            if (is_own_order || (is_top_k && holds_for_any(tables[r.table].indexes, is_vector_index))) {
                auto const ordered = paths.cheapest(wanted_order);
                if (ordered && (ordered->choice.kind == access::candidates ? is_top_k : is_own_order))
                    plans.driven = priced_scan(side.relation, *ordered);
            }
        }
        if (plans.driven != none && at(plans.driven).access == access::candidates)
            weigh_vector_index(tables[r.table], plans);
        if (hurried && wanted_order.empty()) plans.driven = plans.cheapest;
        return plans;
    }

    constexpr node priced_scan(node table, priced_access const& path) {
        double const call = tables[rel(table).table].distance;
        double startup = costs::seek + call, cost = path.cost + call, rows = path.choice.rows;
        if (path.choice.kind == access::candidates) {
            // It scans a tenth of the codes of a small table, and more if few rows pass the filter.
            double const codes = lesser(path.choice.visited / 10, 10'000) * path.choice.visited / rows;
            double const search = costs::vector_search + costs::scanned_code * lesser(codes, path.choice.visited);
            startup += search;
            cost += search + rows * costs::measured_vector;
        }
        // From the last conjunct back: each one sees the rows that those before it have left.
        for (std::size_t i = path.choice.residual.size(); i-- > 0;) {
            node const c = path.choice.residual[i];
            if (!has_subquery(q, c)) continue;
            rows = lesser(rows / larger(estimate.share(c), 1e-9), path.choice.visited);
            startup += subquery_cost(c, 0);
            cost += subquery_cost(c, rows);
        }
        growing_array<node> bounds{path.choice.lower.expression, path.choice.upper.expression, path.choice.any_of};
        bounds.append(path.choice.equal);
        for (node bound : bounds) {
            double const once = bound == none ? 0 : subquery_cost(bound, 1);
            startup += once;
            cost += once;
        }
        return priced(scan(table, path.choice), path.choice.rows, startup, cost);
    }

    /// The cheapest way into the table `target` under its filters and `conditions`, with the columns of `bound_by` at hand.
    constexpr priced_access lookup(join_graph const& graph, join_leaf const& target, array_view<node> conditions,
                                   leaf_set bound_by) {
        growing_array<node> conjuncts = target.filters;
        conjuncts.append(conditions);
        source_set unbound = graph.sources;
        for (leaf_set rest = bound_by; rest != 0; rest &= rest - 1)
            unbound.remove(graph.leaves[first_of(rest)].sources);
        relation const& r = rel(target.relation);
        return *access_paths(q, estimate, tables[r.table], r.source, conjuncts, unbound, true, &coverage_).cheapest();
    }

    /// Lookups of a leaf by each of its neighbours, and by two or all of them for keys of several columns.
    constexpr growing_array<lookup_price> lookups(join_graph const& graph, std::size_t number) {
        join_leaf const& target = graph.leaves[number];
        growing_array<lookup_price> prices;
        if (rel(target.relation).kind != relation_kind::table || target.neighbours == 0) return prices;
        std::size_t widest = 0;
        for (index_facts const& index : tables[rel(target.relation).table].indexes) {
            if (index.columns.size() > widest) widest = index.columns.size();
            if (index.search_keys.size() > widest) widest = index.search_keys.size();
        }
        if (widest == 0) return prices;
        double const distance = tables[rel(target.relation).table].distance;
        double filtering = 0;
        for (node c : target.filters) filtering += cost_per_row(c);
        auto const price = [&](leaf_set known, leaf_set owner) {
            check_cancelled();
            growing_array<node> conditions;
            for (join_edge const& edge : graph.edges) {
                bool const is_known = is_within(edge.leaves, known | only(number)) && (edge.leaves & only(number)) != 0;
                if (is_known && edge.owner == owner) conditions.push_back(edge.conjunct);
            }
            priced_access const path = lookup(graph, target, conditions, known);
            leaf_set bound_by = 0;
            for (node e : path.choice.equal) bound_by |= graph.leaves_of(e);
            for (node e : {path.choice.lower.expression, path.choice.upper.expression}) {
                if (e != none) bound_by |= graph.leaves_of(e);
            }
            if (path.choice.any_of != none) bound_by |= graph.leaves_of(path.choice.any_of) & ~only(number);
            // Plain lookups share their calls (exec/vector/read_ahead.hpp), but each still has to be sent and kept.
            double const call = path.choice.any_of == none && !uses_method(path.choice.kind) ? distance / 16 : distance;
            if (bound_by != 0)
                prices.push_back({bound_by, path.cost + call + path.choice.visited * filtering, path.choice.visited});
        };
        if (target.kind != join_kind::inner) return price(target.required, only(number)), prices;
        int const count = std::popcount(target.neighbours);
        for (leaf_set rest = target.neighbours; rest != 0; rest &= rest - 1) {
            leaf_set const one = only(first_of(rest));
            price(one, graph.kind_of(one) == join_kind::semi ? one : 0);
            if (widest < 2 || count < 3 || count > 8) continue;
            for (leaf_set others = rest & ~one; others != 0; others &= others - 1)
                price(one | only(first_of(others)), 0);
        }
        if (count > 1) price(target.neighbours, 0);
        return prices;
    }

    /// The operators of the join that the search has chosen for `set`.
    constexpr node build(searched_block const& block, leaf_set set, bool driven) {
        join_graph const& graph = block.graph;
        auto const& entry = block.search.best(set);
        join_choice const& choice = driven ? entry.driven : entry.cheapest;
        if (choice.method == join_method::leaf) {
            return driven ? block.leaves[first_of(set)].driven : block.leaves[first_of(set)].cheapest;
        }
        plan_node join;
        join.join = graph.kind_of(choice.right);
        equal_columns equal(graph.columns.size());
        for (join_edge const& edge : graph.edges) {
            bool const is_decided = is_within(edge.leaves, choice.left) || is_within(edge.leaves, choice.right);
            if (is_decided && edge.columns[0] != none) equal.unite(edge.columns[0], edge.columns[1]);
        }
        growing_array<node> conditions, left_keys, right_keys, rest, above;
        for (join_edge const& edge : graph.edges) {
            if (!graph.is_due(edge, choice.left, choice.right)) continue;
            if (join.join != join_kind::inner && edge.owner == 0) {
                above.push_back(edge.conjunct);
                continue;
            }
            conditions.push_back(edge.conjunct);
            if (!edge.is_key(choice.left, choice.right)) {
                rest.push_back(edge.conjunct);
            } else if (edge.columns[0] == none || equal.unite(edge.columns[0], edge.columns[1])) {
                left_keys.push_back(edge.key_of(choice.left));
                right_keys.push_back(edge.key_of(choice.right));
            }
        }
        if (choice.method == join_method::lookup || choice.method == join_method::reverse_lookup) {
            bool const is_reverse = choice.method == join_method::reverse_lookup;
            join.kind = operator_kind::lookup_join;
            join.left = build(block, is_reverse ? choice.right : choice.left, driven);
            join_leaf const& target = graph.leaves[first_of(is_reverse ? choice.left : choice.right)];
            join.right = priced_scan(target.relation, lookup(graph, target, conditions, choice.bound_by));
            if (is_reverse) {
                join.join = join_kind::inner;
                join.left = one_of_each(join.left, right_keys, block.sizes.keys(first_of(choice.right)));
            }
        } else {
            join.kind = left_keys.empty() ? operator_kind::loop_join : operator_kind::hash_join;
            join.mirrored = choice.method == join_method::mirrored_hash;
            join.left = build(block, join.mirrored ? choice.right : choice.left, driven);
            join.right = build(block, join.mirrored ? choice.left : choice.right, false);
            join.left_keys = out.add_list(join.mirrored ? right_keys : left_keys);
            join.right_keys = out.add_list(join.mirrored ? left_keys : right_keys);
            join.filter = out.add_list(rest);
        }
        double const rows = above.empty() ? entry.rows : larger(entry.rows, block.search.best(choice.left).rows);
        node const joined = priced(out.add(join), rows, choice.startup, choice.cost);
        return priced(filtered(joined, above), entry.rows, choice.startup, choice.cost);
    }

    constexpr node one_of_each(node input, growing_array<node> const& keys, double rows) {
        plan_node unique;
        unique.kind = operator_kind::distinct;
        unique.left = input;
        unique.left_keys = out.add_list(keys);
        return priced(out.add(unique), rows, startup_of(input), cost_of(input) + rows_of(input) * costs::grouped_row);
    }

    constexpr node plan_outer(node number, growing_array<node> conjuncts) override {
        relation const& r = rel(number);
        if (is_movable_join(r)) return plan_block(number, conjuncts);
        bool const is_right = r.join == join_kind::right_outer, is_full = r.join == join_kind::full_outer;
        node const left = is_right ? r.right : r.left, right = is_right ? r.left : r.right;
        source_set left_sources = visible(q, left);
        source_set const right_sources = visible(q, right);
        if (r.source != none) left_sources.add(r.source);
        growing_array<node> above, into_left, into_right, conditions;
        for (node c : conjuncts) {
            (is_full || is_volatile(q, c) || uses(q, c).touches(right_sources) ? above : into_left).push_back(c);
        }
        for (node c : conjuncts_of(q, r.expressions)) {
            (is_full || uses(q, c).touches(left_sources) ? conditions : into_right).push_back(c);
        }
        plan_node join;
        join.join = is_right ? join_kind::left_outer : r.join;
        if (join.join == join_kind::inner) {
            conditions.append(above);
            above.clear();
        }
        bool const has_domain = r.detail != none;
        join.left = is_full || has_domain ? plan_whole(left, into_left) : plan_relation(left, into_left);
        if (has_domain) {
            double const values = estimate.distinct_together(q.list(r.partition).subspan(1));
            domains.push_back({r.detail, lesser(rows_of(join.left), values)});
            estimate.note_rows(r.source, domains.back().rows);
        }
        join.right = plan_whole(right, into_right);
        step parts;
        // With one left row nothing is gained by keeping the right side, and a cursor may never ask for all of it.
        bool const is_alone = rel(left).kind == relation_kind::nothing && !has_domain && !is_full;
        if (r.lateral && (is_alone || r.all || uses_of_relation(q, right).touches(left_sources))) {
            join.kind = operator_kind::apply_join;
            join.relation = right;
            parts.rest = conditions;
        } else {
            split_keys(conditions, left_sources, right_sources, parts);
            join.kind = parts.left_keys.empty() ? operator_kind::loop_join : operator_kind::hash_join;
            join.relation = number;
        }
        join.left_keys = out.add_list(parts.left_keys);
        join.right_keys = out.add_list(parts.right_keys);
        join.filter = out.add_list(parts.rest);
        return filtered(priced_fixed_join(join, conditions, has_domain), above);
    }

    constexpr node priced_fixed_join(plan_node const& join, array_view<node> conditions, bool has_domain) {
        double const left = rows_of(join.left), right = rows_of(join.right);
        double rows = left * right, pairs = rows, each = costs::joined_row, before = 0;
        growing_array<node> const tests(out.view().list(join.filter));
        for (node c : conditions) {
            rows *= estimate.share(c);
            if (contains(tests, c)) each += cost_per_row(c);
            else pairs *= estimate.share(c);
        }
        double during = pairs * each;
        for (node key : growing_array<node>(out.view().list(join.left_keys))) during += left * cost_per_row(key);
        for (node key : growing_array<node>(out.view().list(join.right_keys))) before += right * cost_per_row(key);
        if (join.kind == operator_kind::apply_join) during += left * (costs::subquery_run + cost_of(join.right));
        else before += cost_of(join.right) + (has_domain ? 2 * left + right : right) * costs::hashed_row;
        if (join.join == join_kind::single) rows = left;
        if (join.join == join_kind::left_outer) rows = larger(rows, left);
        if (join.join == join_kind::full_outer) rows = larger(rows, larger(left, right));
        return priced(out.add(join), rows, before + (has_domain ? cost_of(join.left) : startup_of(join.left)),
                      cost_of(join.left) + before + during);
    }

    planner_options options_;
    index_coverage coverage_;
};

}  // namespace detail

/// Chooses the operators that are expected to take least time. `tables` holds the facts of each table of the statement, by `relation::table`.
///
/// Deterministic; usable in constant expressions; can be cancelled. Time: the budget bounds the search over each tree of joins.
constexpr plan make_cheapest_plan(query_view query, array_view<table_facts> tables, planner_options options = {}) {
    return detail::cost_planner(query, tables, options).make();
}

}  // namespace phantomdb::plan
