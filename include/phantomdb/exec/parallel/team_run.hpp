/// @file Declares `run_with_team`, which does steps 3 and 4 of parallel_pipeline.hpp.
#pragma once

#include <phantomdb/exec/parallel/parallel_pipeline.hpp>

#include <optional>
#include <span>

namespace phantomdb::exec {

/// Sets `out` to the rows of `unit` with the columns at `positions`, and returns it.
inline chunk& with_columns(chunk const& unit, std::span<std::size_t const> positions, chunk& out) {
    out.columns.clear();
    for (std::size_t const position : positions) out.columns.push_back(unit.columns[position]);
    out.selection = unit.selection;
    out.count = unit.count;
    return out;
}

/// Passes the rows of all morsels to `state.output`. Returns nothing, and reads nothing, if no worker is idle. The morsels
/// together count as one scan of `scanned`.
std::optional<flow_signal> run_with_team(dynamic_context& context, pipeline_state& state,
                                         std::span<key_span const> morsels, schema::object_id scanned);

}  // namespace phantomdb::exec
