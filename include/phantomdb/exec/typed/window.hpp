/// @file Defines `typed_window`. It computes keys and arguments in the fused plan, and leaves sorting and frames to
/// exec/window_partition.hpp.
#pragma once

#include <phantomdb/exec/typed/aggregates.hpp>
#include <phantomdb/exec/typed/key_reader.hpp>
#include <phantomdb/exec/window_partition.hpp>

#include <cstddef>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::exec::detail {

/// One call over a window, with its arguments and results for one partition.
template <class Scope, node E>
struct typed_window_call {
    static constexpr auto const& e = expression_at<Scope, E>;
    static constexpr auto width = static_cast<std::size_t>(e.arguments.count);
    using result = nullable<physical_type<e.type.id>>;

    std::vector<nullable_datum> arguments, results;
    object_list<bool> is_counted;

    template <class Context, class Row>
    void add(Context& context, Row const& row, [[maybe_unused]] arena& memory) {
        bool counts = true;
        if constexpr (e.filter != none) is_counted.push_back(counts = holds(evaluate<Scope, e.filter>(context, row)));
        with_arguments<Scope, E>([&]<node... A>() {
            (arguments.push_back(counts ? to_nullable_datum(copied(memory, evaluate<Scope, A>(context, row)))
                                        : nullable_datum{}),
             ...);
        });
    }

    void clear() {
        arguments.clear();
        is_counted.clear();
    }

    void compute(call_context& call, window_partition const& partition) {
        if constexpr (e.window != query::window_function::no_function) {
            partition.compute(
                e.window, width, [&](std::size_t row, std::size_t k) { return arguments[row * width + k]; }, results);
        } else {
            using function = typed_aggregate<Scope, E>;
            using state_type = typename function::state;
            constexpr bool may_merge = merges_exactly(e.aggregate) && !is_compiled(e.aggregate);
            std::vector<state_type> states;
            auto const restart = [&](std::size_t state) {
                if (state == states.size()) states.emplace_back();
                else states[state] = state_type{};
            };
            auto const merge = [&]([[maybe_unused]] std::size_t into, [[maybe_unused]] std::size_t from) {
                if constexpr (may_merge) function::definition::merge(states[into], states[from]);
            };
            auto const add_row = [&](std::size_t state, std::size_t row) {
                if (e.filter != none && !is_counted[row]) return;
                [&]<std::size_t... I>(std::index_sequence<I...>) {
                    function::add_values(
                        call, states[state],
                        from_nullable_datum<physical_type<expression_at<Scope, argument_at<Scope, E, I>>.type.id>>(
                            arguments[row * width + I])...);
                }(std::make_index_sequence<width>{});
            };
            auto const finish = [&](std::size_t state) {
                return to_nullable_datum(copied(call.memory, function::finish(call, states[state])));
            };
            partition.aggregate(call, {restart, add_row, merge, finish, may_merge}, results);
        }
    }
};

template <class Scope, node R, class Context, class Child>
struct typed_window {
    static constexpr auto const& r = relation_at<Scope, R>;
    template <node... E>
    struct calls_of {
        using states = std::tuple<typed_window_call<Scope, E>...>;
        using cells = tuple_cells<typename typed_window_call<Scope, E>::result...>;
    };
    static auto pick_calls() {
        return with_nodes<Scope::query, r.expressions>([]<node... E>() { return calls_of<E...>{}; });
    }
    using calls = decltype(pick_calls());
    using flow = row_flow<joined_row<typename Child::flow::row, source_row<r.source, typename calls::cells>>>;

    Child child;

    template <class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        using input_row = typename Child::flow::row;
        window_sorter sorted(context.call.session.spill);
        std::string key, bytes;
        child.run(context, [&](auto& row) {
            key.clear();
            with_nodes<Scope::query, r.partition>([&]<node... E>() { (append<E>(context, key, row, {}), ...); });
            std::size_t const partition_bytes = key.size();
            typed_order<Scope, r.sort>{}.append(context, key, row);
            pack_row(bytes.erase(), row);
            sorted.add(key, partition_bytes, bytes);
            return flow_signal::more;
        });
        array_view<storage::slice> members = sorted.next_partition();
        if (members.empty()) return flow_signal::more;
        typename calls::states states;
        frame_offsets offsets;
        offsets.before = distance<r.window_frame.start_offset>(context, "starting");
        offsets.after = distance<r.window_frame.end_offset>(context, "ending");
        arena memory;
        call_context call = context.call.with_memory(memory);
        for (; !members.empty(); members = sorted.next_partition()) {
            memory.reset();
            offsets.starts.clear();
            offsets.ends.clear();
            std::apply([](auto&... state) { (state.clear(), ...); }, states);
            for (storage::slice const& member : members) {
                context.call.memory.reset();
                auto const row = unpack_row<input_row>(member.value);
                add_range_end<r.window_frame.start_offset>(context, offsets.starts, row);
                add_range_end<r.window_frame.end_offset>(context, offsets.ends, row);
                std::apply([&](auto&... state) { (state.add(context, row, memory), ...); }, states);
            }
            window_partition const partition(members, r.window_frame, offsets);
            std::apply([&](auto&... state) { (state.compute(call, partition), ...); }, states);
            for (std::size_t i = 0; i < members.size(); ++i) {
                context.call.memory.reset();
                auto const cells = [&]<class... Calls>(Calls const&... state) {
                    return typename calls::cells{
                        {from_nullable_datum<typename Calls::result::value_type>(state.results[i])...}};
                };
                typename flow::row unit{unpack_row<input_row>(members[i].value), {std::apply(cells, states)}};
                if (sink(unit) == flow_signal::stop) return flow_signal::stop;
            }
        }
        return flow_signal::more;
    }

private:
    static constexpr bool is_range = r.window_frame.unit == query::frame_unit::range;

    template <node E, class Row>
    static void append(Context& context, std::string& key, Row const& row, codec::key_order order) {
        codec::append_key(key, expression_at<Scope, E>.type.id, to_nullable_datum(evaluate<Scope, E>(context, row)),
                          order);
    }
    template <node E, class Row>
    static void add_range_end([[maybe_unused]] Context& context, [[maybe_unused]] std::vector<std::string>& ends,
                              [[maybe_unused]] Row const& row) {
        if constexpr (is_range && E != none) {
            // The end is the sort key plus or minus the offset.
            constexpr node offset = argument_at<Scope, E, 1>;
            if (ends.empty())
                require_range_offset(expression_at<Scope, offset>.type.id,
                                     to_nullable_datum(evaluate<Scope, offset>(context, row)));
            constexpr query::sort_key key = Scope::query.sort_keys[static_cast<std::size_t>(r.sort.first)];
            append<E>(context, ends.emplace_back(), row, {key.descending, key.nulls_first, false});
        }
    }
    template <node E>
    static std::int64_t distance([[maybe_unused]] Context& context, [[maybe_unused]] char const* end) {
        if constexpr (is_range || E == none) return 0;
        else return checked_frame_offset(to_nullable_datum(evaluate<Scope, E>(context, empty_row{})), end);
    }
};

}  // namespace phantomdb::exec::detail
