/// @file Computes the layout of a table from its descriptor.
#pragma once

#include <phantomdb/schema/table_layout.hpp>

namespace phantomdb::schema {

table_layout::table_layout(std::shared_ptr<table_descriptor const> described) : table(std::move(described)) {
    std::vector<type_id> types;
    for (auto const& column : table->columns) types.push_back(column.type.id);
    rows = codec::make_row_layout(types);
    for (auto const& one : table->indexes)
        indexes.push_back({one.id, key_parts(*table, one), one.unique && !one.deferrable, one.primary,
                           one.method == engine::hash, one.is_partial(), one.is_computed(), one.nulls_not_distinct,
                           one.deferrable, paths_of(one)});
    if (auto const* primary = table->primary_key()) row_key = key_parts(*table, *primary);
}

}  // namespace phantomdb::schema
