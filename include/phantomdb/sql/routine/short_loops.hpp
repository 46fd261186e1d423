/// @file Defines the shortcut for FOR loops that lock a few rows, which need neither a portal nor a thread.
///
/// A loop reads its first rows ahead. If locks are the only side effects of its query, these rows can be read by an ordinary statement
/// with a LIMIT. Should more rows follow, the loop starts over with its portal, and finds the first ones locked already.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

namespace phantomdb::sql::pl {

/// Whether a second run of `query` would lock the same rows and do nothing else.
inline bool only_locks_rows(compiled_query const& query) {
    auto const is_volatile = [](query::expression const& e) {
        return e.kind == query::expression_kind::call && signature_of(e.function).changes() == volatility::volatile_;
    };
    return query.bound.calls.empty() && std::ranges::none_of(query.bound.query.view().expressions, is_volatile);
}

/// Whether `query` has a LIMIT of exactly `rows`.
inline bool is_limited_to(compiled_query const& query, std::size_t rows) {
    query::query_view const q = query.bound.query.view();
    query::node top = q.root;
    while (q.relations[top].kind == query::relation_kind::project) top = q.relations[top].left;
    query::relation const& limit = q.relations[top];
    if (limit.kind != query::relation_kind::limit || limit.with_ties || limit.limit == query::none) return false;
    query::expression const& count = q.expressions[limit.limit];
    bool const is_widened = count.kind == query::expression_kind::cast &&
                            q.expressions[q.list(count.arguments)[0]].type.id == type_id::int4;
    return plan::literal_count(q, is_widened ? q.list(count.arguments)[0] : limit.limit) ==
           static_cast<std::int64_t>(rows);
}

/// Returns a copy of `prepared` that stops after `rows` rows, and keeps it in `prepared`.
inline prepared_statement const& first_rows_of(prepared_statement const& prepared, std::uint8_t rows) {
    if (!prepared.cursor_query) {
        auto copy = std::make_shared<prepared_statement>(prepared);
        copy->compiled = nullptr;
        copy->other_shapes.clear();
        copy->rows_read = rows;
        prepared.cursor_query = std::move(copy);
    }
    return *prepared.cursor_query;
}

}  // namespace phantomdb::sql::pl
