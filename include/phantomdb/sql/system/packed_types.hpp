/// @file Defines what system tables show of the packed types and their functions.
#pragma once

#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/system/range_types.hpp>

#include <utility>

namespace phantomdb::sql {

/// `pg_type.typtype`.
inline char const* kind_of_built_in_type(std::uint32_t oid) {
    type_id const type = type_by_oid(oid).id;
    return is_range(type) ? "r" : is_multirange(type) ? "m" : "b";
}

inline void fill_range(system_rows& rows) {
    constexpr std::pair<type_id, int> operator_classes[] = {{type_id::int4range, 1978}, {type_id::numrange, 3125},
                                                            {type_id::tsrange, 3128},   {type_id::tstzrange, 3127},
                                                            {type_id::daterange, 3122}, {type_id::int8range, 3124}};
    for (auto const& [type, operator_class] : operator_classes) {
        rows.add(facts(type).oid, facts(subtype_of(type)).oid, facts(multirange_of(type)).oid, 0, operator_class, 0, 0);
    }
    each_user_range(rows, [&](schema::object_id id, schema::range_descriptor const& range, schema::object_id order) {
        rows.add(id, facts(range.subtype).oid, range.partner_of(id), range.collation, order, 0, 0);
    });
}

/// Calls `visit(object id, signature, prokind)` for the packed functions and aggregates.
template <class Visit>
void each_packed_routine(Visit const& visit) {
    for (auto [id, kind] :
         {std::pair{object_id_of(first_packed_function), "f"}, std::pair{object_id_of(first_packed_aggregate), "a"}}) {
        for (; function_signature const* const signature = signature_with_id(id); ++id) {
            if (!signature->is_operator()) visit(id, *signature, kind);
        }
    }
}

}  // namespace phantomdb::sql
