/// @file Fills `pg_proc`. Private to the library.
#pragma once

#include <phantomdb/catalog/built_in_triggers.hpp>
#include <phantomdb/catalog/value_functions.hpp>
#include <phantomdb/sql/system/packed_types.hpp>
#include <phantomdb/sql/system/routine_rows.hpp>

namespace phantomdb::sql {

inline void fill_proc(system_rows& rows) {
    for (value_function const& one : value_functions) {  // Npgsql tells arrays by the name of `typreceive`
        if (!one.name.ends_with("recv")) continue;
        rows.add(one.id, one.name, schema::pg_catalog_id, postgres_role, internal_language_id, 1.0, 0.0, 0, 0, "f",
                 false, false, true, false, "s", "s", 0, 0, static_cast<std::uint32_t>(schema::pseudo_type::anyelement),
                 make_array(type_id::oidvector, std::vector<std::uint32_t>()), nullptr, nullptr, nullptr, nullptr,
                 nullptr, one.name);
    }
    auto add = [&](schema::object_id id, function_signature const& f, std::string_view kind) {
        std::vector<std::uint32_t> arguments;
        arguments.reserve(f.argument_count);
        for (std::size_t a = 0; a < f.argument_count; ++a) arguments.push_back(oid_of_declared(f.arguments[a]));
        static constexpr char const* volatilities[] = {"i", "s", "v"};
        std::string_view name = f.name;
        bool const own = name.starts_with("phantom.");
        if (own && !rows.is_here(schema::phantom_id)) return;
        if (own) name.remove_prefix(std::string_view("phantom.").size());
        rows.add(id, name, own ? schema::phantom_id : schema::pg_catalog_id, postgres_role, internal_language_id, 1.0,
                 f.is_set_returning() ? 1000.0 : 0.0, 0, 0, kind, false, false, f.is_strict(), f.is_set_returning(),
                 volatilities[static_cast<int>(f.changes())], "s", f.argument_count, 0, oid_of_declared(f.result),
                 make_array(type_id::oidvector, arguments), nullptr, nullptr, nullptr, nullptr, nullptr, name, nullptr,
                 nullptr, nullptr, nullptr);
    };
    add_routine_rows(rows);
    for (std::size_t i = 0; i < function_table.size(); ++i) {
        if (!function_table[i].is_operator()) add(object_id_of(static_cast<function_id>(i)), function_table[i], "f");
    }
    for (std::size_t i = 0; i < aggregate_table.size(); ++i) {
        add(object_id_of(static_cast<aggregate_id>(i)), aggregate_table[i], "a");
    }
    each_packed_routine(add);
    for (schema::object_id id = first_binder_function_id; binder_function const& function : binder_functions())
        add(id++, function.signature, function.kind);
    for (schema::object_id const id : built_in_trigger_ids) {
        rows.add(id, built_in_trigger_name(id), schema::pg_catalog_id, postgres_role, internal_language_id, 1.0, 0.0, 0,
                 0, "f", false, false, false, false, "v", "s", 0, 0,
                 static_cast<std::uint32_t>(schema::pseudo_type::trigger),
                 make_array(type_id::oidvector, std::vector<std::uint32_t>()), nullptr, nullptr, nullptr, nullptr,
                 nullptr, built_in_trigger_name(id));
    }
}

}  // namespace phantomdb::sql
