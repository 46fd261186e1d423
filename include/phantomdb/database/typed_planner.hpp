/// @file Defines how the compiler chooses the plan of a typed query.
///
/// 1. A simple query over one or two tables is planned by rule, which is quick.
/// 2. Any other query gets SQL's rewrites, and is planned by costs.
/// 3. Programs assert what the rules give (database/planned.hpp). So a plan by rule that reads no whole table stays, and
///    so does one whose named indexes or first access path the other plan would lose.
#pragma once

#include <phantomdb/database/typed_facts.hpp>
#include <phantomdb/plan/cost_planner.hpp>
#include <phantomdb/plan/typed_rewrites.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::detail {

inline constexpr plan::planner_options typed_planner_options{.may_mirror = true, .locks_lazily = true};

/// The plan without rewrites: by rule, or by costs if the tables state facts.
constexpr plan::plan basic_plan(query::query_view const& q, typed_facts const& facts) {
    if (facts.is_stated) return plan::make_cheapest_plan(q, facts.tables);
    return plan::make_plan(q, facts.tables);
}

constexpr std::string_view index_name(query::query_view const& q, array_view<table_shape const*> tables,
                                      plan::plan_node const& step) {
    if (step.kind != plan::operator_kind::table_scan || step.index == plan::none) return {};
    return tables[q.relations[step.relation].table]->keys[step.index].name;
}

/// A query with its plan.
struct planned_query {
    query::query_builder ir;
    plan::plan plan;
};

/// Whether every assertion that protects an index in `basic` also holds for `other`.
constexpr bool keeps_indexes(query::query_view const& q, plan::plan const& basic, query::query_view const& other_query,
                             plan::plan const& other, array_view<table_shape const*> tables) {
    for (plan::plan_node const& step : basic.nodes) {
        std::string_view const name = index_name(q, tables, step);
        auto const uses_it = [&](plan::plan_node const& scan) { return index_name(other_query, tables, scan) == name; };
        if (!name.empty() && !holds_for_any(other.nodes, uses_it)) return false;
    }
    plan::node const first = basic.view().first_scan(basic.root), other_first = other.view().first_scan(other.root);
    if (first == plan::none || basic.nodes[first].access == plan::access::full) return true;
    return other_first != plan::none && other.nodes[other_first].access == basic.nodes[first].access &&
           index_name(other_query, tables, other.nodes[other_first]) == index_name(q, tables, basic.nodes[first]);
}

/// Returns false if the plan by rule can only begin with a full scan and has no named index, so that nothing protects it.
constexpr bool may_use_index(query::query_view const& q, array_view<table_shape const*> tables) {
    if (holds_for_any(
            tables, [](table_shape const* table) { return table->keys.size() > (table->has_primary_key() ? 1U : 0U); }))
        return true;
    for (query::relation const& r : q.relations) {
        if (r.kind == query::relation_kind::values) return true;
        if (r.kind != query::relation_kind::filter && r.kind != query::relation_kind::join) continue;
        for (query::node const c : q.list(r.expressions)) {
            if (plan::comparison_of(q, q.expressions[c]) == plan::comparison::no) continue;
            for (query::node const side : {0, 1}) {
                array_view<query::node> const sides = q.list(q.expressions[c].arguments);
                query::expression const& e = q.expressions[plan::without_relabels(q, sides[side])];
                query::node const home =
                    e.kind == query::expression_kind::column ? q.sources[e.source].relation : query::none;
                if (home == query::none || q.relations[home].kind != query::relation_kind::table) continue;
                table_shape const& table = *tables[q.relations[home].table];
                if (table.has_primary_key() && table.keys[0].columns[0] == e.column &&
                    plan::uses(q, sides[1 - side]).empty())
                    return true;
            }
        }
    }
    return false;
}

/// Step 1. The rules know no sizes, so the planner by costs gets a join in which they would hash the larger table.
constexpr plan::plan plan_simple_query(query::query_view const& q, typed_facts& facts,
                                       array_view<table_shape const*> tables) {
    plan::plan basic = basic_plan(q, facts);
    for (plan::plan_node const& join : basic.nodes) {
        if (join.kind != plan::operator_kind::hash_join || facts.is_stated || tables.size() != 2) continue;
        plan::plan_node const& hashed = basic.nodes[join.right];
        if (hashed.access != plan::access::full) continue;
        facts.complete(q);
        query::node const table = q.relations[hashed.relation].table;
        if (facts.tables[table].rows <= facts.tables[1 - table].rows) break;
        plan::plan cheapest = plan::make_cheapest_plan(q, facts.tables, typed_planner_options);
        if (keeps_indexes(q, basic, q, cheapest, tables)) return cheapest;
        break;
    }
    return basic;
}

constexpr query::query_builder builder_of(query::query_view const& q) {
    query::query_builder copy;
    copy.relations.append(q.relations);
    copy.expressions.append(q.expressions);
    copy.lists.append(q.lists);
    copy.sort_keys.append(q.sort_keys);
    copy.literals.append(q.literals);
    copy.sources.append(q.sources);
    copy.columns.append(q.columns);
    copy.parameters.append(q.parameters);
    copy.add_text(q.text);
    copy.root = q.root;
    return copy;
}

/// Steps 2 and 3. `is_basic` and `skipped_rewrites` are those of the `lowered_query`.
constexpr planned_query plan_complex_query(query::query_view const& q, typed_facts& facts,
                                           array_view<table_shape const*> tables, bool is_basic,
                                           std::string_view skipped_rewrites) {
    planned_query result{builder_of(q), {}};
    bool const is_protected = is_basic && may_use_index(q, tables);
    plan::plan basic;
    if (is_protected) basic = basic_plan(q, facts);
    bool keeps_basic = is_protected && holds_for_all(basic.nodes, [](plan::plan_node const& step) {
                           return step.access != plan::access::full;
                       });
    if (!keeps_basic) {
        facts.complete(q);
        plan::rewrite_typed_query(result.ir, facts.tables, skipped_rewrites);
        result.plan = plan::make_cheapest_plan(result.ir.view(), facts.tables, typed_planner_options);
        auto const loses_index = [&] {
            return is_protected && !keeps_indexes(q, basic, result.ir.view(), result.plan, tables);
        };
        if (loses_index()) {
            result.plan = basic_plan(result.ir.view(), typed_facts(tables));
            keeps_basic = loses_index();
        }
        if (keeps_basic) result.ir = builder_of(q);
    }
    if (keeps_basic) result.plan = std::move(basic);
    plan::mark_cached_subqueries(result.ir);
    return result;
}

}  // namespace phantomdb::detail
