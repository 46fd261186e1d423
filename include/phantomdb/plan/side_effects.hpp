/// @file Defines which parts of a query have side effects, so that it matters in which order and for which rows they are computed.
///
/// Not every volatile function has them: nobody can tell whether `random()` was called for a row that was then dropped.
#pragma once

#include <phantomdb/plan/rewrite/properties.hpp>

#include <algorithm>
#include <string_view>

namespace phantomdb::plan {

/// Whether `e` itself is a call that changes or reads state which other calls of the statement share, such as a sequence or a table.
inline bool is_side_effect(expression const& e) {
    constexpr std::string_view independent[] = {
        "random",           "clock_timestamp",  "timeofday",          "gen_random_uuid",  "gen_random_bytes",
        "gen_salt",         "uuid_generate_v1", "uuid_generate_v1mc", "uuid_generate_v4", "pg_is_in_recovery",
        "pg_relation_size", "pg_table_size",    "pg_indexes_size",    "pg_database_size", "pg_total_relation_size"};
    if (e.kind != expression_kind::call) return false;
    function_signature const& function = signature_of(e.function);
    return function.changes() == volatility::volatile_ && std::ranges::count(independent, function.name) == 0;
}

inline bool is_row_lock(relation const& r) { return r.kind == relation_kind::lock_rows; }

inline bool changes_rows(relation const& r) { return changes_or_locks(r) && !is_row_lock(r); }

/// Whether any part of the query locks rows or is a call with side effects.
inline bool has_side_effects(query_view const& q) {
    return std::ranges::any_of(q.expressions, is_side_effect) || std::ranges::any_of(q.relations, is_row_lock);
}

namespace detail {

template <class Start>
bool finds_side_effect(query_view const& q, Start start) {
    bool found = false;
    deep_walk walk(
        q, [&](relation const& r) { found = found || is_row_lock(r); },
        [&](node e) { found = found || is_side_effect(q.expressions[e]); });
    start(walk);
    return found;
}

}  // namespace detail

/// The same for one expression, with its subqueries.
inline bool expression_has_side_effects(query_view const& q, node number) {
    return detail::finds_side_effect(q, [&](auto& walk) { walk.from_expression(number); });
}

/// The same for one relation, with its inputs and subqueries.
inline bool relation_has_side_effects(query_view const& q, node number) {
    return detail::finds_side_effect(q, [&](auto& walk) { walk.from_relation(number); });
}

/// Whether an expression or one of its subqueries calls a volatile function, so that a second evaluation may give another value.
inline bool calls_volatile_function(query_view const& q, node number) {
    bool found = false;
    auto const on_expression = [&](node part) {
        expression const& e = q.expressions[part];
        found |= e.kind == expression_kind::call && signature_of(e.function).changes() == volatility::volatile_;
    };
    deep_walk(q, [](relation const&) {}, on_expression).from_expression(number);
    return found;
}

}  // namespace phantomdb::plan
