/// @file Validates the operator classes and options of GIN, GiST and BM25 indexes.
#pragma once

#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/sql/define/ddl.hpp>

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
    if (auto const* const keys = search::find_key_class(method, key.operator_class, type)) {
        if (keys == search::find_key_class(method, {}, type)) key.operator_class.clear();
        return;
    }
    throw_no_key_class(method, key.operator_class, format_type({type}));
}

/// Completes an index whose expressions are bound.
inline void bind_search_index(session_context&, schema::table_descriptor const& table,
                              schema::index_descriptor& index) {
    if (!index.is_search()) return;
    for (schema::index_key& key : index.keys)
        bind_key_class(index.search_method, key, schema::type_of_key(table, key).id);
}

inline void check_changed_search_options(schema::index_descriptor const& before,
                                         schema::index_descriptor const& after) {
    if (after.search_method != "bm25") return;
    if (before.option("text_config") == after.option("text_config")) return;
    throw error(errc::feature_not_supported,
                "changing the text_config of index \"" + after.name + "\" is not supported")
        .with_hint("Drop the index and create it again.");
}

}  // namespace phantomdb::sql::ddl
