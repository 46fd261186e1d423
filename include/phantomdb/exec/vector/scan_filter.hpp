/// @file Defines `scan_filter`: the filter above a table scan, which decodes each condition's columns for the rows that are left.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>

#include <cstddef>
#include <vector>

namespace phantomdb::exec {

/// Gives the rows and errors of `filter`. The predicate must not be volatile.
struct scan_filter {
    using flow = chunk_flow;

    any_operator scan;
    conjunction predicate;
    std::vector<std::vector<std::size_t>> read_by;  ///< the positions of the columns that each condition reads
    late_columns columns;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        return scan.run(context, [&](chunk& unit) {
            if (!narrow(context, unit)) return chunk_flow::keep_if(context, unit, predicate, sink);
            if (unit.count == 0) return flow_signal::more;
            columns.finish(unit);
            return sink(unit);
        });
    }

private:
    /// Returns false if a row fails. The unit is then as it came, with all columns: `keep_if` finds the rows before that one.
    bool narrow(dynamic_context& context, chunk& unit) {
        auto const* const selection = unit.selection;
        std::size_t const count = unit.count;
        try {
            predicate.narrow(context, unit, [&](std::size_t condition) { columns.decode(unit, read_by[condition]); });
            return true;
        } catch (error const& wrong) {
            if (!chunk_flow::is_of_one_row(wrong)) throw;
        }
        unit.selection = selection;
        unit.count = count;
        columns.start_over(unit);
        return false;
    }
};

}  // namespace phantomdb::exec
