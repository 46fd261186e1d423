/// @file Defines which text search configurations an index depends on.
///
/// The option `text_config` of a BM25 index has the plain name of a built-in configuration, or the qualified name of a
/// user's. It therefore means the same in a dump and in a copy of the database.
#pragma once

#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/schema/object_uses.hpp>

namespace phantomdb::sql::ddl {

/// Returns the portable forms of the configurations and dictionaries in the stored code of an index.
inline std::vector<std::string> configurations_of(schema::index_descriptor const& index) {
    std::vector<std::string> forms = text_search::configurations_in(index.predicate_code);
    auto const add = [&](schema::expression_code const& code) {
        for (std::string& form : text_search::configurations_in(code)) forms.push_back(std::move(form));
    };
    for (schema::index_key const& key : index.keys) add(key.code);
    for (schema::routine_body const& body : index.routine_bodies) add(body.code);
    if (!index.text_configuration.empty()) forms.push_back(index.text_configuration);
    return forms;
}

/// Returns 0 unless this is a BM25 index with a user's configuration.
inline schema::object_id bm25_configuration(schema::catalog const& catalog, schema::table_descriptor const& table,
                                            schema::index_descriptor const& index) {
    auto const written = index.option("text_config");
    if (!written) return 0;
    auto const parts = schema::split_name(*written);
    auto const* const home =
        parts.size() == 2 ? catalog.find_schema(catalog.schema(table.schema)->database, parts[0]) : nullptr;
    return home ? schema::holder_of(catalog, {schema::taken_name::space::ts_configuration, home->id, parts[1]}) : 0;
}

inline std::string bm25_configuration_name(schema::catalog const& catalog, schema::object_id id) {
    return id < schema::first_user_id ? text_search::portable_form(nullptr, id)
                                      : text_search_name(catalog, id, [](schema::object_id) { return false; });
}

inline void name_bm25_configuration(schema::catalog const& catalog, schema::index_descriptor& index,
                                    schema::object_id id) {
    for (std::string& option : index.options) {
        if (option.starts_with("text_config=")) option = "text_config=" + bm25_configuration_name(catalog, id);
    }
}

}  // namespace phantomdb::sql::ddl
