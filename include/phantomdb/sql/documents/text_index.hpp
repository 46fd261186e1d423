/// @file Defines how `$text` finds the text index of a collection. Private to this folder.
///
/// A text index is a GIN or GiST index of all rows. Its key is an expression or a generated column that calls
/// `to_tsvector` with one constant configuration. The key decides which members are searched, and in which language.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/sql/bind/document_request.hpp>

#include <optional>

namespace phantomdb::sql {

/// It borrows from the table's descriptor.
struct collection_text_index {
    std::string_view name;
    std::string key;                 ///< This is an SQL expression.
    std::string_view configuration;  ///< This is an SQL string literal.
};

/// Returns the string literal that all calls of `to_tsvector` in an expression begin with, or an empty string.
inline std::string_view configuration_literal(std::string_view expression) {
    std::string_view literal;
    token_reader reader(expression);
    for (token t = reader.next(); !t.text.empty(); t = reader.next()) {
        if (!t.is_word("to_tsvector") && !t.is_word("jsonb_to_tsvector")) continue;
        do t = reader.next();
        while (t.is('(') || t.is_word("cast") || t.is_word("regconfig"));
        if (!is_quoted(t.text) || (!literal.empty() && literal != t.text)) return {};
        literal = t.text;
    }
    return literal;
}

/// Returns the plain name of a built-in configuration. It also accepts MongoDB's names of languages.
inline std::string normalized_language(std::string_view written) {
    constexpr std::string_view aliases[][2] = {
        {"none", "simple"}, {"da", "danish"},    {"de", "german"},  {"en", "english"},
        {"es", "spanish"},  {"fi", "finnish"},   {"fr", "french"},  {"hu", "hungarian"},
        {"it", "italian"},  {"nb", "norwegian"}, {"nl", "dutch"},   {"pt", "portuguese"},
        {"ro", "romanian"}, {"ru", "russian"},   {"sv", "swedish"}, {"tr", "turkish"}};
    std::string name;
    for (char const c : written) {
        if (c != '\'' && c != '"') name += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
        if (name == "pg_catalog.") name.clear();
    }
    for (auto const& alias : aliases) {
        if (name == alias[0]) return std::string(alias[1]);
    }
    return name;
}

/// Throws `undefined_object` if there is none, `object_not_in_prerequisite_state` if it has yet to be built, and
/// `invalid_parameter_value` if there are several with different keys.
inline collection_text_index text_index_of(document_request const& request, std::optional<std::string_view> language) {
    schema::table_descriptor const& table = *request.table;
    std::optional<collection_text_index> choice;
    std::string unbuilt;
    for (schema::index_descriptor const& index : table.indexes) {
        if ((index.method_name() != "gin" && index.method_name() != "gist") || !index.predicate.empty()) continue;
        for (schema::index_key const& key : index.keys) {
            auto const* const column = key.column < 0 ? nullptr : &table.columns[static_cast<std::size_t>(key.column)];
            if (column != nullptr && column->generated != schema::generation::always_stored) continue;
            std::string_view const literal =
                configuration_literal(column ? column->default_expression : key.expression);
            if (literal.empty() || (language && normalized_language(*language) != normalized_language(literal)))
                continue;
            if (!index.is_search()) unbuilt = index.name;
            if (!index.is_search() || schema::type_of_key(table, key).id != type_id::tsvector) continue;
            std::string text = column ? "c." + quote_name(column->name) : "(" + key.expression + ")";
            if (choice && choice->key != text) {
                throw error(errc::invalid_parameter_value, "$text is ambiguous in collection \"" + table.name + "\"")
                    .with_detail("It could search index \"" + std::string(choice->name) + "\" or \"" + index.name +
                                 "\".")
                    .with_hint("Keep one text index for each language, and choose one with $language.");
            }
            choice = collection_text_index{index.name, std::move(text), literal};
        }
    }
    if (choice) return *std::move(choice);
    if (!unbuilt.empty()) {
        throw error(errc::object_not_in_prerequisite_state, "text index \"" + unbuilt + "\" has no entries")
            .with_hint("Build it with REINDEX.");
    }
    throw error(errc::undefined_object, "collection \"" + table.name + "\" has no text index" +
                                            (language ? " for language \"" + std::string(*language) + "\"" : ""))
        .with_hint("CREATE INDEX ON " + request.table_name + " USING gin (to_tsvector(" +
                   quote_text(normalized_language(language.value_or("english"))) + ", doc)) creates one.");
}

}  // namespace phantomdb::sql
