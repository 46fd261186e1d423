/// @file Defines the operators of DISTINCT, and of UNION, INTERSECT and EXCEPT with and without ALL.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/spill/set_filter.hpp>

namespace phantomdb::exec {

/// Passes on the first row of each key.
struct distinct_rows {
    any_operator child;
    chunk_flow::key_reader keys;  ///< It is unused if the whole row is the key.
    keyed_layout layout;

    flow_signal run(dynamic_context& context, chunk_sink sink) {
        set_filter seen(layout, context.spill());
        flow_signal const signal = child.run(context, [&](chunk& unit) {
            if (!layout.keys_lead) keys.prepare(context, unit);
            return chunk_flow::pass(unit, seen.add_left(layout.keys_lead ? seen.with_keys(unit) : keys.keyed(unit)),
                                    sink);
        });
        return signal == flow_signal::stop ? signal : seen.finish(context, sink);
    }
};

/// UNION ALL streams. UNION passes on each row when it first appears. INTERSECT and EXCEPT count the right side's rows,
/// then stream the left side against the counts.
struct set_operation {
    any_operator left, right;
    query::set_kind kind;
    bool all;
    keyed_layout layout;

    flow_signal run(dynamic_context& context, chunk_sink sink) {
        bool const is_union = kind == query::set_kind::union_;
        if (is_union && all)
            return left.run(context, sink) == flow_signal::stop ? flow_signal::stop : right.run(context, sink);
        set_filter rows(layout, context.spill(), kind == query::set_kind::intersect, all);
        if (!is_union) {
            right.run(context, [&](chunk& unit) {
                rows.add_right(rows.with_keys(unit));
                return flow_signal::more;
            });
        }
        auto const pass = [&](chunk& unit) {
            return chunk_flow::pass(unit, rows.add_left(rows.with_keys(unit)), sink);
        };
        if (left.run(context, pass) == flow_signal::stop) return flow_signal::stop;
        if (is_union && right.run(context, pass) == flow_signal::stop) return flow_signal::stop;
        return rows.finish(context, sink);
    }
};

}  // namespace phantomdb::exec
