/// @file Defines `with_index_only_scans`, by which typed plans read the members of `including` from their index.
#pragma once

#include <phantomdb/plan/plan.hpp>
#include <phantomdb/schema/table_shape.hpp>

namespace phantomdb::detail {

/// Marks the scans whose index holds every member that the query reads. The choice of indexes stays as it is.
constexpr plan::plan with_index_only_scans(query::query_view const& q, array_view<table_shape const*> tables,
                                           plan::plan operators) {
    for (plan::plan_node& scan : operators.nodes) {
        if (scan.access != plan::access::index_equal && scan.access != plan::access::index_range) continue;
        query::node const source = q.relations[scan.relation].source;
        table_shape const& table = *tables[q.relations[scan.relation].table];
        key_shape const& key = table.keys[scan.index];
        // Changes and locks need the stored row.
        if (key.included.empty() ||
            holds_for_any(q.relations, [&](query::relation const& r) { return r.target == source; }))
            continue;
        growing_array<query::node> members;
        scan.is_index_only = true;
        for (query::expression const& e : q.expressions) {
            auto const is_it = [&](query::node member) { return member == e.column; };
            if (e.kind != query::expression_kind::column || e.source != source || holds_for_any(members, is_it))
                continue;
            members.push_back(e.column);
            scan.is_index_only &= holds_for_any(key.columns, is_it) || holds_for_any(key.included, is_it) ||
                                  (table.has_primary_key() && holds_for_any(table.keys[0].columns, is_it));
        }
        if (scan.is_index_only) scan.read_columns = operators.add_list(members);
    }
    return operators;
}

}  // namespace phantomdb::detail
