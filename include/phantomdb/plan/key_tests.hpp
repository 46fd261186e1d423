/// @file Recognises the predicates besides comparisons that bound an ordered index: IS NULL, and patterns with a prefix.
#pragma once

#include <phantomdb/plan/access_path.hpp>

namespace phantomdb::plan {

/// Returns `key IS NULL` as an equality without a bound.
constexpr std::optional<column_comparison> as_null_test(query_view const& q, table_facts const& table, node conjunct,
                                                        node source) {
    expression const& e = q.expressions[conjunct];
    if (e.kind != expression_kind::is_null) return std::nullopt;
    node const column = key_column(q, q.lists[e.arguments.first], source, table.expressions);
    if (column == none || holds_for_any(table.paths, [&](path_facts const& path) { return path.key == column; }))
        return std::nullopt;
    return column_comparison{conjunct, column, none, comparison::equal};
}

/// A conjunct that matches a key with a pattern. It remains a filter, because its range can hold other keys too.
struct pattern_test {
    node conjunct = none, column = none, pattern = none;
    pattern_kind kind = pattern_kind::absent;
};

constexpr pattern_kind pattern_kind_of(expression const& e) {
    if (e.kind != expression_kind::call) return pattern_kind::absent;
    switch (e.function) {
        case function_id::starts_with:
        case function_id::starts_with_operator: return pattern_kind::prefix;
        case function_id::text_like:
        case function_id::bpchar_like:
        case function_id::bytea_like: return pattern_kind::like;
        case function_id::text_matches:
        case function_id::bpchar_matches:
        case function_id::name_matches: return pattern_kind::regex;
        default: return pattern_kind::absent;
    }
}

/// The key must be in byte order, and the pattern must use none of the `unbound` sources.
constexpr std::optional<pattern_test> as_pattern_test(query_view const& q, table_facts const& table, node conjunct,
                                                      node source, source_set const& unbound) {
    expression const& e = q.expressions[conjunct];
    pattern_kind const kind = pattern_kind_of(e);
    if (kind == pattern_kind::absent) return std::nullopt;
    node const key = q.lists[e.arguments.first], pattern = q.lists[e.arguments.first + 1];
    type_id const type = q.expressions[without_relabels(q, key)].type.id;
    bool const is_bytewise = type == type_id::text || type == type_id::varchar || type == type_id::name ||
                             type == type_id::bpchar || type == type_id::bytea;
    node const column = is_bytewise ? key_column(q, key, source, table.expressions) : none;
    if (column == none || is_volatile(q, pattern) || has_subquery(q, pattern) || uses(q, pattern).touches(unbound))
        return std::nullopt;
    return pattern_test{conjunct, column, pattern, kind};
}

/// Whether the test is on the column after the equal prefix.
constexpr bool continues_prefix(index_facts const& index, index_match const& match, pattern_test const& test) {
    return !index.hashed && match.fixed.size() < index.columns.size() &&
           index.columns[match.fixed.size()] == test.column;
}

/// Replaces the range of a match with that of a test that `continues_prefix`.
constexpr index_match with_pattern(index_match match, pattern_test const& test) {
    match.bounding.resize(match.fixed.size());
    match.decided = match.bounding;
    match.bounding.push_back(test.conjunct);
    match.choice.lower = {test.pattern, true};
    match.choice.upper = {};
    match.choice.pattern = test.kind;
    return match;
}

}  // namespace phantomdb::plan
