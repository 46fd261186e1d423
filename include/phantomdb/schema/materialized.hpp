/// @file Defines what readers and writers of a table check, as it may hold the rows of a materialized view.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/schema/catalog.hpp>

namespace phantomdb::schema {

inline bool is_materialized(catalog const& in, object_id relation) {
    auto const table = in.table(relation);
    return table && table->filled_by != 0;
}

/// The view that has the query of a view or materialized view; null for other relations.
inline std::shared_ptr<view_descriptor const> defining_view(catalog const& in, object_id relation) {
    auto const table = in.table(relation);
    return in.view(table ? table->filled_by : relation);
}

/// 55000 after WITH NO DATA.
inline void require_populated(table_descriptor const& table) {
    if (table.populated) return;
    throw error(errc::object_not_in_prerequisite_state,
                "materialized view \"" + table.name + "\" has not been populated")
        .with_hint("Use the REFRESH MATERIALIZED VIEW command.");
}

/// 42809 "cannot `verb` materialized view".
inline void refuse_materialized(table_descriptor const& table, std::string_view verb) {
    if (table.filled_by == 0) return;
    throw error(errc::wrong_object_type, "cannot " + std::string(verb) + " materialized view \"" + table.name + "\"");
}

}  // namespace phantomdb::schema
