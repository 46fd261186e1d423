/// @file Defines the typed form of exec/vector/operators/distance_reporter.hpp.
#pragma once

#include <phantomdb/exec/typed/expression.hpp>
#include <phantomdb/exec/typed/rows.hpp>
#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/plan/guided_scan.hpp>
#include <phantomdb/table/top_k_feedback.hpp>

namespace phantomdb::exec::detail {

/// The scan and its sort run with the same cache.
template <node Scan>
top_k_feedback& feedback_of(subquery_cache& cache) {
    return cache.state_of<top_k_feedback>(INT32_MIN / 2 + Scan, [](top_k_feedback&) {});
}

template <class Scope, node Scan, node Distance, class Child, class Bound>
struct typed_distance_reporter {
    using flow = typename Child::flow;
    static constexpr auto const& scan = plan_at<Scope, Scan>;
    static constexpr auto const& table = relation_at<Scope, scan.relation>;

    Child child;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        top_k_feedback& feedback = feedback_of<Scan>(*context.subqueries);
        feedback = {Bound().count(context)};
        constexpr std::uint64_t columns = plan::early_filter_columns(Scope::query.view(), Scope::plan.view(), scan);
        if constexpr (columns != 0) {
            schema::table_layout const* const layout = context.layouts[static_cast<std::size_t>(table.table)];
            auto const accepts = [&context, layout](storage::slice stored) {
                using cells = stored_cells<Scope, table.source>;
                return typed_condition<Scope, scan.filter>()(
                    context, source_row<table.source, cells>{cells::of(stored, layout)});
            };
            if (has_stored_order(*layout)) feedback.filter = {accepts, columns};
        }
        return child.run(context, [&](auto& row) {
            feedback.add(to_nullable_datum(evaluate<Scope, Distance>(context, row)));
            return sink(row);
        });
    }
};

}  // namespace phantomdb::exec::detail
