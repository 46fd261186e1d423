/// @file Defines the rewrites that a typed query gets inside the compiler. They are SQL's (plan/optimizer.ipp), in its order.
#pragma once

#include <phantomdb/plan/rewrite/compact.hpp>
#include <phantomdb/plan/rewrite/folded_projects.hpp>
#include <phantomdb/plan/rewrite/index_ends.hpp>
#include <phantomdb/plan/rewrite/outer_joins.hpp>
#include <phantomdb/plan/rewrite/pushed_conditions.hpp>
#include <phantomdb/plan/rewrite/simple_subqueries.hpp>
#include <phantomdb/plan/rewrite/split_conditions.hpp>
#include <phantomdb/plan/rewrite/spread_constants.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::plan {

/// The features of a query that decide which rewrites can change it. A simple query runs none of them.
struct query_features {
    std::size_t tables = 0;
    bool has_or = false, has_list = false, has_subquery = false, has_extreme = false;

    constexpr explicit query_features(query_view const& q) {
        for (relation const& r : q.relations) {
            tables += r.kind == relation_kind::table ? 1 : 0;
            if (r.kind != relation_kind::aggregate || r.expressions.count != 0 || r.aggregates.count == 0) continue;
            std::string_view const name = signature_of(q.expressions[q.lists[r.aggregates.first]].aggregate).name;
            has_extreme = has_extreme || name == "min" || name == "max";
        }
        for (expression const& e : q.expressions) {
            has_or = has_or || e.kind == expression_kind::logical_or;
            has_list = has_list || (e.kind == expression_kind::in_list && !q.is_list(q.lists[e.arguments.first + 1]));
            has_subquery = has_subquery || e.relation != none;
        }
    }

    constexpr bool is_simple() const { return tables < 3 && !has_or && !has_list && !has_subquery && !has_extreme; }
};

namespace detail {

template <class Rewrite>
constexpr void apply_rewrite(query::query_builder& q, array_view<table_facts> tables, bool& is_tree) {
    constexpr std::size_t most_nodes = 1'000'000;
    if (!is_tree && !compact(q, most_nodes)) return;
    Rewrite(q, tables).run();
    is_tree = compact(q, most_nodes);
}

/// `enclosing` has the sources of each query around `root`, the outermost first.
constexpr void mark_cached_subqueries(query::query_builder& query, node root, growing_array<source_set>& enclosing,
                                      common_tables_seen& bodies) {
    query_view const q = query.view();
    enclosing.push_back(defined_in(q, root));
    nodes pending, relations{root};
    while (!relations.empty()) {
        relation const& r = q.relations[relations.back()];
        relations.pop_back();
        for_each_expression(q, r, [&](node e) { pending.push_back(e); });
        if (r.kind == relation_kind::common) {
            growing_array<source_set> nothing;
            if (!bodies.again(r)) mark_cached_subqueries(query, r.left, nothing, bodies);
            continue;
        }
        if (r.left != none) relations.push_back(r.left);
        if (r.right != none) relations.push_back(r.right);
    }
    while (!pending.empty()) {
        expression& e = query.expressions[pending.back()];
        pending.pop_back();
        for_each_operand(q, e, [&](node operand) { pending.push_back(operand); });
        if (e.relation == none) continue;
        source_set const used = uses_of_relation(q, e.relation);
        std::size_t levels = 0;
        while (levels < enclosing.size() && !used.touches(enclosing[enclosing.size() - 1 - levels])) ++levels;
        e.detail = levels == 0 || query::is_nested_result(e) ? none : static_cast<node>(levels);
        mark_cached_subqueries(query, e.relation, enclosing, bodies);
    }
    enclosing.pop_back();
}

}  // namespace detail

/// Applies the rewrites that `skipped` does not name (plan/rewrite_names.hpp).
constexpr void rewrite_typed_query(query::query_builder& q, array_view<table_facts> tables, std::string_view skipped) {
    query_features const features(q.view());
    bool is_tree = false;
    // Under -fsanitize=undefined, g++ cannot evaluate string_view::find on a template argument.
    auto const runs = [&](std::string_view name) {
        for (std::string_view rest = skipped; !rest.empty(); rest.remove_prefix(1)) {
            if (rest.starts_with(name)) return false;
        }
        return skipped != "all";
    };
    bool has_derived_table = false, has_outer_join = false;
    for (relation const& r : q.relations) {
        has_outer_join = has_outer_join || r.join != join_kind::inner;
        bool const reads = r.kind == relation_kind::filter || r.kind == relation_kind::join ||
                           r.kind == relation_kind::aggregate || r.kind == relation_kind::project;
        for (node const input : {r.left, r.right}) {
            if (!reads || input == none) continue;
            relation_kind const kind = q.relations[input].kind;
            has_derived_table = has_derived_table || kind == relation_kind::project ||
                                kind == relation_kind::set_operation || kind == relation_kind::distinct;
        }
    }
    if (has_derived_table && runs("fold_projects")) detail::apply_rewrite<project_folder>(q, tables, is_tree);
    if (features.has_or && runs("split_conditions")) detail::apply_rewrite<condition_splitter>(q, tables, is_tree);
    if (has_outer_join && runs("simplify_outer_joins"))
        detail::apply_rewrite<outer_join_simplifier>(q, tables, is_tree);
    if (features.tables > 1 && runs("spread_constants")) detail::apply_rewrite<constant_spreader>(q, tables, is_tree);
    if (has_derived_table && runs("push_conditions")) detail::apply_rewrite<condition_pusher>(q, tables, is_tree);
    if (features.has_extreme && runs("read_index_ends")) detail::apply_rewrite<index_end_reader>(q, tables, is_tree);
    if (features.has_subquery && runs("unnest_subqueries"))
        detail::apply_rewrite<simple_subquery_unnester>(q, tables, is_tree);
}

/// Sets the `detail` of each subquery to the number of enclosing queries that it does not read, counted from the inside.
/// It runs once for each run of the outermost of these (exec/typed/subquery_cache.hpp).
constexpr void mark_cached_subqueries(query::query_builder& q) {
    growing_array<source_set> enclosing;
    common_tables_seen bodies;
    detail::mark_cached_subqueries(q, q.root, enclosing, bodies);
}

}  // namespace phantomdb::plan
