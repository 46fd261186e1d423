/// @file Defines how a program's `shard_by` and placement options are stored and compared. Private to the library.
///
/// They become the members of the table's descriptor that SQL's options `shard_by` and `place` set. An option that the
/// program does not state may have any stored value.
#pragma once

#include <phantomdb/database/bound_schema.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::detail {

inline std::string column_list(schema::table_descriptor const& table, std::vector<std::int16_t> const& ordinals) {
    std::string names;
    for (std::int16_t const ordinal : ordinals) {
        if (!names.empty()) names += ", ";
        names += table.columns[static_cast<std::size_t>(ordinal)].name;
    }
    return names;
}

/// Sets the options that the program states and the table lacks, and returns whether there were any. Throws
/// `datatype_mismatch` if the table has other options, or if ALTER TABLE could not set these either.
inline bool add_placement(schema::table_descriptor& table, table_shape const& shape, bool is_stored) {
    using enum schema::table_place;
    if (shape.placement == placed_everywhere::shape.name) {
        if (table.place == everywhere) return false;
        if (is_stored) throw_difference(shape, "it is not placed everywhere", "Create a new table, and copy the rows.");
        table.place = everywhere;
        return true;
    }
    if (shape.shard_key.empty()) return false;
    if (table.place == everywhere)
        throw_difference(shape, "it is placed everywhere, and has no shards", "Remove shard_by from the program.");

    auto const columns = find_columns(table, shape);
    std::vector<std::int16_t> key;
    for (std::int16_t const member : shape.shard_key) key.push_back(columns[static_cast<std::size_t>(member)]);
    bool const lacks_key = table.shard_by.empty();
    if (!lacks_key && table.shard_by != key) {
        throw_difference(shape,
                         "its shard key is (" + column_list(table, table.shard_by) + "), the program says (" +
                             column_list(table, key) + ")",
                         "Change the program's shard_by, or the table's with ALTER TABLE ... SET (shard_by = ...).");
    }
    table.shard_by = key;

    if (shape.placement != placed_by_region::shape.name || table.place == by_region) return lacks_key;
    if (auto const& region = table.columns[static_cast<std::size_t>(key[0])]; region.type.id == type_id::enumeration) {
        throw_difference(shape, "column \"" + region.name + "\" is an enum, and cannot name a region",
                         "Change the column's type to text with ALTER TABLE.");
    }
    table.place = by_region;
    return true;
}

/// Throws as `add_placement` does, or `undefined_object` if a table lacks an option. Only opening checks this: plans do
/// not depend on the options, so a later ALTER TABLE need not stop a running program.
inline void require_placement(bound_schema const& bound) {
    for (bound_table const& table : bound.tables) {
        if (table.shape->shard_key.empty() && table.shape->placement.empty()) continue;
        schema::table_descriptor copy = *table.stored->table;
        if (!add_placement(copy, *table.shape, true)) continue;
        throw error(errc::undefined_object,
                    "table \"" + copy.name + "\" lacks the shard key or the placement that the program states")
            .with_hint("Open it with the option `migrate`, or use ALTER TABLE ... SET.");
    }
}

}  // namespace phantomdb::detail
