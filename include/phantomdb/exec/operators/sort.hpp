/// @file Defines `sort`: orders rows by byte strings that memcmp compares, or keeps only the first few.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/sorted_keys.hpp>
#include <phantomdb/functions/call_context.hpp>

#include <cstdint>
#include <string>
#include <utility>

namespace phantomdb::exec {

/// Stable. `Bound` answers `count(context)` with how many rows are wanted at all, or a negative number for all; then no more than
/// about twice as many keys are kept, and a row that cannot be among them is dropped at once.
template <class Child, class Order, class Rows, class Bound, class Output>
struct sort {
    using flow = typename Child::flow;

    Child child;
    Order order;
    Rows rows;  ///< `make()`
    Bound bound;
    Output output;  ///< `make()`: an emitter

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        auto kept = rows.make();
        sorted_keys keys(bound.count(context));
        std::string key;
        child.run(context, [&](auto& unit) {
            order.prepare(context, unit);
            Child::flow::for_each(unit, [&](auto const& row) {
                key.clear();
                order.append(context, key, row);
                if (keys.add(key)) keys.keep(kept.push(context, row));
            });
            return flow_signal::more;
        });
        auto out = output.make();
        for (auto const& e : keys.in_order(context.call)) {
            if (out.put(context, kept[e.row], sink) == flow_signal::stop) return flow_signal::stop;
        }
        return out.flush(sink);
    }
};

}  // namespace phantomdb::exec
