/// @file Defines `common_table_copier`, which gives each use of a correlated CTE a body of its own.
///
/// A step before `unnest_subqueries`: the uses may end up below different domains, and one body can read one domain only.
#pragma once

#include <phantomdb/plan/rewrite/query_editor.hpp>

namespace phantomdb::plan {

class common_table_copier : query_editor {
public:
    explicit common_table_copier(query::query_builder& query) : query_editor(query, {}) {}

    /// Returns whether there was such a CTE. The uses share their body until `compact` copies it.
    bool run() {
        nodes correlated;
        for (node number = 0; number < relation_count(); ++number) {
            relation const& r = rel(number);
            if (r.kind != relation_kind::common || uses_of_relation(view(), r.left).empty()) continue;
            if (!has_effects(view(), r.left)) correlated.push_back(number);
        }
        for (node number : correlated) {
            rel(number).kind = relation_kind::project;
            rel(number).expressions = q.add_list(columns(result_source(view(), rel(number).left)));
        }
        return !correlated.empty();
    }
};

}  // namespace phantomdb::plan
