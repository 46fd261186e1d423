/// @file Defines the line of EXPLAIN that lists the partitions of a scan.
#pragma once

#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/plan/explain.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>
#include <phantomdb/table/writer.hpp>

#include <span>
#include <string>

namespace phantomdb::sql {

/// Adds "Partitions: 2 of 12 (a, b)" to each scan of a partitioned table. Joins and subqueries may prune more at run time.
inline void add_partition_lines(plan::explained_node& line, session_core& session, compiled_query const& query,
                                std::span<nullable_datum const> parameters) {
    constexpr std::size_t most_names = 20;
    for (plan::explained_node& child : line.children) add_partition_lines(child, session, query, parameters);
    if (line.plan_node == plan::none || parameters.size() < query.bound.parameters.size()) return;
    plan::plan_node const& scan = query.plan.nodes[line.plan_node];
    if (scan.kind != plan::operator_kind::table_scan) return;
    query::query_view const q = query.bound.query.view();
    auto const& tree = query.tables[static_cast<std::size_t>(q.relations[scan.relation].table)].partitions;
    if (!tree) return;
    arena memory;
    exec::table_writer writer(session.writing());
    exec::statement_state state{*session.transaction(), session.transaction()->view(), writer, parameters, {}, {}, {}};
    state.execution = 1;
    exec::dynamic_context context{state, session.call(memory)};
    auto const leaves = exec::plan_compiler(q, query.plan.view(), query.tables).planned_partitions(scan, context);
    std::string text = std::to_string(leaves.size()) + " of " + std::to_string(tree->leaves().size());
    if (!leaves.empty() && leaves.size() <= most_names) {
        for (std::uint32_t const leaf : leaves)
            text += (leaf == *leaves.begin() ? " (" : ", ") + tree->leaves()[leaf]->table().name;
        text += ")";
    }
    line.details.emplace_back("Partitions", text);
}

}  // namespace phantomdb::sql
