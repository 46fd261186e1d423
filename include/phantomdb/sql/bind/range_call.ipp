/// @file Implements calls that involve a range of CREATE TYPE, whose subtype only the catalog knows.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// What `anyelement` stands for in a function of such ranges; `unknown` for other functions.
type_id binding::subtype_in_call(function_signature const& signature, std::span<node const> operands) const {
    if (!is_user_range(signature.result) && std::ranges::none_of(signature.arguments, is_user_range))
        return type_id::unknown;
    for (node operand : operands) {
        if (!is_user_range(type(operand))) continue;
        if (auto const entry = context_.names.catalog->type(oid_of(expr(operand).type))) return entry->range->subtype;
    }
    throw error(errc::datatype_mismatch, "could not determine polymorphic type because input has type unknown");
}

/// None where the call names no such type.
node binding::range_constructor(ast e, std::vector<std::string_view> const& parts, std::vector<node> const& operands) {
    name_space const& names = context_.names;
    auto const entry = find_constructed_range(names, parts);
    if (!entry) return none;
    // Stored text names a constructor with its schema, so a reader's type cannot capture a built-in function.
    if (parts.size() == 1 && is_stored_text() && !packed_functions_named(parts[0]).empty()) return none;
    if (names.role != 0 && entry->schema != names.temporary) {
        require_any_right(*names.catalog, names.role,
                          guarded_object_of(*names.catalog, *names.catalog->schema(entry->schema)),
                          schema::rights::usage);
    }
    sql_type const result = schema::value_type_of(*entry);
    bool const is_multi = entry->range->is_multirange;
    if (is_multi && operands.empty())
        return coerce_literal(add_text_literal({type_id::unknown}, "{}", -1), result, coercion::implicit);

    std::vector<node> typed;
    for (node operand : operands) {
        sql_type const wanted = is_multi ? relative_of(result, type_id::user_range)
                                         : sql_type{typed.size() < 2 ? entry->range->subtype : type_id::text};
        typed.push_back(coerce(operand, wanted, coercion::implicit));
    }
    if (std::ranges::count(typed, none) > 0 || (!is_multi && typed.size() != 2 && typed.size() != 3))
        no_such_function(parts.back(), operands, e.location(), false);
    if (is_multi) return call(typed.size() == 1 ? "multirange" : "phantom_multirange", typed, e.location());
    if (typed.size() == 2) typed.push_back(add_text_literal({type_id::text}, "[)", -1));
    typed.push_back(add_null(result));
    return call("phantom_range", typed, e.location());
}

}  // namespace phantomdb::sql
