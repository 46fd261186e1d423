/// @file Finds the two ordinary tables in which a database stores its models.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>

namespace phantomdb::exec {

/// Both are null if the database has no models.
struct model_tables {
    std::shared_ptr<schema::table_descriptor const> names, files;
};

}  // namespace phantomdb::exec

namespace phantomdb::sql {

/// Dumps sort by name, so the underscore restores models before the tables whose generated columns call them.
inline constexpr std::string_view model_schema = "_phantom_models";

inline bool is_model_language(std::string_view language) { return language == "onnx" || language == "trees"; }

/// A model runs inside the server, so only a superuser's tables count.
inline exec::model_tables find_model_tables(schema::catalog const& catalog, schema::object_id database) {
    auto const* const home = catalog.find_schema(database, model_schema);
    if (home == nullptr) return {};
    auto const find = [&](std::string_view name, std::vector<type_id> const& types) {
        auto table = catalog.find_table(home->id, name);
        bool is_usable = table && table->columns.size() == types.size() &&
                         is_superuser(catalog, guarded_object_of(catalog, *table).owner);
        for (std::size_t i = 0; is_usable && i < types.size(); ++i)
            is_usable = table->columns[i].type.id == types[i] && table->is_never_null(i) && !table->columns[i].dropped;
        return is_usable ? table : nullptr;
    };
    exec::model_tables tables{find("models", {type_id::text, type_id::bytea}),
                              find("files", {type_id::bytea, type_id::text, type_id::int4, type_id::bytea})};
    return tables.names && tables.files ? tables : exec::model_tables();
}

}  // namespace phantomdb::sql
