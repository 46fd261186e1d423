/// @file Defines `single_rows`, which passes rows on in chunks of one.
///
/// It stands below side effects, for which one row has to be finished before the next is begun: exec/vector/row_pacing.hpp.
#pragma once

#include <phantomdb/exec/vector/any_operator.hpp>

namespace phantomdb::exec {

struct single_rows {
    any_operator child;

    template <class Sink>
    flow_signal run(dynamic_context& context, Sink&& sink) {
        chunk one;
        return child.run(context, [&](chunk& unit) {
            for (std::size_t i = 0; i < unit.count; ++i) {
                one.columns = unit.columns;
                for (column_vector& column : one.columns) column = from_row(column, unit.row(i));
                one.selection = nullptr;
                one.count = 1;
                if (sink(one) == flow_signal::stop) return flow_signal::stop;
            }
            return flow_signal::more;
        });
    }
};

}  // namespace phantomdb::exec
