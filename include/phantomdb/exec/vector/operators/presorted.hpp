/// @file Defines the operators that sort or aggregate: all rows at once, or incrementally if the rows come in the order of
/// some of their keys.
///
/// 1. Each input chunk is cut at the last place where the presorted keys change.
/// 2. The rows before the cut complete a batch, and the others begin the next one.
/// 3. The complete batch is sorted or aggregated, and passed on. A scan's first chunks are small, so a LIMIT stops it early.
#pragma once

#include <phantomdb/exec/vector/chunk_aggregates.hpp>
#include <phantomdb/exec/vector/spill/batches.hpp>

#include <memory>

namespace phantomdb::exec {

/// Makes one `sorted_batch` or `grouped_batch` of all rows.
template <class Batch>
struct whole_input {
    any_operator child;
    typename Batch::recipe recipe;
    chunk_flow::row_bound bound{};

    flow_signal run(dynamic_context& context, chunk_sink sink) {
        Batch batch(recipe, context, bound.count(context));
        child.run(context, [&](chunk& unit) {
            batch.add(context, unit);
            return flow_signal::more;
        });
        chunk_builder rows(recipe.types);
        chunk_output output(context, rows, sink);
        batch.finish(context, output);
        return output.signal();
    }
};

/// `Batch` is `sorted_batch` or `grouped_batch`.
template <class Batch>
struct presorted {
    using flow = chunk_flow;

    any_operator child;
    chunk_flow::order_reader presorted_keys;
    typename Batch::recipe recipe;
    chunk_builder output;
    chunk_flow::row_bound bound{};

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        chunk_output out(context, output, sink, false);
        out.wanted_rows = bound.count(context);
        if (out.wanted_rows == 0) return flow_signal::more;
        bool wants_more = true;
        auto batch = std::make_unique<Batch>(recipe, context, out.wanted_rows);
        std::string last_key;
        child.run(context, [&](chunk& unit) {
            if (unit.count == 0) return flow_signal::more;
            std::optional<std::size_t> const cut = last_change(context, unit, last_key);
            auto add = [&](chunk const& rows) {
                batch->add(context, rows);
                return flow_signal::more;
            };
            if (!cut) return add(unit);
            chunk_flow::cut(unit, 0, *cut, add);
            auto const complete = std::exchange(batch, std::make_unique<Batch>(recipe, context, out.wanted_rows));
            chunk_flow::cut(unit, *cut, unit.count, add);
            wants_more = complete->finish(context, out);
            return wants_more ? flow_signal::more : flow_signal::stop;
        });
        if (wants_more) batch->finish(context, out);
        return out.signal();
    }

private:
    /// Returns the position of the last row whose keys differ from those of the row before it, and updates `last_key`.
    std::optional<std::size_t> last_change(dynamic_context& context, chunk const& unit, std::string& last_key) {
        presorted_keys.prepare(context, unit);
        std::string key;
        auto const has_last_key = [&](std::size_t position) {
            key.clear();
            presorted_keys.append(context, key, {&unit, unit.row(position)});
            return key == last_key;
        };
        std::size_t low = 0, high = unit.count - 1;
        if (has_last_key(high)) return std::nullopt;
        last_key = key;
        while (low < high) {
            std::size_t const middle = low + (high - low) / 2;
            if (has_last_key(middle)) high = middle;
            else low = middle + 1;
        }
        return low;
    }
};

}  // namespace phantomdb::exec
