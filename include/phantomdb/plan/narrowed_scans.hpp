/// @file Defines `narrow_full_scans`, by which typed queries use indexes for IS NULL and for prefixes.
///
/// Programs assert the indexes and the sorts of their plans. So these predicates take no part in planning. They only
/// replace full scans in the finished plan.
#pragma once

#include <phantomdb/plan/key_tests.hpp>

namespace phantomdb::plan {

namespace detail {

/// A LIKE pattern that is a parameter may begin with a wildcard, and a whole index is slower to read than its table.
constexpr bool has_certain_prefix(query_view const& q, pattern_test const& test) {
    if (test.kind != pattern_kind::like) return test.kind == pattern_kind::prefix;
    std::string_view const text = text_argument(q, q.expressions[test.conjunct], 1);
    return !text.empty() && text[0] != '%' && text[0] != '_';
}

constexpr void narrow_by(query_view const& q, table_facts const& table, node conjunct, plan_node& scan) {
    constexpr double many_nulls = 0.1;
    node const source = q.relations[scan.relation].source;
    auto const null_test = as_null_test(q, table, conjunct, source);
    auto const pattern = as_pattern_test(q, table, conjunct, source, source_set(source));
    if (!null_test && !pattern) return;
    node const column = null_test ? null_test->column : pattern->column;
    if (null_test && !table.null_shares.empty() && table.null_shares[column] > many_nulls) return;
    for (std::size_t i = 0; i < table.indexes.size(); ++i) {
        index_facts const& index = table.indexes[i];
        if (index.hashed || index.partial || index.columns.empty() || index.columns[0] != column) continue;
        if (null_test ? index.primary : !has_certain_prefix(q, *pattern)) continue;
        scan.access = index.primary ? access::primary_range : access::index_range;
        scan.index = static_cast<node>(i);
        if (null_test) {
            scan.null_keys = 1;
        } else {
            scan.lower = {pattern->pattern, true};
            scan.pattern = pattern->kind;
        }
        return;
    }
}

/// Whether the plan has left out a sort, and so may rely on the order of a full scan.
constexpr bool omits_sort(query_view const& q, plan const& operators) {
    for (std::size_t i = 0; i < q.relations.size(); ++i) {
        auto const sorts_it = [&](plan_node const& p) {
            return p.kind == operator_kind::sort && p.relation == static_cast<node>(i);
        };
        if (q.relations[i].kind == relation_kind::sort && !holds_for_any(operators.nodes, sorts_it)) return true;
    }
    return false;
}

}  // namespace detail

/// The filters of the scans stay as they are.
constexpr plan narrow_full_scans(query_view const& q, array_view<table_facts> tables, plan operators) {
    for (plan_node& scan : operators.nodes) {
        for (node i = 0; scan.access == access::full && scan.index == none && i < scan.filter.count; ++i) {
            node const conjunct = operators.lists[scan.filter.first + i];
            expression const& e = q.expressions[conjunct];
            if (e.kind != expression_kind::is_null && pattern_kind_of(e) == pattern_kind::absent) continue;
            if (detail::omits_sort(q, operators)) return operators;
            detail::narrow_by(q, tables[q.relations[scan.relation].table], conjunct, scan);
        }
    }
    return operators;
}

}  // namespace phantomdb::plan
