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

    struct condition {
        std::vector<std::size_t> positions;  ///< It reads these columns.
        /// If it compares its one column with a constant, a columnar table can test it on the stored codes.
        vector_operation comparison = vector_operation::other;
        any_expression constant{};
    };

    any_operator scan;
    conjunction predicate;
    std::vector<condition> conditions;  ///< They are in the order of the predicate.
    late_columns columns;
    std::vector<std::uint16_t> selection{};

    flow_signal run(dynamic_context& context, chunk_sink sink);

private:
    /// Returns false if a row fails. The unit is then as it came, with all columns: `keep_if` finds the rows before that one.
    bool narrow(dynamic_context& context, chunk& unit);
    void narrow_vectors(dynamic_context& context, chunk& unit);
};

}  // namespace phantomdb::exec
