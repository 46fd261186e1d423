/// @file Defines the operators that make rows from nothing but expressions: one row, VALUES, functions, system tables.
#pragma once

#include <phantomdb/exec/vector/chunk_flow.hpp>
#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/exec/vector/operators/paused_common.hpp>
#include <phantomdb/functions/row_function.hpp>

#include <algorithm>
#include <deque>
#include <memory>
#include <vector>

namespace phantomdb::exec {

/// SELECT without FROM.
struct one_row {
    template <class Sink>
    flow_signal run(dynamic_context&, Sink&& sink) {
        chunk unit;
        unit.count = 1;
        return sink(unit);
    }
};

struct value_rows {
    std::vector<std::vector<any_expression>> rows;
    std::vector<sql_type> types;
    bool one_by_one = false;  ///< see single_rows.hpp

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        chunk_builder out(types);
        chunk nothing;
        nothing.count = 1;
        for (auto& row : rows) {
            for (std::size_t i = 0; i < row.size(); ++i) out.put(i, cell_at(row[i]->evaluate(context, nothing), 0));
            out.next_row();
            if (!out.full() && !one_by_one) continue;
            if (sink(out.take()) == flow_signal::stop) return flow_signal::stop;
            out.clear();
            context.call.memory.reset();
        }
        return out.size() == 0 ? flow_signal::more : sink(out.take());
    }
};

/// A set-returning function in FROM. `ordinality`: the last column counts the rows.
struct function_rows {
    function_id function;
    expression_row arguments;
    std::vector<sql_type> argument_types;
    std::vector<sql_type> types;
    bool ordinality = false;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        chunk nothing;
        nothing.count = 1;
        arena
            own_memory;  // of the function and its arguments: that of the operators above is taken back for each chunk
        dynamic_context own = context.with_memory(own_memory);
        arguments.prepare(own, nothing);
        auto row = arguments.get(0);
        std::vector<nullable_datum> cells(row.begin(), row.end());
        if (signature_of(function).is_strict() && has_null(cells)) return flow_signal::more;
        std::vector<kernel_input> inputs(cells.size());
        for (std::size_t i = 0; i < cells.size(); ++i) inputs[i].type = argument_types[i];

        chunk_builder out(types);
        arena memory;  // the text of the rows in `out`
        flow_signal signal = flow_signal::more;
        std::int64_t number = 0;
        auto const pass = [&] {
            context.call.check_cancelled();
            signal = sink(out.take());
            out.clear();
            memory.reset();
            context.call.memory.reset();
            return signal == flow_signal::more;
        };
        auto on_row = [&](std::span<nullable_datum const> columns) {
            // A routine emits no cells where its next row has side effects, which have to wait until that row is wanted.
            if (columns.empty() && function == function_id::routine_rows) return out.size() == 0 || pass();
            for (std::size_t i = 0; i < columns.size() && i < types.size(); ++i) {
                nullable_datum cell = columns[i];
                if (!cell.null) cell.value = kept_in(memory, types[i].id, cell.value);
                out.put(i, cell);
            }
            if (ordinality) out.put(types.size() - 1, datum{++number});
            out.next_row();
            return out.full() ? pass() : signal == flow_signal::more;
        };
        row_function_of(function)(own.call, {cells.data(), inputs.data(), cells.size()}, on_row);
        if (signal == flow_signal::stop || out.size() == 0) return signal;
        return sink(out.take());
    }
};

/// Several set-returning functions of one column each, side by side: as many rows as the longest gives, nulls after the end
/// of the others. The rows of all but the first are kept. For each row, the functions are called in their order.
struct lockstep_rows {
    struct later_function {
        std::shared_ptr<any_operator> rows;
        bool is_row_by_row;  ///< Its side effects must wait until their row is read, so it is paused on a thread.
    };

    function_rows first;
    std::vector<later_function> others;
    std::vector<sql_type> types;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        std::deque<partial_common_table> kept;
        for (std::size_t f = 0; f < others.size(); ++f)
            kept.emplace_back(others[f].rows, context, std::vector<sql_type>{types[f + 1]});
        bool const one_by_one = std::ranges::any_of(others, &later_function::is_row_by_row);
        chunk_builder out(types);
        std::size_t number = 0;
        // Returns whether one of the other functions has a value for the next row.
        auto advance_others = [&] {
            bool has_row = false;
            for (std::size_t f = 0; f < kept.size(); ++f) {
                while (number >= kept[f].size() && kept[f].advance(others[f].is_row_by_row)) {
                }
                has_row |= number < kept[f].size();
            }
            return has_row;
        };
        auto put_row = [&](nullable_datum first_cell) {
            out.put(0, first_cell);
            for (std::size_t f = 0; f < kept.size(); ++f)
                out.put(f + 1, number < kept[f].size() ? kept[f].at(number, 0) : nullable_datum{});
            out.next_row();
            ++number;
        };
        auto pass = [&] {
            if (out.size() == 0) return flow_signal::more;
            flow_signal signal = sink(out.take());
            out.clear();
            return signal;
        };
        // The text of a chunk's rows goes with the chunk.
        flow_signal signal = first.run(context, [&](chunk& unit) {
            for (std::size_t i = 0; i < unit.count; ++i) {
                advance_others();
                put_row(chunk_row{&unit, unit.row(i)}.at(0));
                if (one_by_one && pass() == flow_signal::stop) return flow_signal::stop;
            }
            return pass();
        });
        while (signal == flow_signal::more && advance_others()) {
            put_row({});
            if (one_by_one || out.full()) signal = pass();
        }
        return signal == flow_signal::stop ? signal : pass();
    }
};

/// The rows of a system table, made by C++ code over the catalog.
struct produced_rows {
    table_binding const* table;
    std::vector<std::size_t> columns;
    std::vector<sql_type> types;
    std::vector<sql_type> all_types;

    /// Tables that grow with the schema, and that drivers read many times in one query, are made once for a statement.
    std::shared_ptr<tuple_store> rows_for(dynamic_context& context) const {
        constexpr schema::object_id pg_attribute_id = 1249;
        schema::object_id const id = table->layout->table->id;
        bool const is_kept = id == schema::pg_class_id || id == schema::pg_type_id || id == pg_attribute_id;
        auto const key = -static_cast<query::node>(id);  // the keys of CTEs are not negative
        if (auto const known = context.shared.common.find(key); known != context.shared.common.end())
            return std::static_pointer_cast<tuple_store>(known->second);
        auto rows = std::make_shared<tuple_store>(all_types);
        table->produce(*rows, nullptr);
        if (is_kept) context.shared.common[key] = rows;
        return rows;
    }

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        auto const held = rows_for(context);
        tuple_store const& rows = *held;
        chunk_builder out(types);
        for (std::size_t r = 0; r < rows.size(); ++r) {
            for (std::size_t i = 0; i < columns.size(); ++i) {
                out.put(i, columns[i] < all_types.size() ? rows.at(r, columns[i]) : nullable_datum{});
            }
            out.next_row();
            if (!out.full()) continue;
            if (sink(out.take()) == flow_signal::stop) return flow_signal::stop;
            out.clear();
        }
        return out.size() == 0 ? flow_signal::more : sink(out.take());
    }
};

/// FETCH FIRST … ROWS WITH TIES: after the last row come those that sort equal to it.
struct limit_with_ties {
    any_operator child;
    chunk_flow::row_count skip, take;
    chunk_flow::order_reader order;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        std::int64_t over = skip.count(context), wanted = take.count(context);
        if (over < 0) over = 0;
        if (wanted == 0) return flow_signal::more;
        std::int64_t seen = 0;
        std::string last, key;
        flow_signal signal = flow_signal::more;  // the sink's: having enough rows here ends nothing above
        child.run(context, [&](chunk& unit) {
            order.prepare(context, unit);
            bool done = false;
            auto keep = [&](chunk_row const& row) {
                ++seen;
                if (done || seen <= over) return false;
                if (wanted < 0 || seen < over + wanted) return true;
                key.clear();
                order.append(context, key, row);
                if (seen == over + wanted) last = key;
                done = key != last;
                return !done;
            };
            signal = chunk_flow::keep_rows(unit, keep, sink);
            return done ? flow_signal::stop : signal;
        });
        return signal;
    }
};

}  // namespace phantomdb::exec
