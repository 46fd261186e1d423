/// @file Implements sql/shards/object_rules.hpp.
#pragma once

#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/shards/families.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>

#include <algorithm>
#include <map>
#include <span>
#include <string>

namespace phantomdb::sql {

namespace {

std::vector<cluster::key_column> key_columns_of(std::span<schema::key_part const> parts) {
    std::vector<cluster::key_column> columns;
    for (schema::key_part const& part : parts) columns.push_back({part.type, part.order});
    return columns;
}

/// Null markers do not count, because homes have none.
bool is_encoded_alike(cluster::key_column const& a, cluster::key_column const& b) {
    auto const is_text = [](type_id type) { return type == type_id::text || type == type_id::varchar; };
    return (a.type == b.type || (is_text(a.type) && is_text(b.type))) && a.order.descending == b.order.descending &&
           a.order.documents_by_bytes == b.order.documents_by_bytes;
}

bool begins_like(std::vector<cluster::key_column> const& columns, std::vector<cluster::key_column> const& prefix) {
    return !prefix.empty() && prefix.size() <= columns.size() &&
           std::equal(prefix.begin(), prefix.end(), columns.begin(), is_encoded_alike);
}

}  // namespace

bool may_be_placed(schema::table_descriptor const& table) {
    return table.id >= schema::first_user_id && table.place != schema::table_place::everywhere &&
           !schema::is_temporary(table);
}

cluster::object_rule rule_for_table(schema::catalog const& catalog, schema::table_descriptor const& table,
                                    rule_finder rule_of) {
    if (table.primary_key() == nullptr) return {table.id, {{type_id::int8, {.never_null = true}}}};
    cluster::object_rule rule{table.id, key_columns_of(schema::key_parts(table, *table.primary_key()))};
    if (!table.shard_by.empty()) rule.columns.resize(std::min(rule.columns.size(), table.shard_by.size()));

    auto const leader = catalog.table(parent_of(catalog, table));
    if (!leader || leader->primary_key() == nullptr) return rule;
    // A table that is placed by region cannot follow one that is not.
    if (table.place == schema::table_place::by_region && leader->place != table.place) return rule;
    if (auto const theirs = rule_of(leader->id); theirs && begins_like(rule.columns, theirs->columns)) {
        rule.family = theirs->family;
        rule.columns.resize(theirs->columns.size());
    }
    return rule;
}

cluster::object_rule rule_for_index(schema::table_descriptor const& table, cluster::object_rule const& table_rule,
                                    schema::index_descriptor const& index) {
    // A columnar index has the keys of the rows, and the other two have no entries.
    if (index.is_columnar() || index.is_definition_only() || table.is_partitioned()) return table_rule;
    // See table/vectors/format.hpp.
    if (index.is_vector() && schema::type_of_key(table, index.keys.back()).id != type_id::sparsevec)
        return {index.id, {{type_id::int8, {.never_null = true}}}};
    if (index.method == schema::engine::hash || index.is_search() || index.is_computed() || index.keys.empty())
        return {index.id, {}};
    auto const parts = schema::key_parts(table, index);
    cluster::object_rule rule{index.id, key_columns_of(parts)};
    std::size_t const shared = table_rule.columns.size();
    bool const is_colocated =
        table.primary_key() != nullptr && shared <= table.primary_key()->keys.size() &&
        begins_like(rule.columns, table_rule.columns) &&
        std::ranges::equal(std::span(parts).first(shared), std::span(table.primary_key()->keys).first(shared), {},
                           &schema::key_part::column, &schema::index_key::column);
    if (is_colocated) rule.family = table_rule.family;
    rule.columns.resize(is_colocated ? shared : 1);
    return rule;
}

std::vector<cluster::group_id> open_groups(cluster::group_map const& map, std::string const& region) {
    std::vector<cluster::group_id> groups;
    for (auto const& [group, record] : map.groups()) {
        if (record.is_ready && !record.is_surplus && record.region == region) groups.push_back(group);
    }
    return groups;
}

std::vector<cluster::group_shard> first_shards(cluster::group_map const& map, schema::object_id family,
                                               bool by_region) {
    std::vector<cluster::group_shard> shards;
    auto const add_range = [&](std::string const& to, std::vector<cluster::group_id> const& groups,
                               std::string const& region) {
        std::string const from = shards.empty() ? std::string() : shards.back().to;
        auto const bound = [&](std::size_t i) {
            return static_cast<std::uint32_t>(cluster::hash_count * i / groups.size());
        };
        for (std::size_t i = 0; i < groups.size(); ++i) {
            cluster::group_shard& shard = shards.emplace_back();
            shard.family = family;
            shard.from = from;
            shard.to = to;
            shard.hash_from = bound(i);
            shard.hash_to = bound(i + 1);
            shard.group = groups[i];
            shard.region = region;
        }
    };
    std::map<std::string, std::string> regions;  // by their first homes
    for (auto const& [group, record] : map.groups()) {
        if (!by_region || record.region.empty() || open_groups(map, record.region).empty()) continue;
        std::string home;
        codec::append_key(home, type_id::text, datum{std::string_view(record.region)}, {.never_null = true});
        regions[home] = record.region;
    }
    std::vector<cluster::group_id> const anywhere = open_groups(map);
    // Few rows name no region, so each range between two regions is one shard.
    for (auto const& [home, region] : regions) {
        add_range(home, {anywhere[shards.size() / 2 % anywhere.size()]}, {});
        add_range(codec::prefix_end(home), open_groups(map, region), region);
    }
    add_range({}, regions.empty() ? anywhere : std::vector{anywhere.back()}, {});
    return shards;
}

}  // namespace phantomdb::sql
