/// @file Defines row counts and samples that also serve partitioned tables, whose rows are those of their leaves.
#pragma once

#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/sql/statistics/row_sample.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

inline std::uint64_t counted_rows(session_context const& session, exec::sql_view const& view,
                                  schema::table_descriptor const& table) {
    return table.is_partitioned() ? session.partitions_of(table.id)->estimated_rows(view)
                                  : counted_rows(view, table.id);
}

/// Each leaf contributes runs in proportion to its rows. A leaf whose shard is unreachable contributes none.
inline row_sample sample_rows(session_context const& session, exec::sql_view const& view,
                              schema::table_layout const& layout, std::size_t runs, std::size_t run_rows,
                              sampling_deadline deadline) {
    constexpr std::size_t most_bytes = std::size_t{64} << 20;
    if (!layout.table->is_partitioned()) return sample_rows(view, layout.table->id, runs, run_rows, deadline);
    auto const tree = session.partitions_of(layout.table->id);
    row_sample whole;
    for (exec::partition_node const* const leaf : tree->leaves())
        whole.table_rows += counted_rows(view, leaf->table().id);
    std::uint64_t passed = 0, bytes = 0;
    auto const runs_so_far = [&] { return passed * runs / std::max<std::uint64_t>(whole.table_rows, 1); };
    for (exec::partition_node const* const leaf : tree->leaves()) {
        schema::object_id const id = leaf->table().id;
        std::uint64_t const before = runs_so_far();
        passed += counted_rows(view, id);
        if (runs_so_far() == before || bytes > most_bytes ||
            !view.is_reachable(storage::object_prefix(id), storage::object_end(id)))
            continue;
        std::uint32_t const first_run = whole.rows.empty() ? 0 : whole.rows.back().run + 1;
        for (sampled_row const& row : sample_rows(view, id, runs_so_far() - before, run_rows, deadline).rows) {
            bytes += row.bytes.size();
            whole.rows.push_back({leaf->stored_as(layout, row.bytes), first_run + row.run, row.arrival});
        }
    }
    whole.table_rows = std::max<std::uint64_t>(whole.table_rows, whole.rows.size());
    return whole;
}

}  // namespace phantomdb::sql
