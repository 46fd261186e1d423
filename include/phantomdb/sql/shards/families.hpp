/// @file Derives from the catalog which tables are colocated. Private to the library.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <algorithm>
#include <set>
#include <vector>

namespace phantomdb::sql {

inline bool have_same_bytes(schema::key_part const& a, schema::key_part const& b) {
    auto const is_text = [](type_id type) { return type == type_id::text || type == type_id::varchar; };
    return a.order == b.order && (a.type == b.type || (is_text(a.type) && is_text(b.type)));
}

/// Returns `shard_by` or else the primary key, but no more columns than the tables that `beside` leads to have.
inline std::vector<schema::key_part> shard_key_of(schema::catalog const& catalog,
                                                  schema::table_descriptor const& table) {
    if (table.primary_key() == nullptr) return {};
    auto parts = schema::key_parts(table, *table.primary_key());
    std::set<schema::object_id> seen;
    for (auto const* next = &table; next != nullptr && next->primary_key() != nullptr && seen.insert(next->id).second;
         next = catalog.table(next->beside).get())
        parts.resize(
            std::min(parts.size(), next->shard_by.empty() ? next->primary_key()->keys.size() : next->shard_by.size()));
    return parts;
}

/// Returns whether both tables have a primary key, and the first one's shard key has the types of the other's.
inline bool can_lie_beside(schema::catalog const& catalog, schema::table_descriptor const& table,
                           schema::table_descriptor const& other) {
    auto const own = shard_key_of(catalog, table), theirs = shard_key_of(catalog, other);
    auto const is_alike = [](schema::key_part const& a, schema::key_part const& b) { return have_same_bytes(a, b); };
    return !theirs.empty() && std::ranges::equal(own, theirs, is_alike);
}

/// Returns the table that `beside` names, if their keys fit. Otherwise it returns the one whose whole primary key the
/// table's own begins with, by a foreign key and in the same bytes, or else 0.
inline schema::object_id parent_of(schema::catalog const& catalog, schema::table_descriptor const& table) {
    if (table.primary_key() == nullptr || table.place == schema::table_place::everywhere) return 0;
    if (auto const other = catalog.table(table.beside); other && can_lie_beside(catalog, table, *other))
        return other->id;
    auto const own = schema::key_parts(table, *table.primary_key());
    for (schema::foreign_key_descriptor const& key : table.foreign_keys) {
        auto const parent = catalog.table(key.referenced_table);
        if (!parent || parent->id == table.id || !parent->primary_key() ||
            parent->place == schema::table_place::everywhere)
            continue;
        auto const theirs = schema::key_parts(*parent, *parent->primary_key());
        auto const refers = [&](schema::key_part const& to, schema::key_part const& from) {
            if (!have_same_bytes(from, to)) return false;
            for (std::size_t i = 0; i < key.columns.size(); ++i) {
                if (key.columns[i] == from.column && key.referenced_columns[i] == to.column) return true;
            }
            return false;
        };
        if (theirs.size() <= own.size() && std::equal(theirs.begin(), theirs.end(), own.begin(), refers))
            return parent->id;
    }
    return 0;
}

}  // namespace phantomdb::sql
