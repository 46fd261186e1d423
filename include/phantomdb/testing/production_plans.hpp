/// @file Defines what can be asserted of a typed query's plan, given the facts that `phantomsql --facts` has exported of production.
///
///     static_assert(pdb::testing::must_scan_at_most<open_orders, production::facts, 10'000>);
///     static_assert(pdb::testing::must_suit<orders_of_customer, production::facts>);
///
/// They judge the plan that the program is compiled with, whether or not its tables state facts (database/stated_facts.hpp). A table
/// that the export lacks counts as small. Headers alone.
#pragma once

#include <phantomdb/database/stated_facts.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace phantomdb::testing {

namespace detail {

/// `rows` is 0 where the export lacks the table.
constexpr plan::table_facts production_facts_of(table_shape const& table, array_view<measured_table> tables,
                                                std::string_view schema) {
    plan::table_facts known = phantomdb::detail::facts_of(table);
    phantomdb::detail::add_stated(known, table, {fact_shape::subject::measured, 0, -1, tables, schema});
    return known;
}

constexpr wording way_of_reading(table_shape const& table, plan::plan_node const& scan) {
    if (scan.access == plan::access::full || scan.index == plan::none) return wording("whole");
    key_shape const& key = table.keys[scan.index];
    if (key.name.empty()) return wording("by its key on `", table.column_name(key.columns[0]), "`");
    return wording("by index `", key.name, "`");
}

/// Null for what is no scan of a stored table.
template <auto const& Query>
constexpr table_shape const* const* table_of_scan(plan::plan_node const& node) {
    if (node.kind != plan::operator_kind::table_scan) return nullptr;
    return &query::lowered<Query>.tables[phantomdb::detail::planned<Query>::query.relations[node.relation].table];
}

template <auto const& Query>
constexpr wording why_too_large(array_view<measured_table> tables, std::string_view schema, std::uint64_t most_rows) {
    for (auto const& node : phantomdb::detail::planned<Query>::plan.nodes) {
        auto const* const table = table_of_scan<Query>(node);
        if (!table || node.access != plan::access::full) continue;
        double const rows = production_facts_of(**table, tables, schema).rows;
        if (rows <= static_cast<double>(most_rows)) continue;
        return wording("phantomdb: the plan scans table `", (*table)->name, "`, which has ",
                       static_cast<std::int64_t>(rows), " rows in production");
    }
    return {};
}

template <auto const& Query>
constexpr wording why_unsuited(array_view<measured_table> tables, std::string_view schema) {
    auto const& lowered = query::lowered<Query>;
    query::query_view const q = phantomdb::detail::planned<Query>::query.view();
    phantomdb::detail::typed_facts production(lowered.tables);
    growing_array<plan::table_facts>& facts = production.tables;
    for (std::size_t i = 0; i < facts.size(); ++i) facts[i] = production_facts_of(*lowered.tables[i], tables, schema);
    production.is_stated = true;
    // The compiled plan of a basic query can be the one by rule, which uses no lists of keys and no mirrored joins.
    if (!lowered.is_basic) production.complete(q);
    plan::plan const cheapest = plan::make_cheapest_plan(q, facts);
    for (auto const& node : phantomdb::detail::planned<Query>::plan.nodes) {
        auto const* const table = table_of_scan<Query>(node);
        if (!table || facts[q.relations[node.relation].table].rows == 0) continue;
        for (plan::plan_node const& other : cheapest.nodes) {
            if (other.kind != plan::operator_kind::table_scan || other.relation != node.relation) continue;
            wording const is = way_of_reading(**table, node), should = way_of_reading(**table, other);
            bool const is_unpriced =
                node.any_of != plan::none || node.null_keys != 0 || node.pattern != pattern_kind::absent;
            if (is.view() == should.view() ||
                (node.access != plan::access::full && other.access == plan::access::full && is_unpriced))
                continue;
            return wording("phantomdb: the plan reads table `", (*table)->name, "` ", is,
                           "; in production it is cheaper ", should);
        }
    }
    return {};
}

}  // namespace detail

/// The sentences of the two assertions below; `nothing_is_wrong<…>` asks them without an error.
template <auto const& Query, auto const& Facts, std::uint64_t Rows, fixed_string Schema = "public">
inline constexpr auto problem_of_scans =
    make_sentence([] { return detail::why_too_large<Query>(Facts, Schema.view(), Rows); });
template <auto const& Query, auto const& Facts, fixed_string Schema = "public">
inline constexpr auto problem_of_access =
    make_sentence([] { return detail::why_unsuited<Query>(Facts, Schema.view()); });

/// To be asserted: the plan has no full scan of a table with more than `Rows` rows in production.
template <auto const& Query, auto const& Facts, std::uint64_t Rows, fixed_string Schema = "public">
inline constexpr bool must_scan_at_most = say<problem_of_scans<Query, Facts, Rows, Schema>>::done;

/// To be asserted: the plan reads each table through the index that the planner by costs chooses for production.
template <auto const& Query, auto const& Facts, fixed_string Schema = "public">
inline constexpr bool must_suit = say<problem_of_access<Query, Facts, Schema>>::done;

}  // namespace phantomdb::testing
