/// @file Defines `has_stray_column`, the check that follows the rewrites.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>

namespace phantomdb::plan {

/// Whether a column is used, in or below a relation, where its source is not visible. Operators would read it as null. `outer`: the sources
/// that are visible around the relation.
inline bool has_stray_column(query_view const& q, node number, source_set outer, common_tables_seen& seen) {
    check_cancelled();
    relation const& r = q.relations[number];
    if (seen.again(r)) return false;
    source_set inner = outer;
    if (r.left != none) {
        if (has_stray_column(q, r.left, outer, seen)) return true;
        inner.add(visible(q, r.left));
    }
    if (r.right != none) {
        if (has_stray_column(q, r.right, r.lateral && r.detail == none ? inner : outer, seen)) return true;
        inner.add(visible(q, r.right));
    }
    for (node own : {r.source, r.target, r.excluded}) {
        if (own != none) inner.add(own);
    }
    bool found = false;
    auto const look = [&](auto const& self, node part) -> void {
        expression const& e = q.expressions[part];
        if (e.kind == expression_kind::column && !inner.has(e.source)) found = true;
        if (e.relation != none && has_stray_column(q, e.relation, inner, seen)) found = true;
        for_each_operand(q, e, [&](node operand) { self(self, operand); });
    };
    for_each_expression(q, r, [&](node e) { look(look, e); });
    return found;
}

}  // namespace phantomdb::plan
