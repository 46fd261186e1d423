/// @file Defines the rows of the pg_ts_* catalogs, and those of pg_depend about them. Private to the library.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/text_search_templates.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

#include <optional>
#include <set>
#include <string>

namespace phantomdb::sql {

/// Calls `visit(object, owner)` for the built-in objects and for those of the session's database.
template <class Descriptor, class Visit>
void each_text_search_object(system_rows& rows, std::span<std::shared_ptr<Descriptor const> const> built_in,
                             Visit const& visit) {
    for (auto const& entry : built_in) visit(*entry, owner_of(rows.catalog, entry->access, entry->schema));
    for (auto const& [id, entry] : rows.catalog.all<Descriptor>()) {
        if (rows.is_here(entry->schema)) visit(*entry, entry->access.owner);
    }
}

inline void fill_ts_config(system_rows& rows) {
    each_text_search_object(rows, text_search::built_in_configurations(),
                            [&](auto const& entry, schema::object_id owner) {
                                rows.add(entry.id, entry.name, entry.schema, owner, text_search::default_parser_id);
                            });
}

inline void fill_ts_config_map(system_rows& rows) {
    each_text_search_object(rows, text_search::built_in_configurations(), [&](auto const& entry, schema::object_id) {
        int type = 0, number = 0;
        for (schema::token_mapping const& mapping : entry.mappings) {
            number = mapping.token_type == type ? number + 1 : 1;
            type = mapping.token_type;
            rows.add(entry.id, type, number, mapping.dictionary);
        }
    });
}

inline void fill_ts_dict(system_rows& rows) {
    auto const add = [&](schema::ts_dictionary_descriptor const& entry, schema::object_id owner) {
        std::optional<std::string> options;
        for (std::string const& option : entry.options) (options ? options->append(", ") : options.emplace()) += option;
        rows.add(entry.id, entry.name, entry.schema, owner, static_cast<schema::object_id>(entry.rules.method),
                 options);
    };
    each_text_search_object(rows, text_search::built_in_dictionaries(), add);
    auto unaccent = *text_search::dictionary_with_id(nullptr, text_search::unaccent_dictionary_id);
    unaccent.schema = unaccent_schema(rows.session.names());
    if (unaccent.schema != 0) add(unaccent, owner_of_database(rows.catalog, rows.session.database));
}

inline void fill_ts_parser(system_rows& rows) {
    constexpr schema::object_id first = first_parser_function_id;
    rows.add(text_search::default_parser_id, "default", schema::pg_catalog_id, first, first + 1, first + 2, first + 3,
             first + 4);
}

inline void fill_ts_template(system_rows& rows) {
    for (auto const& entry : text_search_templates) {
        bool const is_unaccent = entry.method == schema::dictionary_template::unaccent;
        schema::object_id const home = is_unaccent ? unaccent_schema(rows.session.names()) : schema::pg_catalog_id;
        if (home != 0) rows.add(entry.id(), entry.name, home, entry.init_id, entry.init_id + 1);
    }
}

inline void add_text_search_dependencies(system_rows& rows) {
    constexpr auto unaccent_template = static_cast<schema::object_id>(schema::dictionary_template::unaccent);
    for (auto const& extension : extensions_of(rows.catalog, rows.session.database)) {
        if (extension.name != "unaccent") continue;
        rows.add(schema::pg_ts_dict_id, text_search::unaccent_dictionary_id, 0, pg_extension_id, extension.id, 0, "e");
        rows.add(schema::pg_ts_template_id, unaccent_template, 0, pg_extension_id, extension.id, 0, "e");
    }
    for (auto const& [id, entry] : rows.catalog.all<schema::ts_dictionary_descriptor>()) {
        if (rows.is_here(entry->schema) && entry->rules.method == schema::dictionary_template::unaccent)
            rows.add(schema::pg_ts_dict_id, id, 0, schema::pg_ts_template_id, unaccent_template, 0, "n");
    }
    for (auto const& [id, entry] : rows.catalog.all<schema::ts_configuration_descriptor>()) {
        if (!rows.is_here(entry->schema)) continue;
        std::set<schema::object_id> dictionaries;
        for (auto const& [type, dictionary] : entry->mappings) {
            // PostgreSQL records no dependency on `simple`, which is the first dictionary.
            if (dictionary != text_search::built_in_dictionaries()[0]->id && dictionaries.insert(dictionary).second)
                rows.add(schema::pg_ts_config_id, id, 0, schema::pg_ts_dict_id, dictionary, 0, "n");
        }
    }
}

}  // namespace phantomdb::sql
