/// @file Defines what the system tables show of partitions.
#pragma once

#include <phantomdb/catalog/partition_text.hpp>
#include <phantomdb/sql/system/indexes.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Returns `pg_class.relpartbound`.
inline std::optional<std::string> partition_bound_text(system_rows const& rows, schema::table_descriptor const* table) {
    if (table == nullptr || !table->bound) return std::nullopt;
    return partition_text(rows.catalog, *schema::partition_parent(rows.catalog, *table),
                          rows.session.settings.active().formats, rows.visibility())
        .bound(*table->bound);
}

/// Returns `pg_constraint.conparentid`.
inline schema::object_id parent_constraint(schema::catalog const& catalog, schema::table_descriptor const& table,
                                           schema::index_descriptor const& index) {
    if (index.parent_index == 0) return 0;
    auto const parent = schema::partition_parent(catalog, table);
    auto const above = std::ranges::find(parent->indexes, index.parent_index, &schema::index_descriptor::id);
    return above->constraint ? derived_id(parent->id, above->name) : 0;
}
inline schema::object_id parent_constraint(schema::table_descriptor const& table,
                                           schema::foreign_key_descriptor const& key) {
    return key.parent_key.empty() ? 0 : derived_id(table.parents.front(), key.parent_key);
}

inline bool has_attached_indexes(schema::catalog const& catalog, schema::table_descriptor const& table,
                                 schema::object_id index) {
    return table.is_partitioned() && std::ranges::any_of(table.children, [&](schema::object_id id) {
               return std::ranges::count(catalog.table(id)->indexes, index, &schema::index_descriptor::parent_index) >
                      0;
           });
}

inline void fill_partitioned_table(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!table.is_partitioned()) return;
        schema::index_descriptor index = table.partition_key;
        if (table.partitioned_by == schema::partition_strategy::hash) index.method = schema::engine::hash;
        shown_keys const keys(rows, table, index);
        auto const fallback = schema::default_partition(rows.catalog, table);
        rows.add(table.id, std::string(1, static_cast<char>(table.partitioned_by)), index.keys.size(),
                 fallback ? fallback->id : 0, make_array(type_id::int2vector, keys.columns),
                 make_array(type_id::oidvector, keys.classes), make_array(type_id::oidvector, keys.collations),
                 keys.expressions);
    });
}

}  // namespace phantomdb::sql
