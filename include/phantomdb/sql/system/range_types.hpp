/// @file Defines what system tables show of the types that CREATE TYPE … AS RANGE makes.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

namespace phantomdb::sql {

inline constexpr schema::object_id btree_method_id = 403;

/// Calls `visit(id, range, id of its operator class)` for the ranges of the database, not for their multiranges.
template <class Visit>
void each_user_range(system_rows& rows, Visit const& visit) {
    for (auto const& [id, type] : rows.catalog.types()) {
        if (type->range && !type->range->is_multirange && rows.is_here(type->schema))
            visit(id, *type->range, derived_id(btree_method_id, type->range->operator_class()));
    }
}

}  // namespace phantomdb::sql
