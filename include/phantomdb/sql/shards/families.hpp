/// @file Defines what the catalog asks of the map of shards: which tables lie together, and where they may be cut. Private to the library.
///
/// A *family* is the tables that have one root in the map. Their keys begin with the same columns, and cuts fall only behind those.
#pragma once

#include <phantomdb/cluster/shards/table_wishes.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <map>
#include <set>
#include <string>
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

/// By root: the first columns of the family's keys. Rows that agree in them are never parted.
inline std::map<schema::object_id, std::vector<schema::key_part>> home_columns(schema::catalog const& catalog,
                                                                               cluster::shard_map const& map) {
    std::map<schema::object_id, std::vector<schema::key_part>> homes;
    for (auto const& [id, table] : catalog.tables()) {
        if (table->primary_key() == nullptr) continue;
        auto parts = schema::key_parts(*table, *table->primary_key());
        if (!table->shard_by.empty()) parts.resize(std::min(parts.size(), table->shard_by.size()));
        auto const [known, is_first] = homes.try_emplace(map.root_of(id), parts);
        if (!is_first && parts.size() < known->second.size()) known->second = std::move(parts);
    }
    return homes;
}

/// `catalog` is at least as new as `map`. `regions`: those that have a node.
inline cluster::table_wishes wishes_of(schema::catalog const& catalog, cluster::shard_map const& map,
                                       std::set<std::string> const& regions) {
    cluster::table_wishes wishes;
    std::set<schema::object_id> roots, regional;
    for (auto const& [id, table] : catalog.tables()) {
        if (id < schema::first_user_id) continue;
        schema::object_id const parent = parent_of(catalog, *table);
        schema::object_id eldest = parent;
        while (wishes.parents.contains(eldest)) eldest = wishes.parents.at(eldest);
        if (parent != 0 && eldest != id)
            wishes.parents[id] = parent;  // tables in a ring would follow each other for ever
        if (table->place == schema::table_place::by_region && table->primary_key()) regional.insert(map.root_of(id));
        for (auto const& [object, engine] : schema::engines_of(*table)) {
            roots.insert(map.root_of(object));
            if (table->place == schema::table_place::everywhere) wishes.everywhere.insert(object);
        }
    }
    for (cluster::placed_shard const& shard : map.shards()) {
        if (shard.is_cut_by_hand && !roots.contains(storage::object_of(shard.from)))
            wishes.idle_cuts.insert(shard.number);
    }
    for (schema::object_id const root : regional) {
        for (std::string const& region : regions) {
            std::string from = storage::object_prefix(root);
            codec::append_key(from, type_id::text, datum{std::string_view(region)}, {.never_null = true});
            wishes.regions.push_back({from, codec::prefix_end(from), region});
        }
    }
    wishes.cut = [homes = home_columns(catalog, map)](std::string_view home) {
        auto const family = homes.find(storage::object_of(home));
        if (family == homes.end()) return std::string(home);
        std::string_view rest = home.substr(schema::id_bytes);
        try {
            for (schema::key_part const& part : family->second) codec::skip_key(rest, part.type, part.order);
        } catch (error const&) {  // the key of a member that has changed its columns since it joined
            return std::string(home);
        }
        return std::string(home.substr(0, home.size() - rest.size()));
    };
    return wishes;
}

}  // namespace phantomdb::sql
