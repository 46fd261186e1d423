/// @file Defines `distinct`: passes on the first row of each key.
#pragma once

#include <phantomdb/exec/flow.hpp>
#include <phantomdb/exec/typed/spilling_tables.hpp>

namespace phantomdb::exec {

/// `Keys` are all columns for DISTINCT, the given expressions for DISTINCT ON. Keeps the order of its child.
template <class Child, class Keys>
struct distinct {
    using flow = typename Child::flow;

    Child child;
    Keys keys;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        spilling_set<decltype(keys.make_table())> seen;
        auto first = [&](auto const& row) { return seen.insert(context.call, keys.get(context, row)); };
        return child.run(context, [&](auto& unit) {
            keys.prepare(context, unit);
            return flow::keep_rows(unit, first, sink);
        });
    }
};

}  // namespace phantomdb::exec
