/// @file Defines what flows between operators, and the vocabulary operators are written in.
///
/// An operator pushes *units* into a sink: `run(context, sink)`, where `sink(unit)` answers whether to go on. In a typed plan a
/// unit is one row, known to the compiler; in a plan made at run time it is a `chunk` of up to 2048 rows. Operators are
/// written once, over a **flow**: `row_flow` (exec/typed/row_flow.hpp) or `chunk_flow` (exec/vector/chunk_flow.hpp). A flow offers
///
///     unit, row                      what is pushed; one row of it
///     keep_if(context, unit, predicate, sink)            pass on the rows a predicate holds for
///     transform(context, unit, projection, sink)         pass on what a projection makes of each row
///     for_each(unit, f)                                  f(row) for each row, in order
///     key_reader<Keys>                                   prepare(context, unit), then get(row): a key to hash and compare
///     row_store<Child>                                   keeps rows: push(context, row), then [number]
///     joiner<Left, Right, Kind, Condition>               pairs rows and applies the join's kind and condition
///     emitter<Shape>                                     passes on rows made one by one
///
/// so that `hash_join`, `aggregate` or `sort` read the same whether one inlined instruction or a loop over vectors is behind
/// each word.
#pragma once

#include <phantomdb/table/flow_signal.hpp>

#include <concepts>
#include <cstdint>

namespace phantomdb::exec {

/// How the `Overflow` of an operator continues when memory runs out.
enum class overflow_kind : std::uint8_t {
    none,
    takes_over,     ///< It finishes the work (exec/vector/spill/).
    extends_table,  ///< The operator continues, and asks it for what is not in memory (exec/typed/spilling_tables.hpp).
};

struct no_overflow {
    static constexpr overflow_kind kind = overflow_kind::none;

    template <class Context>
    static constexpr no_overflow make(Context&) {
        return {};
    }
};

}  // namespace phantomdb::exec
