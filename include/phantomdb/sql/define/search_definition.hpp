/// @file Validates the operator classes and options of GIN, GiST and BM25 indexes.
#pragma once

#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/schema/class_options.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/index_configurations.hpp>
#include <phantomdb/sql/define/vector_definition.hpp>
#include <phantomdb/table/search/bm25.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

[[noreturn]] inline void throw_no_key_class(std::string const& method, std::string const& name,
                                            std::string const& type) {
    if (name.empty()) {
        throw error(errc::undefined_object,
                    "data type " + type + " has no default operator class for access method \"" + method + "\"")
            .with_hint(
                "You must specify an operator class for the index or define a default operator class for the data "
                "type.");
    }
    auto const is_named = [&](search::key_class const& other) { return other.method == method && other.name == name; };
    if (std::ranges::any_of(search::key_classes(), is_named))
        throw error(errc::datatype_mismatch, "operator class \"" + name + "\" does not accept data type " + type);
    throw error(errc::undefined_object,
                "operator class \"" + name + "\" does not exist for access method \"" + method + "\"");
}

inline void bind_key_class(schema::index_descriptor& index, std::size_t position, type_id type) {
    std::string const& method = index.search_method;
    schema::index_key& key = index.keys[position];
    if (method == "bm25") {
        if (key.operator_class == "text_bm25_ops") key.operator_class.clear();
        if (key.operator_class.empty() && (type == type_id::text || type == type_id::varchar)) return;
    } else if (auto const* const keys = search::find_key_class(method, key.operator_class, type)) {
        if (keys == search::find_key_class(method, {}, type) && schema::class_options(index, position).empty())
            key.operator_class.clear();
        return;
    }
    throw_no_key_class(method, key.operator_class, format_type({type}));
}

/// Resolves `text_config`.
inline void bind_bm25_options(session_context& session, schema::index_descriptor& index) {
    exec::bm25_parameters::of(index);
    auto const written = index.option("text_config");
    if (!written) {
        throw error(errc::invalid_parameter_value, "a BM25 index needs the option text_config")
            .with_hint("Add WITH (text_config = 'english'), or name another text search configuration.");
    }
    schema::catalog const& catalog = session.edit().now();
    bool const is_new = index.text_configuration.empty();
    name_space const names =
        is_new ? session.names_in(catalog) : name_space{&catalog, session.database, {schema::pg_catalog_id}};
    schema::object_id const id = text_search_object(names, type_id::regconfig, *written);
    index.text_configuration = text_search::portable_form(&catalog, id);
    name_bm25_configuration(catalog, index, id);
    // Writing the configuration makes a concurrent DROP or ALTER wait, and then see this index.
    if (auto const entry = catalog.get<schema::ts_configuration_descriptor>(id))
        session.edit().put(schema::ts_configuration_descriptor(*entry));
}

/// The functions of the index must be bound.
inline std::string stemmer_version_for(schema::index_descriptor const& index) {
    bool const stems =
        !index.is_definition_only() && std::ranges::any_of(configurations_of(index), text_search::needs_stemmer);
    return stems ? text_search::stemmer_fingerprint() : "";
}

/// Completes an index whose expressions are bound.
inline void bind_search_index(session_context& session, schema::table_descriptor const& table,
                              schema::index_descriptor& index) {
    if (index.is_search()) {
        for (std::size_t k = 0; k < index.keys.size(); ++k)
            bind_key_class(index, k, schema::type_of_key(table, index.keys[k]).id);
    }
    if (index.search_method == "bm25") bind_bm25_options(session, index);
}

inline void check_changed_search_options(schema::index_descriptor const& before,
                                         schema::index_descriptor const& after) {
    if (after.is_vector()) check_vector_options(after);
    if (after.search_method != "bm25") return;
    exec::bm25_parameters::of(after);
    if (before.option("text_config") == after.option("text_config")) return;
    throw error(errc::feature_not_supported,
                "changing the text_config of index \"" + after.name + "\" is not supported")
        .with_hint("Drop the index and create it again.");
}

}  // namespace phantomdb::sql::ddl
