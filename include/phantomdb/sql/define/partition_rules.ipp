/// @file Implements the restrictions of sql/define/partition_rules.hpp.
#pragma once

#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/define/partition_rules.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

/// Each partition enforces the key by itself, so equal keys must belong to one partition.
void require_partition_key_in(schema::table_descriptor const& table, schema::index_descriptor const& index) {
    std::string const kind = index.is_primary_constraint() ? "PRIMARY KEY" : "UNIQUE";
    for (schema::index_key const& needed : table.partition_key.keys) {
        if (needed.column < 0) {
            throw error(errc::feature_not_supported,
                        "unsupported " + kind + " constraint with partition key definition")
                .with_detail(kind + " constraints cannot be used when partition keys include expressions.");
        }
        auto const is_needed = [&](schema::index_key const& key) {
            return key.column == needed.column && key.collation.id == needed.collation.id;
        };
        if (std::ranges::any_of(index.keys, is_needed)) continue;
        throw error(errc::feature_not_supported,
                    "unique constraint on partitioned table must include all partitioning columns")
            .with_detail(kind + " constraint on table \"" + table.name + "\" lacks column \"" +
                         schema::name_of_key(table, needed) + "\" which is part of the partition key.");
    }
}

bool is_not_null_column(schema::table_descriptor const& table, std::string_view name) {
    int const ordinal = table.find_column(name);
    return ordinal >= 0 && table.columns[static_cast<std::size_t>(ordinal)].not_null;
}

void refuse_on_partition(schema::table_descriptor const& table, schema::table_descriptor const& parent, ast command) {
    std::string_view const what = command.text("subtype");
    std::string const name(what == "AT_AlterConstraint" ? command["def"].text("conname") : command.text("name"));
    bool const is_attached =
        std::ranges::any_of(
            table.indexes,
            [&](auto const& index) { return index.constraint && index.name == name && index.parent_index != 0; }) ||
        std::ranges::any_of(table.foreign_keys,
                            [&](auto const& key) { return key.name == name && !key.parent_key.empty(); });
    if (what == "AT_AddColumn") throw error(errc::wrong_object_type, "cannot add column to a partition");
    if (what == "AT_AddInherit" || what == "AT_DropInherit")
        throw error(errc::wrong_object_type, "cannot change inheritance of a partition");
    if (what == "AT_DropNotNull" && is_not_null_column(parent, name))
        throw error(errc::invalid_table_definition, "column \"" + name + "\" is marked NOT NULL in parent table");
    if (what == "AT_DropConstraint" && is_attached)
        throw error(errc::invalid_table_definition,
                    "cannot drop inherited constraint \"" + name + "\" of relation \"" + table.name + "\"");
    if (what == "AT_AlterConstraint" && is_attached)
        throw error(errc::object_not_in_prerequisite_state,
                    "cannot alter constraint \"" + name + "\" on relation \"" + table.name + "\"")
            .with_hint("You may alter the constraint it derives from, instead.");
}

void refuse_skipping_partitions(schema::catalog const& catalog, schema::table_descriptor const& table, ast command) {
    std::string_view const what = command.text("subtype"), name = command.text("name");
    auto const refusal = [](std::string const& message) {
        return error(errc::invalid_table_definition, message).with_hint("Do not specify the ONLY keyword.");
    };
    if (what == "AT_DropColumn" && table.find_column(name) >= 0)
        throw refusal("cannot drop column from only the partitioned table when partitions exist");
    if (what == "AT_DropNotNull" || (what == "AT_DropConstraint" && schema::find_check(table, name) != nullptr))
        throw refusal("cannot remove constraint from only the partitioned table when partitions exist");
    auto const require_not_null = [&](std::string_view column) {
        for (auto const& partition : schema::partitions_of(catalog, table)) {
            if (table.find_column(column) < 0 || is_not_null_column(*partition, column)) continue;
            throw refusal("constraint must be added to child tables too")
                .with_detail("Column \"" + std::string(column) + "\" of relation \"" + partition->name +
                             "\" is not already NOT NULL.");
        }
    };
    if (what == "AT_SetNotNull") require_not_null(name);
    if (what == "AT_AddConstraint" && command["def"].text("contype") == "CONSTR_PRIMARY")
        std::ranges::for_each(command["def"].names("keys"), require_not_null);
}

}  // namespace

void check_partition_rules(schema::table_descriptor const& table) {
    if (!table.is_partitioned() && !table.is_partition()) return;
    auto const unsupported = [](std::string const& message) { return error(errc::feature_not_supported, message); };
    if (!table.reservable.empty())
        throw unsupported("reservable columns are not supported on partitioned tables and partitions");
    for (schema::trigger_descriptor const& trigger : table.triggers) {
        if (trigger.each_row && !(trigger.old_table.empty() && trigger.new_table.empty()))
            throw unsupported("ROW triggers with transition tables are not supported on partitions");
    }
    if (!table.is_partitioned()) return;
    for (schema::index_descriptor const& index : table.indexes) {
        if (index.is_exclusion()) throw unsupported("exclusion constraints are not supported on partitioned tables");
        if (index.search_method == "bm25") throw unsupported("BM25 indexes are not supported on partitioned tables");
        if (index.is_columnar()) throw unsupported("columnar indexes are not supported on partitioned tables");
        if (index.unique) require_partition_key_in(table, index);
    }
    if (std::ranges::any_of(table.checks, &schema::check_descriptor::no_inherit))
        throw error(errc::invalid_table_definition,
                    "cannot add NO INHERIT constraint to partitioned table \"" + table.name + "\"");
}

void refuse_breaking_partitions(schema::catalog const& catalog, schema::table_descriptor const& table, ast command,
                                bool only) {
    if (auto const parent = schema::partition_parent(catalog, table)) refuse_on_partition(table, *parent, command);
    if (!table.is_partitioned()) return;
    if (only && !table.children.empty()) refuse_skipping_partitions(catalog, table, command);
    std::string_view const what = command.text("subtype");
    ast const definition = command["def"];
    if (what == "AT_AddInherit") throw error(errc::wrong_object_type, "cannot change inheritance of partitioned table");
    if (what == "AT_SetAccessMethod")
        throw error(errc::wrong_object_type, "cannot change access method of a partitioned table");
    if (what == "AT_SetRelOptions")
        throw error(errc::invalid_parameter_value,
                    "unrecognized parameter \"" + std::string(definition.list("items").front().text("defname")) + "\"");
    if (what != "AT_AddConstraint") return;
    if (definition.has("indexname"))
        throw error(errc::feature_not_supported,
                    "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
    if (definition.text("contype") == "CONSTR_FOREIGN" && (only || definition.flag("skip_validation"))) {
        throw error(errc::wrong_object_type, std::string(only ? "cannot use ONLY for" : "cannot add NOT VALID") +
                                                 " foreign key on partitioned table \"" + table.name +
                                                 "\" referencing relation \"" +
                                                 std::string(definition["pktable"].text("relname")) + "\"");
    }
}

void refuse_partition_column(schema::table_descriptor const& table, std::string const& name, std::string const& verb) {
    if (!table.is_partitioned() ||
        std::ranges::count(columns_used(table, table.partition_key), table.find_column(name)) == 0)
        return;
    throw error(errc::invalid_table_definition, "cannot " + verb + " column \"" + name +
                                                    "\" because it is part of the partition key of relation \"" +
                                                    table.name + "\"");
}

}  // namespace phantomdb::sql::ddl
