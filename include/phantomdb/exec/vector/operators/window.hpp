/// @file Defines `window_rows`: window functions and aggregates over frames.
/// exec/window_partition.hpp has the algorithm.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/exec/vector/chunk_aggregates.hpp>
#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/window_partition.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::exec {

struct window_call {
    query::window_function function = query::window_function::no_function;
    chunk_aggregate aggregate;  ///< used where `function` is no_function
    expression_row arguments;
    std::vector<sql_type> argument_types;
    conjunction filter;
    bool filtered = false;
    bool may_merge = false;  ///< See `merges_exactly`.
    sql_type result{};
};

/// The offset of one end of a frame.
struct window_bound {
    any_expression count;                           ///< ROWS and GROUPS: int8, the same for all rows
    std::optional<chunk_flow::order_reader> value;  ///< RANGE: what the end of a row's frame has in the ORDER BY column

    /// How many rows or groups; 0 where there is none. `end` names the bound in errors.
    std::int64_t distance(dynamic_context& context, char const* end) {
        if (!count) return 0;
        chunk one;
        one.count = 1;
        return checked_frame_offset(cell_at(count->evaluate(context, one), 0), end);
    }
};

/// Owns the numbered states of one aggregate. Adding a state moves the others, which `aggregate_kernel` allows.
class window_states {
public:
    explicit window_states(aggregate_kernel const& functions)
        : kernel_(functions), stride_((functions.size + sizeof(block) - 1) / sizeof(block)) {
        PHANTOMDB_ASSERT(functions.alignment <= alignof(block));
    }
    window_states(window_states const&) = delete;
    window_states& operator=(window_states const&) = delete;
    ~window_states() {
        for (std::size_t state = 0; kernel_.destroy != nullptr && state < count_; ++state) kernel_.destroy(at(state));
    }

    std::byte* at(std::size_t state) { return reinterpret_cast<std::byte*>(blocks_.data() + state * stride_); }

    void restart(std::size_t state) {
        if (state == count_) blocks_.resize((count_ + 1) * stride_);
        else if (kernel_.destroy != nullptr) kernel_.destroy(at(state));
        kernel_.init(at(state));
        count_ = std::max(count_, state + 1);
    }

private:
    struct alignas(16) block {
        std::byte bytes[16];
    };

    aggregate_kernel const& kernel_;
    std::size_t stride_, count_ = 0;
    std::vector<block> blocks_;
};

struct window_rows {
    any_operator child;
    std::vector<sql_type> types;      ///< of the child's columns
    std::vector<sql_type> all_types;  ///< the child's columns, then the results
    chunk_flow::order_reader partition, order;
    query::frame frame;
    window_bound start, end;
    std::vector<window_call> calls;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        tuple_store rows(types);
        std::vector<tuple_store> arguments;
        std::vector<std::vector<bool>> counted(calls.size());
        for (auto& call : calls) arguments.emplace_back(call.argument_types);
        std::vector<window_entry> sorted;
        frame_offsets offsets;
        child.run(context, [&](chunk& unit) {
            partition.prepare(context, unit);
            order.prepare(context, unit);
            for (window_bound* bound : {&start, &end}) {
                if (bound->value) bound->value->prepare(context, unit);
            }
            for (std::size_t k = 0; k < calls.size(); ++k) gather(context, calls[k], unit, arguments[k], counted[k]);
            chunk_flow::for_each(unit, [&](chunk_row const& row) {
                window_entry made;
                partition.append(context, made.partition, row);
                order.append(context, made.order, row);
                made.row = rows.push(row);
                if (start.value) start.value->append(context, offsets.starts.emplace_back(), row);
                if (end.value) end.value->append(context, offsets.ends.emplace_back(), row);
                sorted.push_back(std::move(made));
            });
            return flow_signal::more;
        });
        sort_window_entries(context.call, sorted);

        if (sorted.empty()) return flow_signal::more;  // PostgreSQL does not look at offsets then
        offsets.before = start.distance(context, "starting");
        offsets.after = end.distance(context, "ending");
        chunk_builder out(all_types);
        arena results;  // text of the results in `out` and of the partition at hand
        std::vector<std::vector<nullable_datum>> columns(calls.size());
        for (std::size_t first = 0; first < sorted.size();) {
            context.call.check_cancelled();
            array_view<window_entry> const part = partition_at(sorted, first);
            window_partition const frames(part, frame, offsets);
            dynamic_context inner = context.with_memory(results);
            for (std::size_t k = 0; k < calls.size(); ++k) {
                compute(inner, calls[k], arguments[k], counted[k], frames, columns[k]);
            }
            for (std::size_t i = 0; i < part.size(); ++i) {
                for (std::size_t c = 0; c < types.size(); ++c) out.put(c, rows.at(part[i].row, c));
                for (std::size_t k = 0; k < calls.size(); ++k) out.put(types.size() + k, columns[k][i]);
                out.next_row();
                if (!out.full()) continue;
                if (sink(out.take()) == flow_signal::stop) return flow_signal::stop;
                out.clear();
            }
            // What is left in `out` borrows from `results`: pass it on before the next partition reuses them.
            if (results.reserved() > (std::size_t{1} << 20) && out.size() != 0) {
                if (sink(out.take()) == flow_signal::stop) return flow_signal::stop;
                out.clear();
            }
            if (out.size() == 0) results.reset();
            first += part.size();
        }
        return out.size() == 0 ? flow_signal::more : sink(out.take());
    }

private:
    static void gather(dynamic_context& context, window_call& call, chunk const& unit, tuple_store& kept,
                       std::vector<bool>& counted) {
        call.arguments.prepare(context, unit);
        std::vector<bool> passes(call.filtered ? chunk_capacity : 0);
        if (call.filtered) {
            chunk narrowed = unit;
            call.filter.narrow(context, narrowed);
            for (std::size_t i = 0; i < narrowed.count; ++i) passes[narrowed.row(i)] = true;
        }
        std::vector<nullable_datum> cells;
        for (std::size_t i = 0; i < unit.count; ++i) {
            auto row = call.arguments.get(unit.row(i));
            cells.assign(row.begin(), row.end());
            kept.push(cells);
            counted.push_back(!call.filtered || passes[unit.row(i)]);
        }
    }

    static void compute(dynamic_context& context, window_call& call, tuple_store const& arguments,
                        std::vector<bool> const& counted, window_partition const& part,
                        std::vector<nullable_datum>& out) {
        if (call.function == query::window_function::no_function)
            return aggregate(context, call, arguments, counted, part, out);
        auto const read = [&](std::size_t row, std::size_t k) { return arguments.at(row, k); };
        part.compute(call.function, arguments.types().size(), read, out);
    }

    static void aggregate(dynamic_context& context, window_call& call, tuple_store const& arguments,
                          std::vector<bool> const& counted, window_partition const& part,
                          std::vector<nullable_datum>& out) {
        aggregate_kernel const& functions = *call.aggregate.kernel;
        window_states states(functions);
        std::size_t width = arguments.types().size();
        std::vector<nullable_datum> cells(width);
        std::vector<std::uint8_t> nulls(width);
        std::vector<kernel_input> inputs(width);
        auto const add = [&](std::size_t state, std::size_t row) {
            if (!counted[row]) return;
            for (std::size_t k = 0; k < width; ++k) {
                cells[k] = arguments.at(row, k);
                nulls[k] = cells[k].null;
                inputs[k] = {&cells[k].value, &nulls[k], 0, arguments.types()[k]};
            }
            functions.add(context.call, {inputs, nullptr, 1, states.at(state), 0, nullptr});
        };
        auto const restart = [&](std::size_t state) { states.restart(state); };
        auto const merge = [&](std::size_t into, std::size_t from) {
            functions.merge(states.at(into), states.at(from));
        };
        auto const finish = [&](std::size_t state) { return functions.finish(context.call, states.at(state)); };
        part.aggregate(context.call, {restart, add, merge, finish, call.may_merge}, out);
    }
};

}  // namespace phantomdb::exec
