/// @file Applies the rules of sql/shards/object_rules.hpp to a whole catalog.
#pragma once

#include <phantomdb/sql/shards/families.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>
#include <phantomdb/sql/shards/wanted_tables.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace phantomdb::sql {

namespace {

/// Returns the tables so that each follows the one that it should lie beside, except in a cycle.
std::vector<schema::table_descriptor const*> parents_first(schema::catalog const& catalog) {
    std::vector<schema::table_descriptor const*> tables;
    std::set<schema::object_id> visited;
    for (auto const& [id, first] : catalog.tables()) {
        auto const end = std::ssize(tables);
        for (schema::table_descriptor const* table = first.get();
             table != nullptr && may_be_placed(*table) && visited.insert(table->id).second;
             table = catalog.table(catalog.table(table->beside) ? table->beside : parent_of(catalog, *table)).get())
            tables.push_back(table);
        std::reverse(tables.begin() + end, tables.end());
    }
    return tables;
}

}  // namespace

std::vector<cluster::wanted_table> wanted_tables(schema::catalog const& catalog, cluster::group_map const& map) {
    std::vector<cluster::wanted_table> tables;
    std::map<schema::object_id, cluster::object_rule> table_rules;
    auto const rule_of = [&](schema::object_id table) {
        return table_rules.contains(table) ? std::optional(table_rules.at(table)) : std::nullopt;
    };
    for (schema::table_descriptor const* const table : parents_first(catalog)) {
        cluster::object_rule rule = rule_for_table(catalog, *table, rule_of);
        if (cluster::object_rule const* const old = map.rule_of(table->id);
            old != nullptr && rule.family == table->id) {
            // A table that has lost its parent stays with its family.
            bool const has_prefix = !old->columns.empty() && old->columns.size() <= rule.columns.size() &&
                                    std::equal(old->columns.begin(), old->columns.end(), rule.columns.begin());
            rule.family = old->family;
            if (has_prefix && old->family != table->id && table->shard_by.empty()) rule = *old;
        }
        table_rules[table->id] = rule;
        cluster::wanted_table& wanted = tables.emplace_back();
        wanted.table = table->id;
        wanted.rules[table->id] = rule;
        for (schema::index_descriptor const& index : table->indexes) {
            if (!index.primary) wanted.rules[index.id] = rule_for_index(*table, rule, index);
        }
        wanted.is_hashed = table->shards_by_hash;
        wanted.is_by_region = table->place == schema::table_place::by_region;
    }
    return tables;
}

std::vector<cluster::region_span> region_homes(cluster::group_map const& map) {
    std::map<std::string, std::string> regions;
    for (auto const& [group, record] : map.groups()) {
        if (record.region.empty() || record.is_surplus) continue;
        std::string home;
        codec::append_key(home, type_id::text, datum{std::string_view(record.region)}, {.never_null = true});
        regions[home] = record.region;
    }
    std::vector<cluster::region_span> spans;
    spans.reserve(regions.size());
    for (auto const& [home, region] : regions) spans.push_back({home, codec::prefix_end(home), region});
    return spans;
}

}  // namespace phantomdb::sql
