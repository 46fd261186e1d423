#pragma once

#include <phantomdb/exec/parallel/parallel_pipeline.hpp>
#include <phantomdb/exec/parallel/team_run.hpp>

#include <algorithm>

namespace phantomdb::exec {

flow_signal parallel_pipeline::run(dynamic_context& context, chunk_sink sink) {
    // The sink may be called while a chunk of the leader is in flight, so the two have separate memory.
    arena memory;
    dynamic_context inner = context.with_memory(memory);
    flow_signal signal = flow_signal::more;
    auto pass = [&](chunk& unit) {
        if (signal == flow_signal::stop) return signal;
        context.call.memory.reset();
        return signal = sink(unit);
    };
    state->output = chunk_sink(pass);
    chunk wanted;
    root.run(inner, [&](chunk& unit) { return pass(with_columns(unit, state->positions, wanted)); });
    return signal;
}

/// The write set and SERIALIZABLE's read set belong to one thread, and so do the connections to other nodes.
bool driver_scan::can_share(sql_view const& view) const {
    auto const is_written = [&](schema::object_id object) {
        return view.has_unstored_writes(storage::object_prefix(object), storage::object_end(object));
    };
    return !view.is_tracked() && view.base().routed() == nullptr &&
           std::ranges::none_of(state->read_objects, is_written) &&
           std::ranges::all_of(state->joins, [](auto const& entry) { return entry.second.side.built != nullptr; });
}

flow_signal driver_scan::run(dynamic_context& context, chunk_sink sink) {
    statement_state const& statement = context.shared;
    if (!can_share(statement.view)) return ordinary.run(context, sink);
    key_span const span = is_whole_table ? whole_table(reader.layout()) : reader.span_of(bounds.evaluate(context));
    if (span.empty || span.exact) return ordinary.run(context, sink);
    std::size_t const threads = 1 + std::min(statement.workers.per_team, statement.workers.in_all);
    auto const& morsels = cutter.cut(statement.view, span, threads, statement.forces_workers);
    if (morsels.size() > 1) {
        if (auto const signal = run_with_team(context, *state, morsels, reader.counted_as())) return *signal;
    }
    return ordinary.run(context, sink);
}

}  // namespace phantomdb::exec
