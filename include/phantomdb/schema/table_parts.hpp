/// @file Defines the object IDs of what a table's descriptor holds: indexes, constraints, triggers and the like.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

namespace phantomdb::schema {

/// Constraints and defaults have no stored ID. Theirs is computed from the table and the name, so two may collide.
inline object_id derived_id(object_id table, std::string_view name) {
    std::uint64_t hash = (0xcbf29ce484222325U ^ table) * 0x100000001b3U;  // Else it cancels out with the first letter.
    for (char const c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
    return static_cast<object_id>(0x40000000U | ((hash ^ (hash >> 32)) & 0x3fffffffU));
}

template <class Visit>
void each_part_id(table_descriptor const& table, Visit const& visit) {
    for (auto const& index : table.indexes) {
        visit(index.id);
        if (index.constraint) visit(derived_id(table.id, index.name));
    }
    for (auto const& check : table.checks) visit(derived_id(table.id, check.name));
    for (auto const& key : table.foreign_keys) visit(derived_id(table.id, key.name));
    for (auto const& trigger : table.triggers) visit(trigger.id);
    for (auto const& statistics : table.statistics) visit(statistics.id);
    for (auto const& policy : table.row_security.policies) visit(policy.id);
}

}  // namespace phantomdb::schema
