/// @file Validates the operator classes and options of GIN, GiST and BM25 indexes.
#pragma once

#include <phantomdb/catalog/text_search_names.hpp>
#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/sql/define/ddl.hpp>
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

inline void bind_key_class(std::string const& method, schema::index_key& key, type_id type) {
    if (method == "bm25") {
        if (key.operator_class == "text_bm25_ops") key.operator_class.clear();
        if (key.operator_class.empty() && (type == type_id::text || type == type_id::varchar)) return;
    } else if (auto const* const keys = search::find_key_class(method, key.operator_class, type)) {
        if (keys == search::find_key_class(method, {}, type)) key.operator_class.clear();
        return;
    }
    throw_no_key_class(method, key.operator_class, format_type({type}));
}

/// Resolves `text_config`. The option keeps the schema of a user's configuration, so that a dump can be restored.
inline void bind_bm25_options(session_context& session, schema::index_descriptor& index) {
    exec::bm25_parameters::of(index);
    auto const written = index.option("text_config");
    if (!written) {
        throw error(errc::invalid_parameter_value, "a BM25 index needs the option text_config")
            .with_hint("Add WITH (text_config = 'english'), or name another text search configuration.");
    }
    schema::catalog const& catalog = session.edit().now();
    schema::object_id const id = text_search_object(session.names_in(catalog), type_id::regconfig, *written);
    index.text_configuration = portable_configuration(session.names_in(catalog), *written);
    std::string const qualified = text_search_name(catalog, id, [](schema::object_id) { return false; });
    for (std::string& option : index.options) {
        if (!qualified.empty() && option.starts_with("text_config=")) option = "text_config=" + qualified;
    }
}

inline bool depends_on_stemmer(schema::index_descriptor const& index) {
    auto const stems = [](schema::expression_code const& code) {
        return std::ranges::any_of(text_search::configurations_in(code), text_search::needs_stemmer);
    };
    return stems(index.predicate_code) || std::ranges::any_of(index.keys, stems, &schema::index_key::code) ||
           (!index.text_configuration.empty() && text_search::needs_stemmer(index.text_configuration));
}

/// Completes an index whose expressions are bound.
inline void bind_search_index(session_context& session, schema::table_descriptor const& table,
                              schema::index_descriptor& index) {
    if (index.is_search()) {
        for (schema::index_key& key : index.keys)
            bind_key_class(index.search_method, key, schema::type_of_key(table, key).id);
    }
    if (index.search_method == "bm25") bind_bm25_options(session, index);
    index.stemmer_version =
        !index.is_definition_only() && depends_on_stemmer(index) ? text_search::stemmer_fingerprint() : "";
}

inline void check_changed_search_options(schema::index_descriptor const& before,
                                         schema::index_descriptor const& after) {
    if (after.search_method != "bm25") return;
    exec::bm25_parameters::of(after);
    if (before.option("text_config") == after.option("text_config")) return;
    throw error(errc::feature_not_supported,
                "changing the text_config of index \"" + after.name + "\" is not supported")
        .with_hint("Drop the index and create it again.");
}

}  // namespace phantomdb::sql::ddl
