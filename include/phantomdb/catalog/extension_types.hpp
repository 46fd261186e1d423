/// @file Defines where a database has the types of extensions, such as `hstore`. Private to the library.
///
/// Their object ids are fixed.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/quoting.hpp>

#include <algorithm>
#include <optional>
#include <string>

namespace phantomdb::sql {

/// The extension that has a type or its elements; nothing for other types, and before CREATE EXTENSION.
inline std::optional<schema::extension_descriptor> extension_of_type(name_space const& names, type_id type) {
    if (is_array(type)) type = element_of(type);
    if (!is_extension_type(type)) return std::nullopt;
    for (auto const& extension : extensions_of(*names.catalog, names.database)) {
        if (extension.name == extension_with(facts(type).pg_name)) return extension;
    }
    return std::nullopt;
}

/// `schema.` for a type of an extension whose schema is not in the search path; else empty.
inline std::string extension_type_prefix(name_space const& names, type_id type) {
    auto const extension = extension_of_type(names, type);
    auto const home = extension ? names.catalog->schema(extension->schema) : nullptr;
    return home && std::ranges::count(names.search_path, home->id) == 0 ? quote_name(home->name) + "." : "";
}

/// The schema in which pg_type shows a built-in type; 0: in none.
inline schema::object_id schema_of_built_in_type(name_space const& names, type_id type) {
    if (!is_extension_type(type)) return schema::pg_catalog_id;
    if (auto const extension = extension_of_type(names, type)) return extension->schema;
    // Functions work without their extension, and a column may take its type from one.
    auto const has_column = [&](auto const& relations) {
        for (auto const& [id, relation] : relations) {
            for (schema::column_descriptor const& column : relation->columns) {
                if (column.dropped || (column.type.id != type && column.type.id != array_of(type))) continue;
                if (names.catalog->schema(relation->schema)->database == names.database) return true;
            }
        }
        return false;
    };
    return has_column(names.catalog->tables()) || has_column(names.catalog->views()) ? schema::pg_catalog_id : 0;
}

}  // namespace phantomdb::sql
