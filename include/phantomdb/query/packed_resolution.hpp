/// @file Defines `resolve_in_sql`: `resolve` over the lists of functions and over those of the packed types.
#pragma once

#include <phantomdb/query/function_resolution.hpp>

namespace phantomdb::query {

/// Whether hstore, citext or pg_trgm has a function or operator of this name: any schema may be written before it.
bool is_of_packed_extension(std::string_view name);

/// Looks at the packed functions only where an argument is packed or the lists have no answer, so other calls do not pay for them.
template <class Id>
resolution<Id> resolve_in_sql(std::string_view name, array_view<type_id> given, bool operators = false) {
    // A time casts to an interval, so a listed OVERLAPS would take the end of a period for its length.
    bool has_packed = given.size() == 4 && name == "overlaps";
    for (type_id type : given) has_packed = has_packed || is_packed(type);
    if (!has_packed) {
        if (auto const listed = resolve<Id>(name, given, operators)) return listed;
    }
    if constexpr (std::is_same_v<Id, function_id>)
        return resolve<Id>(name, given, operators, packed_functions_named(name));
    else return resolve<Id>(name, given, operators, packed_aggregates_named(name));
}

}  // namespace phantomdb::query
