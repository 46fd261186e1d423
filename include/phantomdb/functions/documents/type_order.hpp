/// @file Defines MongoDB's order of values, which expressions and update operators use.
///
/// Indexes, filters and `sort` use the order of `jsonb` instead. Both orders agree on equality, and on two scalars of one type.
#pragma once

#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/value/document.hpp>

#include <algorithm>
#include <compare>

namespace phantomdb::documents {

/// The types ascend in this order: missing, null, number, string, object, array, boolean.
inline int type_rank(maybe_value value) {
    if (!value) return 0;
    if (value->is_null()) return 1;
    if (value->is_number()) return 2;
    if (value->is_string()) return 3;
    if (value->is_object()) return 4;
    return value->is_array() ? 5 : 6;
}

/// Returns MongoDB's name of the value's type, but "number" for all numbers.
inline std::string_view type_alias(maybe_value value) {
    constexpr std::string_view names[] = {"missing", "null", "number", "string", "object", "array", "bool"};
    return names[type_rank(value)];
}

/// Arrays are compared element by element. Objects are compared member by member: by type, then name, then value.
inline std::strong_ordering compare_in_type_order(maybe_value a, maybe_value b) {
    if (type_rank(a) != type_rank(b) || !a) return type_rank(a) <=> type_rank(b);
    if (a->is_scalar()) return compare(*a, *b);
    for (std::size_t i = 0, count = std::min(a->size(), b->size()); i < count; ++i) {
        document_view const left = a->is_array() ? a->element(i) : a->member(i);
        document_view const right = b->is_array() ? b->element(i) : b->member(i);
        auto order = type_rank(left) <=> type_rank(right);
        if (order == 0 && a->is_object()) order = detail::compare_bytes(a->key(i), b->key(i));
        if (order == 0) order = compare_in_type_order(left, right);
        if (order != 0) return order;
    }
    return a->size() <=> b->size();
}

inline bool precedes_in_type_order(document_view a, document_view b) { return compare_in_type_order(a, b) < 0; }

}  // namespace phantomdb::documents
