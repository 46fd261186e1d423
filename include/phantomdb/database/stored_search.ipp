/// @file Builds the descriptors of typed search indexes, and compares them with stored ones.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/database/stored_predicate.hpp>
#include <phantomdb/database/stored_search.hpp>
#include <phantomdb/functions/search/key_class.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/table/index/index_rows.hpp>

#include <algorithm>

namespace phantomdb::detail {

namespace {

schema::index_key text_search_key(schema::table_descriptor const& table, std::int16_t ordinal,
                                  std::string_view configuration) {
    using step = schema::expression_code::step;
    schema::column_descriptor const& column = table.columns[static_cast<std::size_t>(ordinal)];
    schema::index_key key;
    key.expression =
        "to_tsvector(" + sql::quote_text(configuration) + "::regconfig, " + sql::quote_name(column.name) + ")";
    auto const add = [&](step what, sql_type type) -> auto& {
        auto& part = key.code.parts.emplace_back();
        part.what = what;
        part.type = type;
        return part;
    };
    std::int64_t const id = text_search::built_in_configuration(configuration)->id;
    add(step::literal, {type_id::regconfig}).constant = value(sql_type{type_id::regconfig}, datum{id});
    add(step::column, column.type).number = ordinal;
    if (column.type.id != type_id::text) add(step::cast, {type_id::text}).operands.push_back(1);
    auto& call = add(step::call, {type_id::tsvector});
    call.function = "to_tsvector";
    call.signature = {type_id::regconfig, type_id::text};
    call.operands = {0, static_cast<std::uint32_t>(key.code.parts.size() - 2)};
    return key;
}

/// Classes with the same operators, such as `jsonb_ops` and `jsonb_path_ops`, can run the same plans.
bool is_equivalent_class(std::string_view method, type_id type, schema::index_key const& a,
                         schema::index_key const& b) {
    if (a.operator_class == b.operator_class) return true;
    auto const* const first = search::find_key_class(method, a.operator_class, type);
    auto const* const second = search::find_key_class(method, b.operator_class, type);
    return first != nullptr && second != nullptr && first->operators == second->operators;
}

}  // namespace

schema::index_descriptor describe_search_index(schema::table_descriptor const& table, table_shape const& shape,
                                               key_shape const& key, array_view<std::int16_t> columns) {
    schema::index_descriptor index;
    index.name = key.name;
    index.search_method = key.search_method();
    for (std::int16_t const member : key.columns) {
        std::int16_t const ordinal = columns[static_cast<std::size_t>(member)];
        schema::column_descriptor const& column = table.columns[static_cast<std::size_t>(ordinal)];
        bool const searches_enum = member == key.columns.back() && column.type.id == type_id::enumeration;
        if (searches_enum || !column.collation.deterministic) {
            throw error(errc::feature_not_supported,
                        "index \"" + index.name + "\" cannot have column \"" + column.name + "\", which " +
                            (searches_enum ? "is an enum" : "has a nondeterministic collation"));
        }
        index.keys.push_back({.column = ordinal, .collation = column.collation});
    }
    if (key.search == search_kind::trigram) index.keys.back().operator_class = "gin_trgm_ops";
    if (key.search == search_kind::text)
        index.keys.back() = text_search_key(table, index.keys.back().column, key.configuration);
    if (key.search == search_kind::vector) {
        index.keys.back().operator_class = vector_classes[key.metric];
        if (key.recall_percent > 95) index.options.push_back("recall=" + recall_option(key));
        if (schema::type_of_key(table, index.keys.back()).modifier < 0)
            throw error(errc::invalid_parameter_value, "index \"" + index.name + "\" needs a column with dimensions");
    }
    if (key.search == search_kind::no_overlap) {
        index.constraint = true;
        index.exclusion_operators.assign(index.keys.size(), "=");
        index.exclusion_operators.back() = "&&";
    }
    if (key.search == search_kind::bm25) {
        index.text_configuration = key.configuration;
        index.options.push_back("text_config=" + index.text_configuration);
    }
    if (!key.configuration.empty() && text_search::needs_stemmer(key.configuration)) {
        index.stemmer_version = text_search::stemmer_fingerprint();
        if (index.stemmer_version.empty()) {
            throw error(errc::feature_not_supported, "index \"" + index.name + "\" needs libstemmer")
                .with_hint("Include <phantomdb/search.hpp>, and link phantomdb::search.");
        }
    }
    if (key.is_partial()) {
        stored_predicate predicate(table, shape, columns, key.predicate);
        index.predicate = std::move(predicate.text);
        index.predicate_code = std::move(predicate.code);
    }
    return index;
}

bool is_built(schema::index_descriptor const& index) { return index.is_search() && exec::has_current_keys(index); }

int find_search_index(schema::table_descriptor const& table, table_shape const& shape, key_shape const& key,
                      array_view<std::int16_t> columns) {
    schema::index_descriptor const wanted = describe_search_index(table, shape, key, columns);
    auto const is_same_key = [&](schema::index_key const& stored, schema::index_key const& declared) {
        if (stored.column != declared.column || stored.has_sort_key() ||
            !is_equivalent_class(wanted.search_method, schema::type_of_key(table, declared).id, stored, declared))
            return false;
        if (stored.column >= 0) return true;
        if (!stored.code.empty()) return is_same_code(stored.code, declared.code);
        // Older versions stored only the text of this expression.
        return is_text_key(stored.expression, key.configuration,
                           shape.column_name(static_cast<std::size_t>(key.columns.back())));
    };
    int position = -1;
    for (std::size_t i = 0; i < table.indexes.size(); ++i) {
        schema::index_descriptor const& index = table.indexes[i];
        if (index.method_name() != wanted.search_method || !std::ranges::equal(index.keys, wanted.keys, is_same_key))
            continue;
        if (index.predicate.empty() != wanted.predicate.empty() ||
            !is_same_code(index.predicate_code, wanted.predicate_code))
            continue;
        if (wanted.is_exclusion() && (index.exclusion_operators != wanted.exclusion_operators || index.deferrable))
            continue;
        if (wanted.option("recall") && index.option("recall") != wanted.option("recall")) continue;
        // The SQL of `bm25` names its index.
        if (key.search == search_kind::bm25 &&
            (index.name != key.name || index.text_configuration != key.configuration))
            continue;
        position = static_cast<int>(i);
        if (is_built(index)) break;
    }
    return position;
}

bool is_text_key(std::string_view expression, std::string_view configuration, std::string_view column) {
    auto const take = [&](std::string_view token) {
        while (expression.starts_with(' ')) expression.remove_prefix(1);
        bool const is_next = expression.starts_with(token);
        if (is_next) expression.remove_prefix(token.size());
        return is_next;
    };
    take("pg_catalog.");
    if (!take("to_tsvector(") || !take("'")) return false;
    take("pg_catalog.");
    if (!take(configuration) || !take("'") || !(take("::regconfig,") || take(","))) return false;
    bool const has_parentheses = take("(");
    if (!take(sql::quote_name(column)) && !take('"' + std::string(column) + '"')) return false;
    if (has_parentheses && !take(")")) return false;
    take("::text");
    return take(")") && expression.empty();
}

bool is_no_overlap(std::string_view definition) {
    for (bool is_quoted = false; !definition.empty(); definition.remove_prefix(1)) {
        if (definition[0] == '"') is_quoted = !is_quoted;
        if (!is_quoted && definition.starts_with(" WITH ") && !definition.starts_with(" WITH =,")) break;
    }
    return definition.starts_with(" WITH &&)");
}

}  // namespace phantomdb::detail
