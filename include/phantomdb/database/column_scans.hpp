/// @file Defines `with_column_scans`, by which typed plans read columnar tables and indexes by vectors.
#pragma once

#include <phantomdb/plan/plan.hpp>
#include <phantomdb/schema/table_shape.hpp>

namespace phantomdb::detail {

/// Marks the forward scans of columnar tables. A full scan of another table gets the narrowest columnar index that has all
/// members which the query reads.
constexpr plan::plan with_column_scans(query::query_view const& q, array_view<table_shape const*> tables,
                                       plan::plan operators) {
    constexpr std::size_t mask_bits = 64;  // A scan names its members by the bits of a word.
    for (std::size_t number = 0; number < operators.nodes.size(); ++number) {
        plan::plan_node& scan = operators.nodes[number];
        if (scan.access != plan::access::full && scan.access != plan::access::primary_range) continue;
        table_shape const& table = *tables[q.relations[scan.relation].table];
        bool const is_columnar = table.method == schema::engine::columnar;
        if (!is_columnar && !holds_for_any(table.keys, [](key_shape const& key) { return key.is_columnar(); }))
            continue;
        query::node const source = q.relations[scan.relation].source;
        auto const looks_it_up = [&](plan::plan_node const& join) {
            return join.kind == plan::operator_kind::lookup_join && join.right == static_cast<query::node>(number);
        };
        if (scan.reverse || scan.any_of != plan::none || table.record->members.size() > mask_bits ||
            holds_for_any(operators.nodes, looks_it_up) ||
            holds_for_any(q.relations, [&](query::relation const& r) { return r.target == source; }))
            continue;
        scan.is_index_only = is_columnar;
        for (std::size_t k = 0; !is_columnar && scan.access == plan::access::full && k < table.keys.size(); ++k) {
            key_shape const& key = table.keys[k];
            bool const has_members =
                key.is_columnar() && holds_for_all(q.expressions, [&](query::expression const& e) {
                    return e.kind != query::expression_kind::column || e.source != source ||
                           holds_for_any(key.columns, [&](query::node member) { return member == e.column; });
                });
            if (!has_members || (scan.is_index_only && table.keys[scan.index].columns.size() <= key.columns.size()))
                continue;
            scan.index = static_cast<query::node>(k);
            scan.is_index_only = true;
        }
    }
    return operators;
}

}  // namespace phantomdb::detail
