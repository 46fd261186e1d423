/// @file Runs a window operator: it sorts its input externally, and keeps one partition at a time in a buffer that spills.
///
///     sort key   partition key · order key
///     row        order key · the RANGE keys that it has · for each call: FILTER's result if it has one, arguments · columns
#pragma once

#include <phantomdb/exec/vector/operators/window.hpp>
#include <phantomdb/exec/vector/spill/chunk_output.hpp>

#include <deque>

namespace phantomdb::exec {

namespace {

class window_run {
public:
    window_run(window_rows& plan, dynamic_context& context, chunk_sink sink)
        : plan_(plan),
          context_(context),
          sink_(sink),
          call_(context.call.with_memory(text_)),
          sorted_(context.spill()),
          partition_(context.spill(), 6 + 2 * plan.calls.size()),
          out_(plan.all_types) {
        key_readers_.push_back(&plan.order);
        for (window_bound* const bound : {&plan.start, &plan.end}) {
            if (bound->value) key_readers_.push_back(&*bound->value);
        }
        types_.assign(key_readers_.size(), {type_id::bytea});
        for (window_call& call : plan.calls) {
            calls_.emplace_back(call, types_.size());
            if (call.filtered) types_.push_back({type_id::boolean});
            types_.insert(types_.end(), call.argument_types.begin(), call.argument_types.end());
        }
        first_column_ = types_.size();
        types_.insert(types_.end(), plan.types.begin(), plan.types.end());
    }

    flow_signal run() {
        row_encoder encoder(types_);
        plan_.child.run(context_, [&](chunk& unit) {
            add(unit, encoder);
            return flow_signal::more;
        });
        storage::slice record;
        bool has_record = sorted_.next(record);
        if (!has_record) return flow_signal::more;  // PostgreSQL does not compute the offsets then.
        std::int64_t const before = plan_.start.distance(context_, "starting"),
                           after = plan_.end.distance(context_, "ending");
        for (std::string key; has_record; partition_.clear()) {
            key = record.key.substr(0, record.key.size() - row_decoder(record.value).next().value.t.size());
            for (; has_record && record.key.starts_with(key); has_record = sorted_.next(record))
                partition_.append(record.value);
            if (pass_partition(before, after) == flow_signal::stop) return flow_signal::stop;
        }
        return out_.size() == 0 ? flow_signal::more : sink_(out_.take());
    }

private:
    struct call_state {
        call_state(window_call& of, std::size_t cell)
            : call(of),
              first_cell(cell),
              values(of.argument_types.size()),
              nulls(values.size()),
              inputs(values.size()) {
            if (of.function == query::window_function::no_function) states.emplace(*of.aggregate.kernel);
            for (std::size_t i = 0; i < inputs.size(); ++i)
                inputs[i] = {&values[i], &nulls[i], 0, of.argument_types[i]};
        }

        window_call& call;
        std::size_t first_cell;
        std::vector<datum> values, passes;
        std::vector<std::uint8_t> nulls;
        std::vector<kernel_input> inputs;
        std::optional<window_states> states;
        sliding_aggregate sliding;
    };

    void add(chunk const& unit, row_encoder& encoder) {
        plan_.partition.prepare(context_, unit);
        for (chunk_flow::order_reader* const reader : key_readers_) reader->prepare(context_, unit);
        std::vector<column_vector> inputs(key_readers_.size());
        std::vector<datum const*> filter_of(types_.size());  // An argument exists only for rows that pass its FILTER.
        for (call_state& state : calls_) {
            chunk passing = unit;
            if (state.call.filtered) {
                state.call.filter.narrow(context_, passing);
                state.passes.assign(chunk_capacity, datum{});
                for (std::size_t i = 0; i < passing.count; ++i) state.passes[passing.row(i)].i = 1;
                inputs.push_back({state.passes.data()});
            }
            if (passing.count != 0) state.call.arguments.prepare(context_, passing);
            for (std::size_t i = 0; i < state.call.arguments.size(); ++i) {
                if (state.call.filtered) filter_of[inputs.size()] = state.passes.data();
                inputs.push_back(passing.count != 0 ? state.call.arguments.inputs()[i] : column_vector());
            }
        }
        inputs.insert(inputs.end(), unit.columns.begin(), unit.columns.end());
        std::array<std::string, 3> keys;
        std::string sort_key;
        chunk_flow::for_each(unit, [&](chunk_row const& row) {
            sort_key.clear();
            plan_.partition.append(context_, sort_key, row);
            for (std::size_t i = 0; i < key_readers_.size(); ++i) {
                keys[i].clear();
                key_readers_[i]->append(context_, keys[i], row);
            }
            auto const cell_of = [&](std::size_t i) -> nullable_datum {
                if (i < key_readers_.size()) return datum{std::string_view(keys[i])};
                if (filter_of[i] != nullptr && filter_of[i][row.number].i == 0) return {};
                return cell_at(inputs[i], row.number);
            };
            sorted_.add(sort_key += keys[0], encoder.encode(cell_of));
        });
    }

    flow_signal pass_partition(std::int64_t before, std::int64_t after) {
        auto const key_of = [&](std::size_t row) { return row_decoder(partition_.at(row)).next().value.t; };
        window_frames frames(partition_.size(), key_of, plan_.frame, before, after);
        for (std::size_t row = 0; row < partition_.size(); ++row) {
            row_decoder cells(text_.copy(partition_.at(row)));
            cells.skip(1);
            std::string_view const start_key = plan_.start.value ? cells.next().value.t : std::string_view();
            std::string_view const end_key = plan_.end.value ? cells.next().value.t : std::string_view();
            window_position const& position = frames.next(start_key, end_key);
            cells.skip(first_column_ - key_readers_.size());
            std::size_t column = 0;
            for (; column < plan_.types.size(); ++column) out_.put(column, cells.next());
            for (call_state& state : calls_)
                out_.put(column++, state.states ? aggregate(state, position) : compute(state, position));
            out_.next_row();
            if ((out_.full() || text_.reserved() > text_limit_) && flush() == flow_signal::stop)
                return flow_signal::stop;
        }
        return flow_signal::more;
    }

    flow_signal flush() {
        context_.call.check_cancelled();
        flow_signal const signal = sink_(out_.take());
        out_.clear();
        context_.call.memory.reset();
        if (text_.reserved() <= text_limit_) return signal;
        // A large result that many rows share must not be computed again for each of them.
        text_.reset();
        text_limit_ = std::max(text_limit_, 4 * calls_.size() * largest_result_ + text_.reserved());
        for (call_state& state : calls_) state.sliding.forget_result();
        return signal;
    }

    nullable_datum lasting(call_state const& state, nullable_datum cell) {
        type_id const type = state.call.result.id;
        if (cell.null || !borrows_bytes(type, cell.value)) return cell;
        largest_result_ = std::max(largest_result_, borrowed_bytes(type, cell.value).size());
        return kept_in(text_, type, cell.value);
    }

    nullable_datum compute(call_state& state, window_position const& position) {
        auto const argument = [&](std::size_t row, std::size_t ordinal) {
            return row_decoder(partition_.at(row)).skip(state.first_cell + ordinal).next();
        };
        return lasting(state, window_function_value(state.call.function, position, state.inputs.size(), argument));
    }

    nullable_datum aggregate(call_state& state, window_position const& position) {
        aggregate_kernel const& functions = *state.call.aggregate.kernel;
        window_states& states = *state.states;
        auto const add_row = [&](std::size_t number, std::size_t row) {
            row_decoder cells(partition_.at(row));
            cells.skip(state.first_cell);
            if (state.call.filtered && cells.next().value.i == 0) return;
            cells.read(state.values, state.nulls);
            functions.add(call_, {state.inputs, nullptr, 1, states.at(number), 0, nullptr});
        };
        auto const restart = [&](std::size_t number) { states.restart(number); };
        auto const merge = [&](std::size_t into, std::size_t from) {
            functions.merge(states.at(into), states.at(from));
        };
        auto const finish = [&](std::size_t number) {
            return lasting(state, functions.finish(call_, states.at(number)));
        };
        return state.sliding.value(call_, {restart, add_row, merge, finish, state.call.may_merge}, position);
    }

    window_rows& plan_;
    dynamic_context& context_;
    chunk_sink sink_;
    arena text_;  // It has the text of the rows in `out_`.
    call_context call_;
    storage::record_sorter sorted_;
    storage::record_buffer partition_;
    chunk_builder out_;
    std::vector<chunk_flow::order_reader*> key_readers_;
    std::vector<sql_type> types_;
    std::deque<call_state> calls_;
    std::size_t first_column_ = 0, largest_result_ = 0, text_limit_ = std::size_t{2} << 20;
};

}  // namespace

flow_signal window_rows::run(dynamic_context& context, chunk_sink sink) {
    return window_run(*this, context, sink).run();
}

}  // namespace phantomdb::exec
