/// @file Applies the casts of CREATE CAST.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/overloads.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// Returns nothing if the catalog has no cast between the types, and `none` if it has one that does not apply here.
std::optional<node> binding::user_cast(node e, sql_type to, coercion how) {
    sql_type const from = expr(e).type;
    auto const database = context_.names.catalog->database(context_.names.database);
    if (!database) return std::nullopt;
    auto const cast = std::ranges::find_if(database->casts, [&](schema::cast_descriptor const& entry) {
        return entry.source_id() == oid_of(from) && entry.target_id() == oid_of(to);
    });
    if (cast == database->casts.end()) return std::nullopt;
    if (how != coercion::explicit_ && cast->context != 'i' && (how == coercion::implicit || cast->context == 'e'))
        return none;
    bool const is_explicit = how == coercion::explicit_;
    if (cast->routine != 0 || !is_explicit || (!is_string(from.id) && !is_string(to.id)))
        made_.casts.push_back(cast->id);
    node result = e;
    if (cast->routine != 0) {
        pl::overload match = pl::place_arguments(context_.names.catalog->get<schema::routine_descriptor>(cast->routine),
                                                 {{from}, {""}, true}, false)
                                 .value();
        result = overload_call(match, {}, {e}, -1);
    } else {
        // For these types, the cast to text differs from the output function.
        bool const needs_output = from.id == type_id::boolean || from.id == type_id::bpchar || from.id == type_id::inet;
        if (needs_output) result = inline_expression("case when arg1 is not null then concat(arg1) end", {e});
        else if (!is_string(from.id)) result = unfolded_cast(e, {type_id::text}, true);
        if (!is_string(to.id)) result = unfolded_cast(result, unmodified(to), true);
    }
    return expr(result).type == to ? result : unfolded_cast(result, to, is_explicit);
}

}  // namespace phantomdb::sql
