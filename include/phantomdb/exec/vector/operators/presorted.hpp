/// @file Defines the incremental sort and the grouping of rows that come in the order of some of their keys.
///
/// 1. Each input chunk is cut at the last place where the presorted keys change.
/// 2. The rows before the cut complete a batch, and the others begin the next one.
/// 3. The complete batch is sorted or aggregated, and passed on. A scan's first chunks are small, so a LIMIT stops it early.
#pragma once

#include <phantomdb/exec/sorted_keys.hpp>
#include <phantomdb/exec/vector/chunk_aggregates.hpp>

#include <memory>

namespace phantomdb::exec {

class sorted_batch {
public:
    struct recipe {
        chunk_flow::order_reader order;
        std::vector<sql_type> types;
    };

    sorted_batch(recipe& shared, std::int64_t wanted_rows)
        : order_(shared.order), rows_(shared.types), keys_(wanted_rows) {}

    void add(dynamic_context& context, chunk const& unit) {
        order_.prepare(context, unit);
        chunk_flow::for_each(unit, [&](chunk_row const& row) {
            key_.clear();
            order_.append(context, key_, row);
            if (keys_.add(key_)) keys_.keep(rows_.push(row));
        });
    }
    /// Ends when `put` returns false.
    void each_row(dynamic_context& context, auto const& put) {
        for (sorted_keys::entry const& entry : keys_.in_order(context.call)) {
            if (!put(kept_row{&rows_, entry.row})) return;
        }
    }

private:
    chunk_flow::order_reader& order_;
    tuple_store rows_;
    sorted_keys keys_;
    std::string key_;
};

/// Groups come in the order of their first rows, which keeps the order of the presorted keys.
class grouped_batch {
public:
    struct recipe {
        chunk_flow::key_reader keys;
        chunk_aggregates aggregates;
    };

    grouped_batch(recipe& shared, std::int64_t)
        : keys_(shared.keys), states_(shared.aggregates), groups_(keys_.make_table()) {}

    void add(dynamic_context& context, chunk const& unit) {
        keys_.prepare(context, unit);
        chunk_flow::for_each(unit, [&](chunk_row const& row) {
            auto const [group, is_new] = groups_.insert(keys_.get(context, row));
            if (is_new) states_.grow(groups_.size());
            states_.assign(row, group);
        });
        states_.add(context, unit);
    }
    void each_row(dynamic_context& context, auto const& put) {
        for (std::size_t group = 0; group < states_.size(); ++group) {
            if (!put(states_.row(context, groups_, group))) return;
        }
    }

private:
    chunk_flow::key_reader& keys_;
    chunk_aggregates::states states_;
    group_table<datum_keys> groups_;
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
        std::int64_t wanted_rows = bound.count(context);  // It is negative if all are wanted.
        if (wanted_rows == 0) return flow_signal::more;
        flow_signal signal = flow_signal::more;
        auto const is_done = [&] { return signal == flow_signal::stop || wanted_rows == 0; };
        auto batch = std::make_unique<Batch>(recipe, wanted_rows);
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
            auto const complete = std::exchange(batch, std::make_unique<Batch>(recipe, wanted_rows));
            chunk_flow::cut(unit, *cut, unit.count, add);
            signal = pass_on(context, *complete, wanted_rows, sink);
            return is_done() ? flow_signal::stop : flow_signal::more;
        });
        return is_done() ? signal : pass_on(context, *batch, wanted_rows, sink);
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

    /// Unlike `chunk_flow::emitter`, it does not reset the arena, because the operators below may still have text there.
    template <class Sink>
    flow_signal pass_on(dynamic_context& context, Batch& batch, std::int64_t& wanted_rows, Sink& sink) {
        flow_signal signal = flow_signal::more;
        auto const flush = [&] {
            context.call.check_cancelled();
            if (output.size() != 0) signal = sink(output.take());
            output.clear();
        };
        output.clear();
        batch.each_row(context, [&](auto const& row) {
            for (std::size_t i = 0; i < output.width(); ++i) output.put(i, row.at(i));
            output.next_row();
            if (output.full()) flush();
            --wanted_rows;
            return signal == flow_signal::more && wanted_rows != 0;
        });
        flush();
        return signal;
    }
};

}  // namespace phantomdb::exec
