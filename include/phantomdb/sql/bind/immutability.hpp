/// @file Defines `is_immutable`: whether a bound expression gives the same for the same row at any time, in any session.
///
/// Functions say of themselves what they depend on. Casts do not: dates and times are read and written as DateStyle says, and what
/// has a time zone becomes something without one in that of the session.
#pragma once

#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/type.hpp>

#include <algorithm>

namespace phantomdb::sql {

inline bool cast_is_immutable(type_id from, type_id to) {
    auto is_temporal = [](type_id type) {
        return facts(subtype_of(type)).category == 'D' || facts(type).category == 'T' || is_user_range(type);
    };
    if (is_array(from) && is_array(to)) return cast_is_immutable(element_of(from), element_of(to));
    if (from == to) return true;
    if (from == type_id::time && to == type_id::timetz) return false;
    if (from == type_id::timestamptz || to == type_id::timestamptz) return false;
    return !(is_string(from) && is_temporal(to)) && !(is_string(to) && is_temporal(from));
}

/// Of one expression and its operands. Subqueries are not immutable.
inline bool is_immutable(query::query_view const& q, query::node number) {
    query::expression const& e = q.expressions[static_cast<std::size_t>(number)];
    if (e.relation != query::none) return false;
    auto const operands = q.list(e.arguments);
    auto type_of_operand = [&](query::node operand) {
        return q.expressions[static_cast<std::size_t>(operand)].type.id;
    };
    if (e.kind == query::expression_kind::cast && !cast_is_immutable(type_of_operand(operands[0]), e.type.id))
        return false;
    if (e.kind == query::expression_kind::call && signature_of(e.function).changes() != volatility::immutable) {
        // Text || any other type writes that as a cast would.
        bool const concatenates = signature_of(e.function).name == "||" && is_string(e.type.id);
        auto is_written_alike = [&](query::node operand) {
            return cast_is_immutable(type_of_operand(operand), type_id::text);
        };
        if (!concatenates || !std::all_of(operands.begin(), operands.end(), is_written_alike)) return false;
    }
    return std::all_of(operands.begin(), operands.end(), [&](query::node operand) { return is_immutable(q, operand); });
}

}  // namespace phantomdb::sql
