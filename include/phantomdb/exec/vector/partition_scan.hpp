/// @file Defines `partition_scan`, which reads the partitions that remain once the operands of its predicates are known.
#pragma once

#include <phantomdb/exec/vector/listed_scan.hpp>
#include <phantomdb/table/partitions/partition_reader.hpp>

#include <optional>
#include <vector>

namespace phantomdb::exec {

/// The predicates on partition keys, in the shape of a `partition_filter`. The scan still tests them on each row.
struct pruning_predicates {
    struct test {
        std::size_t column;
        plan::comparison op;
        std::optional<value_list> operands;
        nullable_datum constant{};  ///< It counts if there are no operands.
    };
    std::vector<test> tests;
    std::vector<std::vector<pruning_predicates>> disjunctions;

    bool empty() const { return tests.empty() && disjunctions.empty(); }
    /// The result borrows its values until the next call.
    partition_filter evaluate(dynamic_context& context);
};

/// A `partition_reader` that prunes before each run.
struct pruned_reader : partition_reader {
    using partition_reader::partition_reader;
    pruning_predicates predicates;

    void prepare(dynamic_context& context) {
        filter = predicates.evaluate(context);
        usage = context.shared.usage;
    }
};

struct partition_scan {
    using flow = chunk_flow;

    pruned_reader reader;
    dynamic_bounds bounds;
    stored_chunks rows;
    std::optional<value_list> listed{};  ///< See `plan_node::any_of`.

    flow_signal run(dynamic_context& context, chunk_sink sink);
    /// Calls `visit` once, or for each listed value. The bounds stay valid while `visit` reuses the context's memory.
    flow_signal each_span(dynamic_context& context, function_ref<flow_signal(scan_bounds const&)> visit);
};

}  // namespace phantomdb::exec
