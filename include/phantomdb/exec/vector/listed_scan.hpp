/// @file Defines `listed_scan`: a table scan for each of several values of a key column, as in `where id in (5, 10, 15)`.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/exec/operators/table_scan.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/exec/vector/read_ahead.hpp>
#include <phantomdb/table/table_access.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// The values that a key column is searched for. Every value is looked for once, however often the list has it, in rising order; NULL finds nothing.
class value_list {
public:
    /// `values` has the values, or where `in_array` an array of them.
    value_list(expression_row values, bool in_array, type_id column)
        : values_(std::move(values)), in_array_(in_array), column_(column) {}

    void prepare(dynamic_context& context, chunk const& rows) { values_.prepare(context, rows); }

    /// Valid until the next call: they outlive the memory of the call, which each batch of rows takes back.
    std::vector<datum> const& at(std::size_t row) {
        kept_.reset();
        distinct_.clear();
        auto const add = [&](nullable_datum const& one) {
            if (!one.null) distinct_.push_back(kept_in(kept_, column_, one.value));
        };
        for (nullable_datum const& one : values_.get(row)) {
            if (!in_array_) {
                add(one);
            } else if (!one.null) {
                array_value const elements(one.value.t);
                for (std::size_t i = 0; i < elements.size(); ++i) add(elements[i]);
            }
        }
        auto const is_less = [&](datum const& a, datum const& b) { return compare(column_, a, b) < 0; };
        auto const is_equal = [&](datum const& a, datum const& b) { return compare(column_, a, b) == 0; };
        std::sort(distinct_.begin(), distinct_.end(), is_less);
        distinct_.erase(std::unique(distinct_.begin(), distinct_.end(), is_equal), distinct_.end());
        return distinct_;
    }

private:
    expression_row values_;
    bool in_array_;
    type_id column_;
    arena kept_;
    std::vector<datum> distinct_;
};

/// The rows come in no order that anybody may rely on.
class listed_scan {
public:
    using flow = chunk_flow;
    using one_scan = table_scan<table_reader, dynamic_bounds, stored_chunks>;

    listed_scan(one_scan scan, value_list values) : scan_(std::move(scan)), values_(std::move(values)) {}

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        if (!scan_.bounds.may_read(context)) return flow_signal::more;
        chunk row;
        row.count = 1;
        values_.prepare(context, row);
        std::vector<datum> const& values = values_.at(0);
        auto const bounds_of = [&](std::size_t i) {
            scan_.bounds.one_of = nullable_datum{values[i]};
            return scan_.bounds.evaluate(context);
        };
        for (std::size_t i = 0; i < values.size(); ++i) {
            context.call.check_cancelled();
            ahead_.before(i, values.size(), context.shared.view, scan_.reader, bounds_of);
            scan_.bounds.one_of = nullable_datum{values[i]};
            if (scan_.run(context, sink) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

private:
    one_scan scan_;
    value_list values_;
    read_ahead ahead_;
};

}  // namespace phantomdb::exec
