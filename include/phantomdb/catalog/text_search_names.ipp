/// @file Looks for text search objects among the built-in ones, in the catalog and in the extension `unaccent`.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/catalog/text_search_templates.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/schema/name_parts.hpp>

namespace phantomdb::sql {

namespace {

struct text_search_entry {
    schema::object_id id, schema;
    std::string_view name;
};

/// Returns the objects of one kind in all databases.
std::vector<text_search_entry> text_search_entries(name_space const& names, type_id type) {
    std::vector<text_search_entry> entries;
    auto const add = [&](auto const& built_in, auto const& stored) {
        for (auto const& entry : built_in) entries.push_back({entry->id, entry->schema, entry->name});
        for (auto const& [id, entry] : stored) entries.push_back({id, entry->schema, entry->name});
    };
    if (type == type_id::regconfig) {
        add(text_search::built_in_configurations(), names.catalog->all<schema::ts_configuration_descriptor>());
    } else {
        add(text_search::built_in_dictionaries(), names.catalog->all<schema::ts_dictionary_descriptor>());
        if (auto const home = unaccent_schema(names))
            entries.push_back({text_search::unaccent_dictionary_id, home, "unaccent"});
    }
    return entries;
}

schema::object_id text_search_entry_in(std::vector<text_search_entry> const& entries, schema::object_id home,
                                       std::string_view name) {
    for (auto const& entry : entries) {
        if (entry.schema == home && entry.name == name) return entry.id;
    }
    return 0;
}

schema::object_id visible_text_search_entry(std::vector<text_search_entry> const& entries, name_space const& names,
                                            std::string_view name) {
    for (schema::object_id const home : names.search_path) {
        if (auto const id = text_search_entry_in(entries, home, name); id != 0 && home != names.temporary) return id;
    }
    return 0;
}

}  // namespace

schema::object_id unaccent_schema(name_space const& names) {
    for (auto const& extension : extensions_of(*names.catalog, names.database)) {
        if (extension.name == "unaccent") return extension.schema;
    }
    return 0;
}

schema::object_id text_search_object(name_space const& names, type_id type, std::string_view schema_name,
                                     std::string_view name) {
    auto const entries = text_search_entries(names, type);
    std::string written(schema_name);
    if (schema_name.empty()) {
        if (auto const id = visible_text_search_entry(entries, names, name)) return id;
        // Stored text keeps this name as it was written, so it is found with any search path, like the types of extensions.
        if (type == type_id::regdictionary && name == "unaccent" && unaccent_schema(names) != 0)
            return text_search::unaccent_dictionary_id;
    } else {
        auto const* const home = names.find_schema(schema_name);
        if (!home) throw error(errc::invalid_schema_name, "schema \"" + written + "\" does not exist");
        if (names.role != 0 && home->database != 0)
            require_any_right(*names.catalog, names.role, guarded_object_of(*names.catalog, *home),
                              schema::rights::usage);
        if (auto const id = text_search_entry_in(entries, home->id, name)) return id;
        written += '.';
    }
    std::string const kind = type == type_id::regconfig ? "configuration" : "dictionary";
    throw error(errc::undefined_object, "text search " + kind + " \"" + written.append(name) + "\" does not exist");
}

schema::object_id text_search_object(name_space const& names, type_id type, std::string_view written) {
    auto const parts = schema::split_name(written);
    if (parts.size() > 3)
        throw error(errc::syntax_error, "improper qualified name (too many dotted names): " + std::string(written));
    if (parts.size() == 3 && names.catalog->find_database(parts[0]) != names.catalog->database(names.database).get())
        throw error(errc::feature_not_supported,
                    "cross-database references are not implemented: " + std::string(written));
    return text_search_object(names, type, parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
}

std::string text_search_name(name_space const& names, type_id type, schema::object_id id) {
    auto const entries = text_search_entries(names, type);
    auto const entry = std::ranges::find(entries, id, &text_search_entry::id);
    if (entry == entries.end()) return std::to_string(id);
    if (visible_text_search_entry(entries, names, entry->name) == id) return quote_name(entry->name);
    return quote_name(names.catalog->schema(entry->schema)->name) + "." + quote_name(entry->name);
}

std::string text_search_name(schema::catalog const& catalog, schema::object_id id,
                             std::function<bool(schema::object_id schema)> const& is_visible) {
    auto const configuration = catalog.get<schema::ts_configuration_descriptor>(id);
    auto const dictionary = catalog.get<schema::ts_dictionary_descriptor>(id);
    if (!configuration && !dictionary) return {};
    schema::object_id const home = configuration ? configuration->schema : dictionary->schema;
    // The order of the search path is unknown, so the object's schema counts as the last one.
    name_space names{&catalog, catalog.schema(home)->database, {schema::pg_catalog_id}};
    for (auto const& entry : catalog.schemas()) {
        if (entry.first != home && is_visible(entry.first)) names.search_path.push_back(entry.first);
    }
    if (is_visible(home)) names.search_path.push_back(home);
    return text_search_name(names, configuration ? type_id::regconfig : type_id::regdictionary, id);
}

std::string built_in_text_search_comment(schema::object_id id) {
    if (auto const entry = text_search::configuration_with_id(nullptr, id)) return entry->comment;
    if (auto const entry = text_search::dictionary_with_id(nullptr, id)) return entry->comment;
    for (auto const& entry : text_search_templates) {
        if (entry.id() == id) return std::string(entry.comment);
    }
    return id == text_search::default_parser_id ? "default word parser" : "";
}

}  // namespace phantomdb::sql
