/// @file Defines `apply_join`: runs the right side anew for each left row, whose columns it reads (LATERAL).
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/subquery_expression.hpp>

#include <vector>

namespace phantomdb::exec {

struct apply_join {
    using flow = chunk_flow;

    any_operator left, right;
    outer_bindings bindings;
    chunk_flow::joiners joiner;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        auto pairs = joiner.make();
        arena memory;
        return left.run(context, [&](chunk& unit) {
            pairs.begin(unit);
            for (std::size_t i = 0; i < unit.count; ++i) {
                chunk_row row{&unit, unit.row(i)};
                bindings.bind(context.shared, unit, row.number);
                dynamic_context inner = context.with_memory(memory);
                // Operators above may get earlier left rows now, and bind their columns to the slots that the right side still reads.
                auto pass_on = [&](chunk& joined) {
                    flow_signal const answer = sink(joined);
                    for (outer_binding const& column : bindings.columns)
                        context.shared.outer[column.slot] = row.at(column.position);
                    return answer;
                };
                flow_signal signal = flow_signal::more;
                right.run(inner, [&](chunk& matches) {
                    chunk_flow::for_each(matches, [&](chunk_row const& match) {
                        if (signal == flow_signal::more && pairs.wants_more(row)) {
                            signal = pairs.candidate(context, row, match, 0, pass_on);
                        }
                    });
                    // The text of these matches goes with this call: pass the pairs on now.
                    if (signal == flow_signal::more) signal = pairs.settle(context, pass_on);
                    return signal == flow_signal::more && pairs.wants_more(row) ? flow_signal::more : flow_signal::stop;
                });
                if (signal == flow_signal::stop) return signal;
            }
            return pairs.end(context, sink);
        });
    }
};

}  // namespace phantomdb::exec
