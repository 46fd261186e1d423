/// @file Defines how tables that serve as job queues are planned.
///
/// A queue is often empty when its workers prepare their statements, and long a moment later. So a table that is read by
/// `ORDER BY … LIMIT … FOR UPDATE` is never planned as a small one. Its indexes cost little while it is small.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/facts.hpp>

#include <vector>

namespace phantomdb::plan {

/// Returns the facts to plan with, or none if `tables` need no change.
inline std::vector<table_facts> with_long_queues(query_view const& q, array_view<table_facts> tables) {
    constexpr double min_rows = 10'000;
    std::vector<table_facts> adjusted;
    for (relation const& limit : q.relations) {
        if (limit.kind != relation_kind::limit || limit.limit == none) continue;
        source_set locked;
        relation const* input = &q.relations[limit.left];
        for (; input->kind == relation_kind::project || input->kind == relation_kind::lock_rows;
             input = &q.relations[input->left]) {
            if (input->target != none) locked.add(input->target);
        }
        if (locked.empty() || input->kind != relation_kind::sort) continue;
        for_each_relation(q, input->left, [&](relation const& r) {
            if (r.kind != relation_kind::table || !locked.has(r.source) || tables[r.table].rows >= min_rows) return;
            if (adjusted.empty()) adjusted.assign(tables.begin(), tables.end());
            adjusted[r.table].rows = min_rows;
        });
    }
    return adjusted;
}

}  // namespace phantomdb::plan
