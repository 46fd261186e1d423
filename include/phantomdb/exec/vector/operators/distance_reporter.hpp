/// @file Defines `distance_reporter`, which tells the scan of a vector index what reaches the sort above it.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>
#include <phantomdb/table/top_k_feedback.hpp>

namespace phantomdb::exec {

/// Implements an `early_filter`.
struct stored_row_filter {
    schema::table_layout const& layout;
    stored_chunks rows;
    conjunction predicate;
    std::uint64_t columns;

    bool accepts(dynamic_context& context, storage::slice row) {
        arena memory;
        dynamic_context own = context.with_memory(memory);
        auto test = [&](chunk& unit) {
            predicate.narrow(own, unit);
            return unit.count != 0 ? flow_signal::more : flow_signal::stop;
        };
        return rows.pass(own, layout, {&row, 1}, test) == flow_signal::more;
    }
};

struct distance_reporter {
    any_operator child;
    any_expression distance;
    chunk_flow::row_bound bound;
    std::unique_ptr<top_k_feedback> feedback;  ///< The scan points to it.
    std::optional<stored_row_filter> filter;

    flow_signal run(dynamic_context& context, chunk_sink sink) {
        *feedback = {bound.count(context)};
        if (filter)
            feedback->filter = {[&](storage::slice row) { return filter->accepts(context, row); }, filter->columns};
        return child.run(context, [&](chunk& unit) {
            column_vector const distances = distance->evaluate(context, unit);
            for (std::size_t i = 0; i < unit.count; ++i) feedback->add(cell_at(distances, unit.row(i)));
            return sink(unit);
        });
    }
};

}  // namespace phantomdb::exec
