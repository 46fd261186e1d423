/// @file Defines what catalog/system_tables.hpp declares.
#pragma once

#include <phantomdb/catalog/monitoring_views.hpp>
#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/catalog/system_table_list.hpp>
#include <phantomdb/catalog/system_tables.hpp>
#include <phantomdb/catalog/system_view.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

namespace {

struct system_table_text {
    schema::object_id id;
    std::string_view name, columns;
};
#define X(id, name, columns, ...) {id, name, columns},
constexpr system_table_text pg_catalog_texts[] = {PHANTOMDB_PG_CATALOG_TABLES(X) PHANTOMDB_STATISTICS_TABLES(
    X) PHANTOMDB_BUILT_IN_TABLES(X) PHANTOMDB_PG_REPLICATION_TABLES(X) PHANTOMDB_PG_MONITORING_VIEWS(X)};
constexpr system_table_text information_schema_texts[] = {PHANTOMDB_INFORMATION_SCHEMA_TABLES(X)};
constexpr system_table_text phantom_texts[] = {PHANTOMDB_SAGA_TABLES(X) PHANTOMDB_CLUSTER_TABLES(
    X) PHANTOMDB_OWN_REPLICATION_TABLES(X) PHANTOMDB_OWN_MONITORING_VIEWS(X)};
#undef X

std::string_view name_of_system_schema(schema::object_id id) {
    if (id == schema::pg_catalog_id) return "pg_catalog";
    return id == schema::information_schema_id ? "information_schema" : "phantom";
}

schema::table_descriptor system_table_descriptor(schema::object_id home, system_table_text const& table) {
    schema::table_descriptor made;
    made.id = table.id;
    made.schema = home;
    made.schema_name = name_of_system_schema(home);
    made.name = table.name;
    std::string_view rest = table.columns;
    made.columns.reserve(static_cast<std::size_t>(std::ranges::count(rest, ',') + 1));
    while (!rest.empty()) {
        std::string_view one = rest.substr(0, rest.find(','));
        rest.remove_prefix(std::min(rest.size(), one.size() + 1));
        while (one.starts_with(' ')) one.remove_prefix(1);
        std::size_t space = one.find(' ');
        schema::column_descriptor column;
        column.name = one.substr(0, space);
        auto type = find_type(one.substr(space + 1));
        PHANTOMDB_ASSERT(type);
        column.type.id = *type;
        made.columns.push_back(std::move(column));
    }
    return made;
}

/// Made once in a process: all catalogs share them.
std::vector<schema::catalog::shared<schema::table_descriptor>> const& shared_system_tables() {
    static auto const shared = [] {
        std::vector<schema::table_descriptor> tables;
        for (auto const& table : pg_catalog_texts)
            tables.push_back(system_table_descriptor(schema::pg_catalog_id, table));
        for (auto const& table : information_schema_texts)
            tables.push_back(system_table_descriptor(schema::information_schema_id, table));
        for (auto const& table : phantom_texts) tables.push_back(system_table_descriptor(schema::phantom_id, table));
        add_system_views(tables);
        schema::catalog_edit edit{schema::catalog()};  // gives them their versions
        for (auto& table : tables) edit.put(std::move(table));
        std::vector<schema::catalog::shared<schema::table_descriptor>> result;
        for (auto const& entry : edit.now().tables()) result.push_back(entry.second);
        return result;
    }();
    return shared;
}

}  // namespace

void add_system_tables(schema::catalog_edit& edit) {
    for (auto const id : {schema::pg_catalog_id, schema::information_schema_id, schema::phantom_id}) {
        schema::schema_descriptor home;
        home.id = id;
        home.name = name_of_system_schema(id);
        edit.put(std::move(home));
    }
    for (auto const& table : shared_system_tables()) edit.adopt(table);
    schema::role_descriptor owners;
    owners.id = schema::database_owner_role;
    owners.name = "pg_database_owner";
    owners.can_login = false;
    edit.put(std::move(owners));
    for (predefined_role const& predefined : predefined_roles) {
        schema::role_descriptor role;
        role.id = predefined.id;
        role.name = predefined.name;
        role.can_login = false;
        edit.put(std::move(role));
    }
}

}  // namespace phantomdb::sql
