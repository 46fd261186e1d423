/// @file Defines `index_coverage`, which decides whether a scan can do without the table's rows.
///
/// A column is read above a scan if the query mentions it more often than the predicates that the index decides.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/rewrite/properties.hpp>

namespace phantomdb::plan {

/// Belongs to one planner, and borrows its query. It walks the query when it is first asked.
class index_coverage {
public:
    constexpr explicit index_coverage(query_view query) : q_(query) {}

    /// Makes `choice` an index-only scan if it can be one. `conjuncts` are all predicates of the scan.
    constexpr void apply(table_facts const& table, node source, array_view<node> conjuncts, access_choice& choice) {
        index_facts const& index = table.indexes[choice.index];
        if (!index.can_cover && choice.kind != access::inverted) return;
        if (mentions_.empty()) count_mentions();
        growing_array<node> mentions = mentions_[source], residual, columns;
        auto discount = column_walk(q_, [&](node e) {
            if (q_.expressions[e].source == source) --mentions[q_.expressions[e].column];
        });
        for (node const c : conjuncts) {
            bool const is_decided = !contains(choice.residual, c) ||
                                    (index.partial && table.expressions->guarantees(q_, source, choice.index, c));
            if (is_decided) discount.from_expression(c);
            else residual.push_back(c);
        }
        for (node column = 0; column <= q_.sources[source].columns.count; ++column) {
            if (mentions[column] == 0) continue;
            if (!contains(index.covered, column)) return;
            columns.push_back(column);
        }
        choice.is_index_only = true;
        choice.read_columns = std::move(columns);
        choice.residual = std::move(residual);
    }

private:
    constexpr void count_mentions() {
        for (query::source const& source : q_.sources)
            mentions_.emplace_back().resize(static_cast<std::size_t>(source.columns.count) + 1);
        auto const on_relation = [&](relation const& r) {
            if (r.target != none) ++mentions_[r.target].back();  // Changes and locks read the row key.
        };
        auto const on_expression = [&](node number) {
            expression const& e = q_.expressions[number];
            if (e.kind == expression_kind::column) ++mentions_[e.source][e.column];
        };
        deep_walk(q_, on_relation, on_expression).from_relation(q_.root);
    }

    query_view q_;
    growing_array<growing_array<node>> mentions_;  // By source and column. No index covers the last one, the row key.
};

}  // namespace phantomdb::plan
