/// @file Defines `listed_scan`: a table scan for each of several values of a key column, as in `where id in (5, 10, 15)`.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/exec/operators/table_scan.hpp>
#include <phantomdb/exec/table_access.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/compare.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Every value is looked for once, however often the list has it, in rising order; NULL finds nothing. The rows come in no order that
/// anybody may rely on.
class listed_scan {
public:
    using flow = chunk_flow;
    using one_scan = table_scan<table_reader, dynamic_bounds, stored_chunks>;

    /// `values` has the values, or where `in_array` an array of them.
    listed_scan(one_scan scan, expression_row values, bool in_array, type_id column)
        : scan_(std::move(scan)), values_(std::move(values)), in_array_(in_array), column_(column) {}

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        if (!scan_.bounds.may_read(context)) return flow_signal::more;
        for (datum const& value : distinct_values(context)) {
            context.call.check_cancelled();
            scan_.bounds.one_of = nullable_datum{value};
            if (scan_.run(context, sink) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

private:
    /// They outlive the memory of the call, which each batch of rows takes back.
    std::vector<datum> distinct_values(dynamic_context& context) {
        kept_.reset();
        std::vector<datum> made;
        auto const add = [&](nullable_datum const& one) {
            if (one.null) return;
            made.push_back(kept_in(kept_, column_, one.value));
        };
        chunk row;
        row.count = 1;
        values_.prepare(context, row);
        for (nullable_datum const& one : values_.get(0)) {
            if (!in_array_) {
                add(one);
            } else if (!one.null) {
                array_value const elements(one.value.t);
                for (std::size_t i = 0; i < elements.size(); ++i) add(elements[i]);
            }
        }
        std::sort(made.begin(), made.end(), [&](datum const& a, datum const& b) { return compare(column_, a, b) < 0; });
        made.erase(std::unique(made.begin(), made.end(),
                               [&](datum const& a, datum const& b) { return compare(column_, a, b) == 0; }),
                   made.end());
        return made;
    }

    one_scan scan_;
    expression_row values_;
    bool in_array_;
    type_id column_;
    arena kept_;
};

}  // namespace phantomdb::exec
