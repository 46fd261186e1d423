/// @file Fills the system tables about what is built in: extensions, operators, casts; and two that views in SQL rest on.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/extension_types.hpp>
#include <phantomdb/sql/large_objects/store.hpp>
#include <phantomdb/sql/monitor/activity.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/system/information_sources.hpp>
#include <phantomdb/sql/system/operators.hpp>
#include <phantomdb/sql/system/text_search.hpp>
#include <phantomdb/sql/system/time_zones.hpp>
#include <phantomdb/storage/log_end_marker.hpp>
#include <phantomdb/value/castable.hpp>

#include <chrono>
#include <filesystem>

namespace phantomdb::sql {

namespace {

void fill_installed_extensions(system_rows& rows) {
    for (auto const& extension : extensions_of(rows.catalog, rows.session.database)) {
        auto const* const known = find_built_in_extension(extension.name);
        rows.add(extension.id, extension.name, owner_of_database(rows.catalog, rows.session.database), extension.schema,
                 extension.id != plpgsql_extension_id, known ? known->version : "", nullptr, nullptr);
    }
}

void fill_available_extensions(system_rows& rows) {
    auto const created = extensions_of(rows.catalog, rows.session.database);
    for (auto const& known : built_in_extensions) {
        std::optional<std::string> installed;
        if (std::ranges::count(created, known.name, &schema::extension_descriptor::name) > 0) installed = known.version;
        rows.add(known.name, known.version, installed, known.comment);
    }
}

void fill_operators(system_rows& rows) {
    name_space const names = rows.session.names();
    auto const is_absent = [&](type_id type) {
        type_id const element = is_array(type) ? element_of(type) : type;
        return is_extension_type(element) && schema_of_built_in_type(names, element) == 0;
    };
    for (schema::object_id id = first_function_id; id < object_id_of(first_packed_aggregate); ++id) {
        function_signature const* const signature = signature_with_id(id);
        if (signature == nullptr || !signature->is_operator()) continue;
        function_signature const& f = *signature;
        if (std::ranges::any_of(f.arguments, is_absent) || is_absent(f.result)) continue;
        bool const is_binary = f.argument_count == 2;
        rows.add(id, f.name, schema::pg_catalog_id, postgres_role, is_binary ? "b" : "l", false, f.name == "=",
                 is_binary ? oid_of_declared(f.arguments[0]) : 0, oid_of_declared(f.arguments[is_binary ? 1 : 0]),
                 oid_of_declared(f.result), 0, 0, 0, 0, 0);
    }
    add_operator_rows(rows);
}

/// As in PostgreSQL, without the casts to and from text that every type has.
void fill_built_in_casts(system_rows& rows) {
    schema::object_id id = 0;
    for (int pair = 0; pair < type_count * type_count; ++pair) {
        auto const from = static_cast<type_id>(pair / type_count), to = static_cast<type_id>(pair % type_count);
        cast_context const how = castable(from, to);
        if (from == to || from == type_id::unknown || is_user_range(from) || how == cast_context::none) continue;
        if (is_string(from) != is_string(to) && how != cast_context::implicit) continue;
        char const* const letter = how == cast_context::implicit ? "i" : how == cast_context::assignment ? "a" : "e";
        rows.add(++id, facts(from).oid, facts(to).oid, 0, letter, "f");
    }
    for (auto const& cast : rows.catalog.database(rows.session.database)->casts)
        rows.add(cast.id, cast.source_id(), cast.target_id(), cast.routine, std::string(1, cast.context),
                 cast.routine != 0 ? "f" : "i");
}

void fill_large_objects(system_rows& rows) {
    large_object_store(rows.session).each_object([&](guarded_object const& object) {
        rows.add(object.id, object.owner, rows.privileges_of(object));
    });
}

void fill_large_object_pages(system_rows& rows) {
    if (!rows.session.is_superuser()) refuse_access("table", "pg_largeobject");
    large_object_store(rows.session).each_page([&](schema::object_id id, std::int64_t page, std::string_view bytes) {
        rows.add(id, page, bytes);
    });
}

/// pg_depend has the same, but binds every view.
void fill_identity_columns(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            auto const& column = table.columns[i];
            if (column.generated != schema::generation::none && column.sequence != 0)
                rows.add(table.id, i + 1, column.sequence);
        }
    });
}

void fill_log_files(system_rows& rows) {
    using namespace std::chrono;
    if (!monitor::sees_everything(rows.session)) refuse_access("function", "pg_ls_waldir");
    std::filesystem::path const directory = rows.session.settings.show("data_directory");
    if (directory.empty()) return;
    std::error_code failed;
    for (auto const& file : std::filesystem::directory_iterator(directory / "log", failed)) {
        if (file.path().filename().string().starts_with(storage::log_end_marker_prefix)) continue;
        auto const size = file.file_size(failed);
        auto const written = file.last_write_time(failed);
        if (failed) continue;  // a checkpoint has removed it meanwhile
        auto const since_2000 = file_clock::to_sys(written) - sys_days(year(2000) / 1 / 1);
        rows.add(file.path().filename().string(), size, duration_cast<microseconds>(since_2000).count());
    }
}

}  // namespace

std::vector<system_table> const& built_in_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_BUILT_IN_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
