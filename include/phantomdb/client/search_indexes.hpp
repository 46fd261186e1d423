/// @file Recognizes and creates the search indexes of typed tables on a server. Private to the client.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/client/stored_tables.hpp>
#include <phantomdb/database/stored_search.hpp>

namespace phantomdb::client {

/// Compares everything but the predicates, by the rules of `find_search_index`.
inline bool has_search_keys(stored_index const& index, table_shape const& shape, key_shape const& key) {
    if (index.method != key.search_method()) return false;
    std::string_view const column = shape.column_name(static_cast<std::size_t>(key.columns.back()));
    if (key.search == search_kind::text) {
        std::string columns = column_list(shape, key.columns.first(key.columns.size() - 1));
        append_item(columns, "");  // An expression is listed without a name.
        return index.columns == columns && phantomdb::detail::is_text_key(index.expression, key.configuration, column);
    }
    if (index.columns != column_list(shape, key.columns) || !index.expression.empty()) return false;
    if (key.search == search_kind::trigram) return index.definition.find("gin_trgm_ops)") != std::string::npos;
    if (key.search == search_kind::no_overlap) return phantomdb::detail::is_no_overlap(index.exclusion);
    if (key.search == search_kind::vector) {
        return index.definition.find(std::string(vector_classes[key.metric]) + ")") != std::string::npos &&
               (key.recall_percent <= 95 ||
                index.options.find("recall=" + phantomdb::detail::recall_option(key)) != std::string::npos);
    }
    if (key.search != search_kind::bm25) return true;
    auto const has_configuration = [&](std::string const& prefix) {
        return (index.options + ";").find("text_config=" + prefix + std::string(key.configuration) + ";") !=
               std::string::npos;
    };
    return index.name == key.name && (has_configuration("") || has_configuration("pg_catalog."));
}

/// Returns the statement without its WHERE. `class_prefix` qualifies the operator class of trigrams.
inline std::string search_index_ddl(table_shape const& shape, key_shape const& key, std::string const& class_prefix) {
    std::string searched = identifier(shape.column_name(static_cast<std::size_t>(key.columns.back())));
    if (key.search == search_kind::no_overlap) {
        std::string equalities;
        for (std::size_t i = 0; i + 1 < key.columns.size(); ++i)
            equalities += column_list(shape, key.columns.subspan(i, 1)) + " with =, ";
        return "alter table " + identifier(shape.name) + " add constraint " + identifier(key.name) +
               " exclude using gist (" + equalities + searched + " with &&)";
    }
    std::string const configuration = sql::quote_text(key.configuration);
    if (key.search == search_kind::text) searched = "to_tsvector(" + configuration + ", " + searched + ")";
    if (key.search == search_kind::trigram) searched += " " + class_prefix + "gin_trgm_ops";
    if (key.search == search_kind::vector) searched += " " + std::string(vector_classes[key.metric]);
    std::string keys = column_list(shape, key.columns.first(key.columns.size() - 1));
    append_item(keys, searched);
    return "create index " + identifier(key.name) + " on " + identifier(shape.name) + " using " +
           std::string(key.search_method()) + " (" + keys + ")" +
           (key.recall_percent > 95 ? " with (recall = " + phantomdb::detail::recall_option(key) + ")" : "") +
           (key.search == search_kind::bm25 ? " with (text_config = " + configuration + ")" : "");
}

}  // namespace phantomdb::client
