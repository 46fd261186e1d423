/// @file Defines `hash_aggregate`: one row per group of equal keys, or one row for everything.
#pragma once

#include <phantomdb/exec/flow.hpp>

#include <cstddef>
#include <utility>

namespace phantomdb::exec {

/// Adds every unit to the only group. A loop over many units may work on a copy of the states where these say `is_copied`:
/// what nobody else knows the address of is kept in registers.
template <class Context, class States>
struct lone_group_sink {
    Context& context;
    States& state;

    template <class Unit>
    flow_signal operator()(Unit& unit) const {
        state.add_all(context, unit);
        return flow_signal::more;
    }
    States copied_states() const
        requires States::is_copied
    {
        return state;
    }
};

/// `Keys` number the groups; `States` hold the aggregates of each: `grow(groups)`, `add(context, unit, group_of_row)`,
/// `row(context, groups, n)` makes the row of group n. Without keys there is exactly one group, also for no input.
/// Groups come out in order of first appearance, followed by those that the `Overflow` has deferred.
template <class Child, class Keys, class States, class Output, class Overflow = no_overflow>
struct hash_aggregate {
    using flow = typename Output::flow;

    Child child;
    Keys keys;
    States states;  ///< `make()`
    Output output;  ///< `make()`: an emitter

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        auto state = states.make();
        auto groups = keys.make_table();
        [[maybe_unused]] Overflow spill;
        if constexpr (requires { Keys::none_at_all; }) {
            state.grow(1);
            child.run(context, lone_group_sink<Context, decltype(state)>{context, state});
        } else if constexpr (Overflow::kind == overflow_kind::extends_table) {
            child.run(context, [&](auto& row) {
                auto const key = keys.get(context, row);
                std::pair<std::uint32_t, bool> group{};
                if (!spill.is_active()) group = groups.insert(key);
                else if (group.first = spill.find_or_defer(groups, key, row); group.first == groups.none)
                    return flow_signal::more;
                if (group.second) {
                    state.grow(groups.size());
                    spill.note_group(context.call, groups, state);
                }
                state.assign(row, group.first);
                state.add(context, row);
                return flow_signal::more;
            });
        } else {
            if (keys.size() == 0) state.grow(1);
            child.run(context, [&](auto& unit) {
                if (keys.size() == 0) {
                    state.add_all(context, unit);
                    return flow_signal::more;
                }
                keys.prepare(context, unit);
                if constexpr (requires { keys.prefetch(groups, unit); }) keys.prefetch(groups, unit);
                Child::flow::for_each(unit, [&](auto const& row) {
                    auto [group, fresh] = groups.insert(keys.get(context, row));
                    if (fresh) state.grow(groups.size());
                    state.assign(row, group);
                });
                state.add(context, unit);
                return flow_signal::more;
            });
        }
        auto out = output.make();
        for (bool has_groups = true; std::exchange(has_groups, false);) {
            for (std::size_t n = 0, count = state.size(); n < count; ++n) {
                if (out.put(context, state.row(context, groups, n), sink) == flow_signal::stop)
                    return flow_signal::stop;
            }
            if constexpr (Overflow::kind == overflow_kind::extends_table)
                has_groups = spill.is_active() && spill.load_batch(context, keys, groups, state);
        }
        return out.flush(sink);
    }
};

}  // namespace phantomdb::exec
