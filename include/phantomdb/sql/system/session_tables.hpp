/// @file Defines the rows of pg_cursors, pg_prepared_statements, pg_prepared_xacts and pg_db_role_setting. Private to the library.
#pragma once

#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/portal.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/value/array.hpp>

#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// `relpersistence` of the relations in a schema.
inline char const* persistence_in(schema::catalog const& catalog, schema::object_id place) {
    auto const home = catalog.schema(place);
    return home && schema::is_temporary_schema(place, home->name) ? "t" : "p";
}

/// The settings for one database, or with 0 for all, as an array of `name=value`; nothing where there are none.
inline std::optional<std::string> settings_array(std::vector<schema::stored_setting> const& settings,
                                                 schema::object_id database = 0) {
    array_builder items(type_id::text);
    bool has_any = false;
    for (auto const& one : settings) {
        if (one.database != database) continue;
        std::string const item = one.name + "=" + one.text;
        items.add(datum{std::string_view(item)});
        has_any = true;
    }
    return has_any ? std::optional(items.take()) : std::nullopt;
}

inline void fill_db_role_setting(system_rows& rows) {
    auto const add = [&](auto const& settings, schema::object_id database, schema::object_id role) {
        if (auto const items = settings_array(settings, database)) rows.add(database, role, items);
    };
    for (auto const& [id, database] : rows.catalog.databases()) add(database->settings, id, 0);
    for (auto const& [id, role] : rows.catalog.roles()) {
        if (role->settings.empty()) continue;
        add(role->settings, 0, id);
        for (auto const& [database_id, database] : rows.catalog.databases()) add(role->settings, database_id, id);
    }
}

inline void fill_cursors(system_rows& rows) {
    for (auto const& [name, one] : rows.session.core().client.portals) {
        rows.add(name, one->statement->text(), one->hold, one->binary, one->scrollable,
                 one->created_at != 0 ? one->created_at : rows.session.running.time);
    }
}

inline void fill_prepared_statements(system_rows& rows) {
    for (auto const& [name, one] : rows.session.core().client.prepared) {
        array_builder types(type_id::regtype);
        for (sql_type const type : one->given_types) types.add(datum{static_cast<std::int64_t>(oid_of(type))});
        rows.add(name, one->uncommented ? one->commented_text : one->text(), one->named_at, types.take(),
                 one->is_from_sql, (one->uncommented ? one->uncommented : one)->runs, 0);
    }
}

inline void fill_prepared_transactions(system_rows& rows) {
    for (mvcc::held_label const& label : mvcc::held_labels(rows.session.transaction()->latest_view())) {
        auto const owner = rows.catalog.role(label.owner);
        auto const database = rows.catalog.database(label.database);
        rows.add(static_cast<std::uint32_t>(label.transaction), label.name, label.prepared_at,
                 owner ? std::optional(owner->name) : std::nullopt,
                 database ? std::optional(database->name) : std::nullopt);
    }
}

}  // namespace phantomdb::sql
