/// @file Defines the operators of WITH: a common table expression computed once, and the recursive one.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/spill/row_buffer.hpp>
#include <phantomdb/exec/vector/spill/row_set.hpp>

#include <memory>
#include <vector>

namespace phantomdb::exec {

/// Passes the kept rows of `rows` on.
inline flow_signal pass_rows(dynamic_context& context, row_buffer& rows, std::vector<sql_type> const& types,
                             chunk_sink sink) {
    chunk_builder unit(types, std::min(rows.size() + 1, chunk_capacity));
    chunk_output output(context, unit, sink);
    output.put_all(rows);
    return output.signal();
}

/// One use of a CTE. The first use in a statement computes it. What it changes is not counted: a statement reports the rows
/// of its outermost change.
struct common_rows {
    std::shared_ptr<any_operator> child;  ///< the same for each use
    query::node relation;
    std::vector<sql_type> types;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        auto& kept = context.shared.common[relation];
        if (!kept) {
            auto made = std::make_shared<row_buffer>(types, context.spill());
            arena scratch;
            dynamic_context inner = context.with_memory(scratch);
            std::uint64_t const changed_rows = context.shared.changed_rows;
            child->run(inner, [&](chunk& unit) {
                chunk_flow::for_each(unit, [&](chunk_row const& row) { made->push(row); });
                return flow_signal::more;
            });
            context.shared.changed_rows = changed_rows;
            kept = made;
        }
        auto const rows = std::static_pointer_cast<row_buffer>(kept);
        return pass_rows(context, *rows, types, sink);
    }
};

/// The only use of a CTE with side effects, in a place that runs once. Its rows need not be kept.
struct streamed_common_rows {
    any_operator child;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        return child.run(context, sink);
    }
};

/// WITH RECURSIVE: `left`, then `right` over the rows of the round before until a round brings nothing new.
struct recursive_union {
    any_operator left, right;
    query::node number;
    bool all;
    std::vector<sql_type> types;
    std::vector<query::node> renewed;  ///< CTEs inside of `right` that read the round before: computed in each round
    bool streams = false;  ///< rows are passed on as they come, not after their round: computing them has side effects

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        row_set seen(types, context.spill());
        std::vector<nullable_datum> cells(types.size());
        auto previous = std::make_unique<row_buffer>(types, context.spill()),
             next = std::make_unique<row_buffer>(types, context.spill());
        arena scratch;
        auto const add = [&](chunk_row const& row) {
            if (!all) {
                for (std::size_t i = 0; i < cells.size(); ++i) cells[i] = row.at(i);
                if (!seen.insert(cells)) return false;
            }
            return next->push(row), true;
        };
        auto collect = [&](chunk& unit) {
            if (!streams) return chunk_flow::for_each(unit, add), flow_signal::more;
            flow_signal const signal = chunk_flow::keep_rows(unit, add, sink);
            context.call.memory.reset();
            return signal;
        };
        dynamic_context inner = context.with_memory(scratch);
        if (left.run(inner, collect) == flow_signal::stop) return flow_signal::stop;
        row_buffer* outside = context.shared.working[number];
        while (next->size() != 0) {
            context.call.check_cancelled();
            std::swap(previous, next);
            next->clear();
            if (!streams && pass_rows(context, *previous, types, sink) == flow_signal::stop) return flow_signal::stop;
            context.shared.working[number] = previous.get();
            for (query::node table : renewed) context.shared.common.erase(table);
            if (right.run(inner, collect) == flow_signal::stop) return flow_signal::stop;
        }
        context.shared.working[number] = outside;
        return flow_signal::more;
    }
};

/// The rows of the previous round, inside a recursive CTE.
struct working_rows {
    query::node number;
    std::vector<sql_type> types;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        row_buffer* rows = context.shared.working[number];
        return rows == nullptr ? flow_signal::more : pass_rows(context, *rows, types, sink);
    }
};

}  // namespace phantomdb::exec
